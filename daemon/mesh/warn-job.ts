import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import type { JobWarningKind } from "../../model/job/job-warning.ts";
import { isUnanswered, LeaderClient, type MeshAccess } from "./leader-client.ts";

const CALL_MS_MAX = 10_000;
const RETRY_EVERY_MS = 2_000;

/**
 * Puts a warning on a job, and tries until a leader answers. The leader takes it only until the attempt has ended, so
 * await it before this node reports its stop. Safe to repeat. Rejects only when the daemon is `ending`.
 */
export async function warnJob(
  { peers, leaderName, log, ending }: MeshAccess & { readonly log: Logger; readonly ending: AbortSignal },
  { job, attempt }: { readonly job: number; readonly attempt: { readonly number: number } },
  kind: JobWarningKind,
  text: string,
): Promise<void> {
  const name = `${job}.${attempt.number}`;
  log(`attempt ${name}: ${text}`, "warn");
  const leader = new LeaderClient(peers, leaderName);
  const request = { jobId: job, attempt: attempt.number, warnings: { [kind]: text } };
  for (;;) {
    try {
      await leader.callIdempotent(CALL_MS_MAX, "peer.reportCheckpoint", request);
      return;
    } catch (error) {
      if (!isUnanswered(error))
        return log(`cannot report a warning of attempt ${name}: ${errorMessage(error)}`, "warn");
    }
    await sleep(RETRY_EVERY_MS, undefined, { signal: ending });
  }
}
