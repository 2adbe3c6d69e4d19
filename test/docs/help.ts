import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { PassThrough, Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { daemonArguments } from "../../cli/commands/daemon-program.ts";
import { runCli } from "../../cli/program.ts";

export type Entry = readonly [term: string, description: string];

/** The output of `--help`, which is the one description that covers the commands of both programs. */
export interface Help {
  /** Such as `gpumesh job show`. */
  readonly command: string;
  /** The rest of the usage line. */
  readonly usage: string;
  readonly paragraphs: readonly string[];
  /** Arguments and options. */
  readonly parameters: readonly Entry[];
  readonly examples: readonly string[];
  readonly subcommands: readonly (Help & { readonly group: string })[];
}

let root: Promise<Help> | undefined;

/** The help of `gpumesh` and of all its commands. It is read once, because some commands need a process each. */
export function readHelp(): Promise<Help> {
  return (root ??= readCommandHelp([]));
}

async function readCommandHelp(words: readonly string[]): Promise<Help> {
  const [usage = "", ...blocks] = (await runHelp(words)).trim().split("\n\n");
  const paragraphs = [];
  const parameters = [];
  const examples = [];
  const subcommands = [];
  for (const block of blocks) {
    const [, group, body = ""] = /^([A-Z].*):\n( {2}[^]*)/.exec(block) ?? [];
    if (group === undefined) paragraphs.push(block);
    else if (group === "Examples") examples.push(...body.split("\n").map((line) => line.replace("  $ ", "")));
    else if (/commands$/i.test(group))
      for (const name of body.match(/(?<=^ {2})(?!help )[\w-]+/gm) ?? [])
        subcommands.push({ ...(await readCommandHelp([...words, name])), group });
    else parameters.push(...parseEntries(body));
  }
  const command = ["gpumesh", ...words].join(" ");
  return { command, usage: usage.replace(/^[^[<]*/, ""), paragraphs, parameters, examples, subcommands };
}

function parseEntries(body: string): readonly Entry[] {
  return body.split(/\n(?= {2}\S)/).map((entry) => {
    const [term = "", ...lines] = entry.trim().split(/\s{2,}/);
    return [term, lines.join(" ")];
  });
}

async function runHelp(words: readonly string[]): Promise<string> {
  const argv = [...words, "--help"];
  const forDaemon = daemonArguments(argv);
  if (forDaemon !== null) {
    const program = join(import.meta.dirname, "../../daemon/main.js");
    const { status, stdout, stderr } = spawnSync(process.execPath, [program, ...forDaemon], {
      encoding: "utf8",
    });
    if (status !== 0) throw new Error(`gpumesh ${argv.join(" ")}: ${stderr}`);
    return stdout;
  }
  const stdout = new PassThrough();
  const streams = { stdin: Readable.from([]), stdout, stderr: process.stderr };
  const status = await runCli(
    { ...streams, cwd: "/", environment: {}, onInterrupt: () => () => undefined },
    argv,
  );
  if (status !== 0) throw new Error(`gpumesh ${argv.join(" ")} exited with ${status}`);
  return text(stdout.end());
}
