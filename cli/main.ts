import { join } from "node:path";
import { AGENT_ARGUMENT, findAddress } from "./agent/address.ts";
import { runInAgent, suitsAgent } from "./agent/front.ts";
import type { Cli } from "./cli.ts";
import { surveyStdin, type StdinSurvey } from "./stdin-survey.ts";
import { version } from "./version.ts";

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
const INTERRUPTS = ["SIGINT", "SIGTERM"] as const;

const shownNotes = new Set<string>();
let survey: StdinSurvey | undefined;
const cli: Cli = {
  // Most commands work in a deleted folder, where this throws.
  get cwd() {
    return process.cwd();
  },
  get stdin() {
    return process.stdin;
  },
  surveyStdin: () => (survey ??= surveyStdin()),
  stdout: process.stdout,
  stderr: process.stderr,
  environment: process.env,
  onInterrupt(handler) {
    for (const signal of INTERRUPTS) process.on(signal, handler);
    return () => INTERRUPTS.forEach((signal) => process.off(signal, handler));
  },
  shownNotes,
};

/** Loads the program only if no agent runs the command. */
async function main(argv: readonly string[]): Promise<number> {
  if (argv[0] === AGENT_ARGUMENT) {
    await (await import("./agent/main.ts")).becomeAgent();
    return 0;
  }
  if (argv[0] === "--version") {
    cli.stdout.write(`${version()}\n`);
    return 0;
  }
  const address = suitsAgent(cli, argv) ? findAddress() : null;
  if (address !== null) {
    const outcome = await runInAgent(cli, argv, address);
    if (outcome.kind === "exit") return outcome.code;
    if (outcome.kind === "handOver") for (const text of outcome.shownNotes) shownNotes.add(text);
    else (await import("./agent/start.ts")).startAgentIfBusy(address, outcome);
  }
  return (await import("./program.ts")).runCli(cli, argv);
}

// The bundle is CommonJS, which cannot wait here. A command that never comes to its end has failed.
process.exitCode = 1;
void main(process.argv.slice(2)).then((code) => (process.exitCode = code));
