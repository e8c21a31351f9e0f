# The schedules that each release applies when its stored data is written.
sets:
  shop:
    cluster: old
    tables: ['shop:*']
    root: backups
    schedule: { cron: '0 3 * * *', timezone: Europe/Berlin }
    owner: shop-team
    tags: { tier: gold }
    digests: true
    keep: { last: 1 }
    drill: { cron: '0 5 * * 0', on: new }
    pointInTime: { window: 1h, every: 1h }
    objective: { rpo: 26h, proven: 1h }
    alerts: { to: [on-call], every: 10m, remind: 7d }
