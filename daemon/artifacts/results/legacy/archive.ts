import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { findArguments } from "../find-files.ts";
import { systemPath } from "../../../executor/processes/system-programs.ts";
import { asUser, runAs } from "../../../executor/run-as.ts";
import { files } from "../../../guarded-fs/files.ts";
import { untar } from "../../untar.ts";
import { UnreadableResults, type WrittenFolder } from "../made-results.ts";
import type { ResultsFolder } from "../../../../proto/gen/gpumesh/v1/ResultsFolder.ts";
import { CallError } from "../../../mesh/call-error.ts";
import type { PeerConnection } from "../../../mesh/peers.ts";

/* Daemons before format 3 send and take results as tar archives over gRPC. */

const IDLE_MS_MAX = 60_000;
const PACK = `find "$@" -print0 | tar -c --sparse --mode=a-s --format=posix --null --no-recursion -T - -f -`;
/** Keeps permission bits. With `--ignore-zeros` tar reads until the stream ends, which may be with an error. */
const UNPACK = "umask 0; tar -x --ignore-zeros --no-same-owner --no-same-permissions -f -";
/** Two blocks of zeros end an archive. */
const EMPTY_ARCHIVE = Buffer.alloc(1_024);

/** Reads the job's own files in the folder as this user, and yields them as a tar archive. */
export async function* packFolder(
  folder: WrittenFolder,
  user: string | undefined,
): AsyncGenerator<Buffer, void, void> {
  const { path } = folder;
  if ((await files.look(path)) === null) return yield EMPTY_ARCHIVE;
  const as = runAs(user);
  if (as.kind === "refused") throw new UnreadableResults(as.reason);
  const argv = ["/bin/sh", "-c", PACK, "sh", ...findArguments({ ...folder, path: "." })];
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

/** Unpacks into an empty folder that others cannot enter. An error of the stream is thrown as it is. */
export async function unpackFolder(
  archive: AsyncIterable<Buffer>,
  folder: string,
  user: string | undefined,
  signal: AbortSignal,
): Promise<void> {
  const as = runAs(user);
  if (as.kind === "refused") throw new Error(as.reason);
  // tar does not notice a stream that breaks off between two files.
  const errors: unknown[] = [];
  async function* watched(): AsyncGenerator<Buffer, void> {
    const chunks = archive[Symbol.asyncIterator]();
    for (;;) {
      const next = await chunks.next().catch((error: unknown) => void errors.push(error));
      if (next === undefined || next.done === true) return;
      yield next.value;
    }
  }
  const place = { script: UNPACK, cwd: folder, user: as.kind === "user" ? as.user : null };
  await untar(watched(), place, signal).catch((error: unknown) => errors.push(error));
  if (errors.length > 0) throw errors[0];
}

/** The bytes in the messages of a call. */
export async function* dataIn(
  messages: AsyncIterable<{ readonly data?: Buffer }>,
): AsyncGenerator<Buffer, void> {
  for await (const { data } of messages) if (data !== undefined) yield data;
}

export async function sendArchive(
  line: PeerConnection,
  folder: ResultsFolder,
  archive: AsyncIterable<Buffer>,
  onBytes: (bytes: number) => void,
): Promise<void> {
  const answer = Promise.withResolvers<CallError | null>();
  const call = line.peer.keepResults((error) =>
    answer.resolve(error && new CallError(error.code, error.details)),
  );
  try {
    call.write({ folder });
    for await (const data of archive) {
      onBytes(data.length);
      if (call.write({ data })) continue;
      const taken = once(call, "drain", { signal: AbortSignal.timeout(IDLE_MS_MAX) }).then(
        () => "taken" as const,
        () => new Error(`the receiving node accepted no data for ${IDLE_MS_MAX / 1_000} s`),
      );
      // The other node may refuse before it has everything.
      const outcome = await Promise.race([taken, answer.promise]);
      if (outcome !== "taken") throw outcome ?? new Error("the receiving node ended the transfer early");
    }
    call.end();
    const refusal = await answer.promise;
    if (refusal !== null) throw refusal;
  } finally {
    call.cancel();
  }
}
