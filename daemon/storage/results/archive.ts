import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import type { WrittenFolder } from "../../agent/part/job-storage.ts";
import { systemPath } from "../../executor/processes/system-programs.ts";
import { asUser, runAs } from "../../executor/run-as.ts";

const PACK = `find . \\( -type f -o -type l \\) "$@" -print0 |
  tar -c --format=posix --null --no-recursion -T - -f -`;

/** The job's user cannot read the results, so another try would fail too. */
export class UnreadableResults extends Error {}

/** Reads the job's own files in the folder as this user, and yields them as a tar archive. */
export async function* packFolder(
  { path, newerThan }: WrittenFolder,
  user: string | undefined,
): AsyncGenerator<Buffer, void> {
  const as = runAs(user);
  if (as.kind === "refused") throw new UnreadableResults(as.reason);
  const argv = ["/bin/sh", "-c", PACK, "sh", ...(newerThan === undefined ? [] : ["-cnewer", newerThan])];
  const [program = "", ...words] = as.kind === "user" ? asUser(as.user, argv) : argv;
  const env = { PATH: systemPath, LC_ALL: "C" };
  const child = spawn(program, words, { cwd: path, env, stdio: ["ignore", "pipe", "pipe"] });
  await once(child, "spawn");
  const said = text(child.stderr);
  const exit = once(child, "exit") as Promise<[number | null]>;
  try {
    yield* child.stdout as AsyncIterable<Buffer>;
    const [code] = await exit;
    if (code === 0) return;
    const why = `${path}: ${(await said).split("\n", 1)[0] || `tar ended with code ${code}`}`;
    throw why.endsWith("Permission denied") ? new UnreadableResults(why) : new Error(why);
  } finally {
    child.kill("SIGKILL");
  }
}
