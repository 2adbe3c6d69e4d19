import { NO_EXPIRY } from "../../../model/job/retention.ts";
import type { Job } from "../../client/client.ts";
import { formatBytes } from "../../../runtime/byte-size.ts";
import { instant, span } from "../../output/times.ts";

const HOLDERS_NAMED_MAX = 8;

/** The rows of `job show` on the job's checkpoint at `now` (Unix ms). */
export function checkpointFacts(job: Job, now: number): Readonly<Record<string, string>> {
  const { checkpoint } = job;
  if (checkpoint === null) return {};
  const { savedAtMs, whyNone, resumesJobId, resumableUntilMs, copyMs, copiedBytes = 0 } = checkpoint;
  return {
    checkpoint: savedAtMs === 0 ? `none: ${whyNone}` : describeNewest(checkpoint, now),
    replication: copyMs
      ? `${span(copyMs)} for up to ${formatBytes(copiedBytes)} from each node (${formatBytes(Math.round((1_000 * copiedBytes) / copyMs))}/s)`
      : "",
    "old saves": describeOldSaves(checkpoint),
    continues: resumesJobId === 0 ? "" : `job ${resumesJobId}`,
    restart: describeRestart(job),
    "to resume":
      resumableUntilMs === 0 || job.state === "succeeded"
        ? ""
        : `gpumesh job rerun ${job.id} --resume${resumableUntilMs < NO_EXPIRY ? ` (until ${instant(resumableUntilMs)})` : ""}`,
  };
}

function describeNewest(checkpoint: NonNullable<Job["checkpoint"]>, now: number): string {
  const { directory, shared, savedAtMs, bytes, nodes, lostNodes, copies, partialNodes } = checkpoint;
  const observed = shared ? "last written" : "snapshot taken";
  const saved = `${directory}, ${checkpoint.declared ? "saved" : observed} ${span(now - savedAtMs)} ago (${instant(savedAtMs)})`;
  if (shared) return `${saved}, on shared storage, so not replicated`;
  const reachable = nodes.filter((name) => !lostNodes.includes(name));
  const lost = lostNodes.length === 0 ? "" : `; unreachable: ${listNodes(lostNodes)}`;
  const partial =
    partialNodes.length === 0
      ? ""
      : `; without the files beside it, ${directory} is ${partialNodes.length > 1 ? "replicated " : ""}on ${listNodes(partialNodes)}, for job rerun --resume`;
  return `${saved}, ${formatBytes(bytes)}, ${describeCopies(copies)} on ${listNodes(reachable.length > 0 ? reachable : nodes)}${lost}${partial}`;
}

function describeOldSaves({ bytes, saveBytes }: NonNullable<Job["checkpoint"]>): string {
  if (!saveBytes) return "";
  return `each restore moves ${formatBytes(bytes)}, and one save has ${formatBytes(saveBytes)}: have the program keep fewer`;
}

function describeCopies(copies: number | undefined): string {
  if (copies === 0) return "unavailable";
  return copies === 1 ? "only one copy" : "replicated";
}

function listNodes(nodes: readonly string[]): string {
  const more = nodes.length - HOLDERS_NAMED_MAX;
  return nodes.slice(0, HOLDERS_NAMED_MAX).join(", ") + (more > 0 ? ` and ${more} more` : "");
}

/** Says from where the newest attempt that started takes up the work; empty if no work came before it. */
export function describeRestart({ attempts, checkpoint }: Job): string {
  const started = attempts.filter(({ startedAtMs }) => startedAtMs > 0);
  const newest = started.at(-1);
  if (newest === undefined || checkpoint === null) return "";
  const { number, resumedFromMs, startedAtMs, endedAtMs } = newest;
  const { directory, shared, savedAtMs } = checkpoint;
  if (shared && (resumedFromMs > 0 || started.length > 1))
    return `attempt ${number} finds ${directory} as its last writer left it: shared storage has no snapshots`;
  if (resumedFromMs > 0) {
    const age = `${span(startedAtMs - resumedFromMs)} before its start`;
    return `attempt ${number} restored the checkpoint of ${instant(resumedFromMs)}, ${age}`;
  }
  if (checkpoint.resumesUrl !== undefined) return `attempt ${number} restored ${checkpoint.resumesUrl}`;
  if (started.length === 1) return "";
  const scratch = `attempt ${number} begins from scratch`;
  if (directory === "")
    return `${scratch}, unless the job saves to shared storage; if the program loads its own saves, submit it with --checkpoint DIR`;
  // The record of an ended attempt may lack the checkpoint that it restored.
  const isKnown = endedAtMs === 0 || savedAtMs === 0;
  return isKnown ? `${scratch}: no checkpoint of ${directory} was replicated before the attempt started` : "";
}
