import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import type { ResultsFolder } from "../../../proto/gen/gpumesh/v1/ResultsFolder.ts";
import type { MadeResults } from "../../agent/part/job-storage.ts";
import { CallError } from "../../api/call-error.ts";
import type { Directory } from "../../mesh/directory.ts";
import type { Peers, PeerLine } from "../../mesh/peers.ts";
import { preferred, resultsKey } from "../../mesh/preferred.ts";
import { messageOf } from "../bring-code.ts";
import { packFolder, UnreadableResults } from "./archive.ts";
import { filesBelow } from "../../agent/output/job-files.ts";

const IDLE_MS_MAX = 60_000;
/** For so long nodes are asked again, for example while all are restarted. */
const TRY_MS_MAX = 600_000;
const TRY_EVERY_MS = 5_000;
const FAULTS_NAMED_MAX = 3;
/** Copies that no job has asked for leave this much of a disk free. */
const DISK_RESERVE_BYTES = 2e9;

export interface Mesh {
  readonly self: string;
  readonly directory: Directory;
  readonly peers: Peers;
}

/**
 * Copies what a job has written here to other nodes. Returns why that cannot be done, or null. Retries only while
 * enough nodes are left that may still take a copy.
 */
export async function sendResults(
  { self, directory, peers }: Mesh,
  made: MadeResults,
): Promise<string | null> {
  const until = performance.now() + TRY_MS_MAX;
  const holders = new Set([self]);
  const refusing = new Set<string>();
  const faults = new Map<string, string>();
  for (;;) {
    const names = directory.members().flatMap(({ name, address }) => (address === "" ? [] : name));
    const isCandidate = (name: string): boolean => !holders.has(name) && !refusing.has(name);
    for (const name of preferred(names.filter(isCandidate), resultsKey(made.job, made.attempt, self))) {
      try {
        await sendPart(peers.line(name), self, made);
        faults.delete(name);
        if (holders.add(name).size >= made.keep) return null;
      } catch (error) {
        if (error instanceof UnreadableResults)
          return `its results cannot be read (outputs.keep): ${error.message}`;
        if (error instanceof CallError && error.code === status.INVALID_ARGUMENT) refusing.add(name);
        faults.set(name, `${name}: ${messageOf(error)}`);
      }
    }
    const why = [...faults.values()].slice(0, FAULTS_NAMED_MAX).join("; ") || "the mesh has no other node";
    const canPass = holders.size + names.filter(isCandidate).length >= made.keep;
    if (!canPass || performance.now() > until)
      return `its results are on ${holders.size} of ${made.keep} nodes (outputs.keep): ${why}`;
    made.onRetry(why);
    await sleep(TRY_EVERY_MS, undefined, { ref: false });
  }
}

/** Copies the folders that a job has written on `node` to one other daemon. */
export async function sendPart(
  line: PeerLine | null,
  node: string,
  { job: jobId, attempt, folders, user, onBytes }: Omit<MadeResults, "keep" | "onRetry">,
  freeBytesMin = 0,
): Promise<void> {
  if (line === null) throw new Error("its address is not known");
  for (const folder of folders) {
    const { name } = folder;
    try {
      await sendArchive(
        line,
        { jobId, attempt, node, name, freeBytesMin },
        packFolder(folder, user),
        onBytes,
      );
    } catch (error) {
      // Daemons before format 3 refuse the usage log, and no job should fail for it.
      if (name !== "usage") throw error;
    }
  }
}

/** The free space that a node needs to take these results. Throws if they are over the limit, for which logs do not count. */
export async function spaceNeeded(
  { folders, user }: Pick<MadeResults, "folders" | "user">,
  bytesMax: number,
): Promise<number> {
  let bytes = 0;
  for (const folder of folders.filter(({ name }) => name !== "logs"))
    for (const { size } of await filesBelow(folder, user)) bytes += Number(size);
  if (bytes <= bytesMax) return bytes + DISK_RESERVE_BYTES;
  const sizes = `they had ${Math.ceil(bytes / 1e8) / 10} GB, and at most ${bytesMax / 1e9} GB are moved`;
  throw new CallError(
    status.OUT_OF_RANGE,
    `${sizes}; to keep more, set outputs.keep: 2 or write to a volume`,
  );
}

async function sendArchive(
  line: PeerLine,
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
        () => new Error(`it took nothing for ${IDLE_MS_MAX / 1_000} s`),
      );
      // The other node may refuse before it has everything.
      const outcome = await Promise.race([taken, answer.promise]);
      if (outcome !== "taken") throw outcome ?? new Error("it ended the call early");
    }
    call.end();
    const refusal = await answer.promise;
    if (refusal !== null) throw refusal;
  } finally {
    call.cancel();
  }
}
