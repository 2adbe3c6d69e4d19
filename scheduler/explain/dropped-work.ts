import { dropsSaves } from "../../model/job/declared-saves.ts";
import { isTerminal, type JobRecord } from "../../model/job/job.ts";

/**
 * The job as users see it. The state counts each declared save as saved work, also one that no later attempt has. Here the
 * attempts before the newest count as lost then.
 */
export function withDroppedWork(job: JobRecord): JobRecord {
  const { state, used, history, lostRunMs = 0 } = job;
  if (!used?.evictions || !dropsSaves(job)) return job;
  const { endedAt = 0, startedAt = null } = (isTerminal(state) ? history.at(-1) : undefined) ?? {};
  const keptMs = endedAt - (startedAt ?? endedAt);
  const lost = { ...job, lostRunMs: Math.max(lostRunMs, used.runSeconds * 1_000 - keptMs) };
  const { goodput } = used;
  if (goodput === undefined || goodput.usefulMs <= keptMs) return lost;
  const repeatedMs = goodput.repeatedMs + goodput.usefulMs - keptMs;
  const usefulCost = (goodput.usefulCost * keptMs) / goodput.usefulMs;
  return { ...lost, used: { ...used, goodput: { ...goodput, repeatedMs, usefulMs: keptMs, usefulCost } } };
}
