import type { ApplyResult } from "../../model/command.ts";
import type { TestResume } from "../../model/job/resume-test.ts";
import { demandOn } from "../capacity.ts";
import { once } from "../once.ts";
import { APPLIED, refused, stale } from "../refusal.ts";
import { awaitsMark, isTestedAtMark, whyNotTested } from "../resume-test.ts";
import type { State } from "../state.ts";
import { stopPreempted } from "./preemption.ts";
import { listLiveRecords, whyNotWhole } from "../components.ts";
import { isSidecar } from "../../model/job/components.ts";
import { activeAttempt, type JobRecord, type ReservedPart } from "../../model/job/job.ts";

export function testResume(state: State, { job: id, attempt, at, by, requestId }: TestResume): ApplyResult {
  return once(state, requestId, () => {
    const job = state.liveJob(id);
    if (job?.state.kind !== "running" || job.attempts !== attempt)
      return stale(`attempt ${attempt} of job ${id} does not run`);
    const ofPart = whyNotWhole(job);
    if (ofPart !== null) return refused("impossible", ofPart);
    const why = whyNotTested(state, job, at);
    if (why !== null) return refused("impossible", `job ${id} ${why}`);
    if (awaitsMark(job, at)) return stale(`job ${id} is not at a mark`);
    const destination = listLiveRecords(state, job).flatMap((one) => listOwnParts(state, one));
    const leaving = { ...job, state: job.state, resumeTest: { attempt, at, destination, lostMs: 0 } };
    const cause = { kind: "preemption", isTest: true } as const;
    stopPreempted(
      state,
      leaving,
      { cause, reason: `resume test by ${by}`, isAtMark: isTestedAtMark(job) },
      at,
    );
    return APPLIED;
  });
}

function listOwnParts(state: State, job: JobRecord): readonly ReservedPart[] {
  const nodes = activeAttempt(job)?.parts.flatMap(({ node }) => state.nodes.get(node) ?? []) ?? [];
  return nodes.map((node) => ({
    node: node.id,
    ...demandOn(job.spec.shape, node),
    ...(isSidecar(job) && { sidecar: job.id }),
  }));
}
