import { createAppContext } from './terminal/context.ts';
import { runApp } from './run-app.ts';

/** What a shell says of a program that a closed pipe ended, e.g. in `status | head -1`. */
const EXIT_CODE = 128 + 13;
/** Time for the last output to reach a pipe. */
const FLUSH_MS = 1_000;

// If the reader of the output has left, there is no one to inform: the program ends without a stack trace.
for (const stream of [process.stdout, process.stderr]) {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    // A closed terminal also sends SIGHUP, on which `serve` still has to stop its server.
    if (error.code === 'EIO' && stream.isTTY && process.argv[2] === 'serve') return;
    if (error.code !== 'EPIPE') throw error;
    process.exit(EXIT_CODE);
  });
}
await runApp(process.argv.slice(2), createAppContext(process));
// A worker that has failed can leave threads of the SDK behind, and a supervisor would take the process for a healthy one.
if (['worker', 'serve'].includes(process.argv[2] ?? '')) setTimeout(() => process.exit(), FLUSH_MS).unref();
