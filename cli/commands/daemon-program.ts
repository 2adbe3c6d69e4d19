import { type ChildProcess, spawn } from "node:child_process";
import { constants } from "node:os";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import type { Command } from "commander";

/** The commands that the daemon's own program carries out, with their help texts. */
const DAEMON_COMMANDS: Readonly<Record<string, string>> = {
  init: "make a new mesh on this machine",
  join: "join this machine to a mesh: join TOKEN --advertise THIS-MACHINE",
  login: "get your credentials for a mesh: login TOKEN, from gpumesh user create",
  credentials: "get new credentials for this user, on a machine of the mesh",
  up: "start a mesh of several daemons on this machine: up --dev 3",
};

/** The commands of the group `mesh` that work on the data folder of a stopped daemon. */
const MESH_COMMANDS: Readonly<Record<string, string>> = {
  recover: "continue with one voter after a majority was lost for good: recover --data DIR",
  restore: "continue from a backup after all voters were lost: restore FILE",
  record: "print everything that a stopped voter has in its log: record --data DIR >run.jsonl",
};

const program = fileURLToPath(new URL("../../daemon/main.js", import.meta.url));

/** Adds to the help the commands of the group `mesh` that the daemon's program carries out. */
export function addOfflineCommands(group: Command): void {
  for (const [name, about] of Object.entries(MESH_COMMANDS)) addToHelp(group, name, about);
}

/** Adds the commands to the help. They are carried out before any argument is parsed: see `daemonArguments`. */
export function addDaemonCommands(root: Command): void {
  for (const [name, about] of Object.entries(DAEMON_COMMANDS)) addToHelp(root, name, about);
}

function addToHelp(parent: Command, name: string, about: string): void {
  parent
    .command(name)
    .description(about)
    .argument("[arguments...]")
    .allowUnknownOption()
    .helpOption(false)
    .action((_: unknown, __: unknown, command: Command) => {
      const typed = parent.parent === null ? name : `${parent.name()} ${name}`;
      command.error(`error: "${name}" takes no options before it: gpumesh ${typed} ...`);
    });
}

/** The arguments for the daemon's program, or null if the command is not one of its own. */
export function daemonArguments(argv: readonly string[]): readonly string[] | null {
  const [name = "", ...rest] = argv;
  if (name === "mesh" && Object.hasOwn(MESH_COMMANDS, rest[0] ?? "")) return rest;
  return Object.hasOwn(DAEMON_COMMANDS, name) ? argv : null;
}

/**
 * Runs the daemon's program with this process's streams, and returns its exit code. Ctrl-C reaches the program through
 * the terminal, so this process only waits. It passes SIGTERM on.
 */
export function runDaemonProgram(words: readonly string[], script: string = program): Promise<number> {
  // The program's messages begin with this name, which is what the user typed.
  const argv0 = Object.hasOwn(MESH_COMMANDS, words[0] ?? "") ? "gpumesh mesh" : "gpumesh";
  return exitCodeOf(spawn(process.execPath, [script, ...words], { argv0, stdio: "inherit" }));
}

/** As `runDaemonProgram`, but also returns what the program writes to stdout. */
export async function outputOfDaemonProgram(
  words: readonly string[],
  script: string = program,
): Promise<{ readonly exitCode: number; readonly output: string }> {
  const child = spawn(process.execPath, [script, ...words], {
    argv0: "gpumesh",
    stdio: ["inherit", "pipe", "inherit"],
  });
  const [exitCode, output] = await Promise.all([exitCodeOf(child), text(child.stdout)]);
  return { exitCode, output };
}

function exitCodeOf(child: ChildProcess): Promise<number> {
  return new Promise((resolve, reject) => {
    const wait = (): void => undefined;
    const passOn = (): void => void child.kill("SIGTERM");
    process.on("SIGINT", wait);
    process.on("SIGTERM", passOn);
    const settled = (): void => {
      process.off("SIGINT", wait);
      process.off("SIGTERM", passOn);
    };
    child.once("error", (error) => {
      settled();
      reject(error);
    });
    child.once("exit", (code, signal) => {
      settled();
      resolve(code ?? 128 + (signal === null ? 0 : constants.signals[signal]));
    });
  });
}
