import { spawn } from "node:child_process";
import { shellWord } from "../../../model/text/shell-word.ts";
import { SetupError } from "../data-folder.ts";
import type { SshHost } from "./ssh-hosts.ts";
import { findFailureReason } from "../../../runtime/failure-reason.ts";

/** How far the set-up of a machine is. `text` says more, such as why it failed. */
export interface SetupProgress {
  readonly kind: "waits" | "works" | "ready" | "failed";
  readonly text: string;
}

export interface OverSsh {
  readonly hosts: readonly SshHost[];
  /** Options for every node. */
  readonly options: readonly string[];
  /** The folder of an unpacked archive. */
  readonly archive: string;
  readonly onStep: (target: string, step: SetupProgress) => void;
}

const JOIN_LINE = /^\s*(curl .*) \| sudo sh -s -- (join \S+)$/m;

/**
 * Sets up a mesh on machines that the user reaches with ssh: the first one gets the archive, and all others fetch it from
 * there, side by side. Machines that are ready already stay as they are. Resolves to whether all are ready.
 */
export async function setUpOverSsh({ hosts, options, archive, onStep }: OverSsh): Promise<boolean> {
  const [first, ...others] = hosts;
  if (first === undefined) throw new SetupError("there is no machine to set up");
  const words = (host: SshHost): string => [...options, ...host.options].map(shellWord).join(" ");
  const run = async (host: SshHost, command: string, input: string | null): Promise<string | null> => {
    const { code, output } = await ssh(host.target, command, input, (line) =>
      onStep(host.target, { kind: "works", text: line }),
    );
    onStep(
      host.target,
      code === 0 ? { kind: "ready", text: "" } : { kind: "failed", text: findSetupFailure(output) },
    );
    return code === 0 ? output : null;
  };
  for (const { target } of others) onStep(target, { kind: "waits", text: `for ${first.target}` });
  const unpack = 'folder=$(mktemp -d) && trap \'rm -rf "$folder"\' EXIT && tar -xz -C "$folder"';
  onStep(first.target, { kind: "works", text: "copying gpumesh" });
  const told = await run(first, `${unpack} && sudo -n sh "$folder/install.sh" init ${words(first)}`, archive);
  if (told === null) return false;
  const [, fetch, join] = JOIN_LINE.exec(told) ?? [];
  if (fetch === undefined || join === undefined)
    throw new SetupError(`${first.target} is ready, but did not print a join command:\n${told}`);
  // In a pipe, nobody would notice that curl failed.
  const piped = `script=$(${fetch}) && printf '%s\\n' "$script" | sudo -n sh -s -- ${join}`;
  const joined = await Promise.all(others.map((host) => run(host, `${piped} ${words(host)}`, null)));
  return !joined.includes(null);
}

/** The installer's own message may have several lines. ssh and sudo end with theirs. */
export function findSetupFailure(output: string): string {
  const [message] = /^(?:install\.sh|gpumeshd?): .*/ms.exec(output) ?? [];
  return message?.trim().replaceAll("\n", "; ") ?? findFailureReason(output) ?? "ssh printed nothing";
}

/**
 * Runs a command line on that machine. It cannot ask for a password, because many run at a time.
 *
 * @param input a folder that the command gets as tar.gz on its standard input
 */
async function ssh(
  target: string,
  command: string,
  input: string | null,
  onLine: (line: string) => void,
): Promise<{ readonly code: number | null; readonly output: string }> {
  const call = 'ssh -o BatchMode=yes -o ConnectTimeout=10 -- "$1" "$2"';
  const script = input === null ? `${call} </dev/null` : `tar -C "$3" -cf - . | gzip -1 | ${call}`;
  const child = spawn("/bin/sh", ["-c", script, "sh", target, command, input ?? ""], {
    stdio: ["ignore", "pipe", "pipe"],
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (piece: string) => {
      output += piece;
      const line = piece.trim().split("\n").at(-1) ?? "";
      if (line !== "") onLine(line);
    });
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once("error", reject);
    child.once("close", resolve);
  });
  return { code, output };
}
