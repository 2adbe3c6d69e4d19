import type { MarkRequest__Output } from "../../proto/gen/gpumesh/v1/MarkRequest.ts";
import type { PeerHandlers } from "../../proto/gen/gpumesh/v1/Peer.ts";
import { jobId } from "../../model/ids.ts";
import type { Agent } from "../agent/agent.ts";
import type { PartRunner } from "../agent/part/part-runner.ts";
import {
  findChangeNearby,
  findLastChange,
  findOpenSave,
  listDirectory,
  readStorageClock,
} from "../checkpoints/shared-storage/shared-changes.ts";
import { checkNamedMark } from "../checkpoints/shared-storage/shared-marks.ts";
import { unary } from "../mesh/peer-handlers.ts";

/** Long enough for the leader's check, and for a new leader to send the order to stop. */
export const FROZEN_MS_MAX = 60_000;

/** A node's side of a stop at a mark. The leader's side is in `daemon/leader/mark-stops.ts`. */
export function markPeerCalls(
  agent: Agent,
): Pick<PeerHandlers, "FreezeAtMark" | "ReadStorageClock" | "ThawAtMark"> {
  const newestStops = new WeakMap<PartRunner, string>();
  const findPart = ({ jobId: job, attempt }: MarkRequest__Output): PartRunner => {
    const part = agent.part(jobId(job), attempt);
    if (part?.entry.kind !== "started" || part.isEnding)
      throw new Error(`attempt ${job}.${attempt} is not running`);
    return part;
  };
  return {
    FreezeAtMark: unary(async ({ request }, signal) => {
      const askedAt = Date.now();
      const part = findPart(request);
      newestStops.set(part, request.stopId);
      await part.freezeUntilStop(FROZEN_MS_MAX);
      const frozenAt = Date.now();
      const marks = await part.marks.read();
      const directory = part.checkpointLocation;
      const seen = { askedAt, frozenAt, ...marks };
      if (directory === null)
        return { ...seen, ...(await findSaveAnywhere(part.pids(), marks.markedAt, signal)) };
      const listing = await listDirectory(directory, signal);
      const pids = directory.pids();
      const pattern = directory.entry.spec.checkpointMark;
      const named = pattern === undefined ? null : checkNamedMark(listing, pattern, part.marks.named, pids);
      return { ...seen, ...findLastChange(listing, pids), named };
    }),
    ReadStorageClock: unary(({ request }, signal) => {
      const directory = findPart(request).checkpointLocation;
      if (directory === null) throw new Error("the job has no checkpoint directory");
      return readStorageClock(directory, signal);
    }),
    ThawAtMark: unary(async ({ request }) => {
      const part = findPart(request);
      if (newestStops.get(part) === request.stopId) await part.freezeUntilStop(0);
      return {};
    }),
  };
}

/** @param markedAt Unix ms; 0 if this node has no mark */
async function findSaveAnywhere(
  pids: readonly number[],
  markedAt: number,
  signal: AbortSignal,
): Promise<{ openPath: string; changedPath: string }> {
  const openPath = await findOpenSave(pids, signal);
  const changedPath = markedAt === 0 ? "" : await findChangeNearby(pids, markedAt, signal);
  return { openPath, changedPath };
}
