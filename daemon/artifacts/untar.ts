import { spawn } from "node:child_process";
import { once } from "node:events";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { needProgram, systemPath } from "../executor/processes/system-programs.ts";
import { asUser, type User } from "../executor/run-as.ts";

export interface Untar {
  /** What a shell does in the folder `cwd`, with the archive as its standard input. */
  readonly script: string;
  readonly words?: readonly string[];
  readonly cwd: string;
  /** Null for the daemon's own user. */
  readonly user: User | null;
}

/** Gives an archive to a script that unpacks it. Throws with the script's own words if it fails. */
export async function untar(
  chunks: AsyncIterable<Buffer>,
  { script, words = [], cwd, user }: Untar,
  signal: AbortSignal,
): Promise<void> {
  needProgram("tar", "tar");
  const argv = ["/bin/sh", "-c", script, "sh", ...words];
  const [program = "", ...rest] = user === null ? argv : asUser(user, argv);
  const env = { PATH: systemPath, LC_ALL: "C" };
  const child = spawn(program, rest, { cwd, env, stdio: ["pipe", "ignore", "pipe"], signal });
  const said = text(child.stderr);
  const exit = once(child, "exit") as Promise<[number | null]>;
  // If tar ends early, its own words say why.
  const sent = pipeline(Readable.from(chunks), child.stdin).then(
    () => null,
    (error: unknown) => (error instanceof Error ? error.message : "its input broke off"),
  );
  const [code] = await exit;
  if (code === 0) return;
  signal.throwIfAborted();
  const [why] = (await said).trim().split("\n");
  throw new Error(why || ((await sent) ?? `tar ended with code ${code}`));
}
