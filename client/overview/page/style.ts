export const STYLE = `
body { max-width: 68rem; margin-top: 1.5rem; overflow-wrap: anywhere; background: light-dark(#f6f7f9, #15171a); color: light-dark(#1c2024, #e4e6e9); }
.error { --state: light-dark(#b92b2b, #ff8585); } .waiting { --state: light-dark(#1f62c4, #85b6ff); } .warn { --state: light-dark(#8f6200, #e8b84a); }
.ok { --state: light-dark(#15754f, #5ccb9c); } .unknown { --state: light-dark(#5f666e, #a3a9b0); }
h1 { font-size: 1.5rem; margin: 0; } h1 .badge { font-size: .9rem; }
h2 { font-size: 1.1rem; margin: 1.6rem 0 .5rem; } h3 { font-size: 1rem; margin: 0; }
p { margin: .4rem 0; } ul { list-style: none; margin: 0; padding: 0; }
header p, small, dt, summary { color: light-dark(#5f666e, #a3a9b0); font-size: .85rem; font-weight: normal; }
h2 small, h3 small { margin-left: .4rem; }
a { color: inherit; text-decoration-color: #8888; text-underline-offset: .2em; }
.badge { color: var(--state); background: color-mix(in srgb, var(--state) 12%, transparent); border-radius: 1rem; padding: .15em .7em; margin-right: .3rem; font-size: .72rem; font-weight: 600; white-space: nowrap; vertical-align: middle; }
.card { background: light-dark(#fff, #1e2125); border: 1px solid #8883; border-left: .25rem solid var(--state); border-radius: .4rem; padding: .75rem 1rem; margin-bottom: .6rem; }
.trouble { border-left: .2rem solid var(--state); background: color-mix(in srgb, var(--state) 9%, transparent); padding: .3rem .7rem; }
pre, code { font: .82rem/1.5 ui-monospace, monospace; }
pre { white-space: pre-wrap; background: #8881; border-radius: .3rem; padding: .45rem .7rem; margin: .4rem 0 0; } pre.command { user-select: all; }
.recipe { display: flex; flex-wrap: wrap; gap: 3px; list-style: none; margin: .7rem 0; padding: 0; font-size: .78rem; }
.recipe li { flex: 1; min-width: 4.2rem; border-top: 4px solid #8883; padding-top: .15rem; color: light-dark(#5f666e, #a3a9b0); }
.recipe .past { border-color: #2a8; } .recipe [aria-current] { border-color: var(--state); color: var(--state); font-weight: 700; }
dl { display: grid; grid-template-columns: repeat(auto-fit, minmax(13rem, 1fr)); gap: .6rem 1.5rem; margin: .6rem 0; }
dd { margin: 0; font-weight: 600; } dd small { display: block; } dd small.beside { display: inline; }
progress { display: block; width: 100%; max-width: 13rem; height: .4rem; margin: .25rem 0; appearance: none; border: 0; background: #8883; }
progress::-webkit-progress-bar { background: none; } progress::-webkit-progress-value { background: #2a8; } progress::-moz-progress-bar { background: #2a8; }
svg.lag { display: block; max-width: 13rem; border-bottom: 1px solid #8885; } svg.lag path { fill: none; stroke: #38b; stroke-width: 2; stroke-linecap: round; stroke-linejoin: round; }
summary { cursor: pointer; width: fit-content; }
.old { filter: grayscale(1); opacity: .55; }
`;
