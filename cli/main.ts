import { join } from "node:path";
import { runCli } from "./program.ts";

/** npm runs scripts in the folder of their package. `INIT_CWD` is the folder in which the user called npm. */
const { npm_lifecycle_event: script, INIT_CWD: caller = "." } = process.env;
if (script === "gpumesh" && process.cwd() === join(import.meta.dirname, "..")) process.chdir(caller);

/** A reader such as `head` may close the pipe early. That is no error. */
process.stdout.on("error", (error: NodeJS.ErrnoException) => {
  if (error.code === "EPIPE") process.exit(0);
  throw error;
});

/**
 * `timeout` and service managers send SIGTERM. As Ctrl-C, it also ends what the command has begun, such as a job. A
 * lost terminal ends only the command.
 */
const interrupts = ["SIGINT", "SIGTERM"] as const;

// The bundle is CommonJS, which cannot wait here. A command that never comes to its end has failed.
process.exitCode = 1;
void runCli(
  {
    stdin: process.stdin,
    stdout: process.stdout,
    stderr: process.stderr,
    environment: process.env,
    onInterrupt(handler) {
      for (const signal of interrupts) process.on(signal, handler);
      return () => interrupts.forEach((signal) => process.off(signal, handler));
    },
  },
  process.argv.slice(2),
).then((code) => (process.exitCode = code));
