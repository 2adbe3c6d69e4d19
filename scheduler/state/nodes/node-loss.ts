import type { Session } from "../../model/ids.ts";
import type { Gpu } from "../../model/node/inventory.ts";
import type { JobRecord, Outcome, Part } from "../../model/job/job.ts";
import type { NodeRecord } from "../../model/node/node.ts";
import {
  hasStarted,
  isGone,
  settle,
  terminating,
  withAttempt,
  withPart,
  withProgress,
  type ActiveState,
} from "../finish.ts";
import { formatOf } from "../format.ts";
import { partToBlame } from "../outcome.ts";
import { gpuFailure } from "./gpu-failure.ts";
import { INFRASTRUCTURE_EXIT_CODE, interrupted } from "../interruption.ts";
import type { State } from "../state.ts";

/**
 * What is proven about the processes on a lost node. `fenced`: its lease ran out, which ended everything that ran
 * under a lease. `dead`: the machine is gone or was rebooted, so nothing from before runs there.
 */
export type LossProof = "fenced" | "dead";

/**
 * Marks all parts on the node as lost that are proven to run no more, and ends their gangs by the rule of the
 * attempt. A part that is never fenced stays as it is until the node returns or is proven dead.
 */
export function loseParts(
  state: State,
  node: NodeRecord,
  at: number,
  reason: string,
  proof: LossProof,
): void {
  for (const { job, current, part } of partsOn(state, node)) {
    if (proof === "fenced" && isNeverFenced(current)) continue;
    const attempt = withProgress(current.attempt, part, { kind: "lost", reason });
    const next =
      current.kind === "terminating" &&
      !mayHaveCausedFailure(state, job, current, part) &&
      !losesOutputs(state, job, current.outcome)
        ? withAttempt(current, attempt)
        : terminating(
            current,
            attempt,
            outcomeOfLoss(job, current, at, `node ${node.id} was lost: ${reason}`),
          );
    settle(state, job, next, at);
  }
}

/** Ends the gangs that have lost a GPU. Otherwise their other nodes would wait for it. */
export function loseGpus(state: State, node: NodeRecord, at: number): void {
  const isLost = ({ isLost }: Gpu): boolean => isLost === true;
  if (node.facts?.inventory.gpus.some(isLost) !== true) return;
  for (const { job, current } of partsOn(state, node)) {
    const failure = current.kind === "terminating" ? null : gpuFailure(state, current.attempt, isLost);
    if (failure === null) continue;
    settle(state, job, terminating(current, current.attempt, interrupted(job, at, failure)), at);
  }
}

/** The node came back on the same boot. Parts that are never fenced continue there, in the new session. */
export function keepParts(state: State, node: NodeRecord, opened: Session, at: number): void {
  for (const { job, current, part } of partsOn(state, node)) {
    const attempt = withPart(current.attempt, { ...part, session: opened });
    settle(state, job, withAttempt(current, attempt), at);
  }
}

/** True if ranks of the attempt may still run on a node that is lost. */
export function isNeverFenced(current: ActiveState): boolean {
  return current.attempt.onNodeLost === "wait" && hasStarted(current);
}

/** A task of a map, or a job with `outputs.keep`, has succeeded only when its nodes have replicated its outputs. */
function losesOutputs(state: State, { spec }: JobRecord, outcome: Outcome): boolean {
  const replicates = spec.items !== undefined || (spec.outputs?.keep ?? 1) > 1;
  return formatOf(state) >= 3 && replicates && outcome.kind === "succeed";
}

/** Ranks crash on the broken connection to a dead node seconds before that node is declared lost. */
function mayHaveCausedFailure(
  state: State,
  job: JobRecord,
  { attempt, outcome }: Extract<ActiveState, { readonly kind: "terminating" }>,
  lost: Part,
): boolean {
  return (
    formatOf(state) >= 3 &&
    lost.progress.kind === "started" &&
    partToBlame(job, attempt, outcome) !== undefined
  );
}

/** A gang that had not started has done no work yet, so it can always be tried again. */
function outcomeOfLoss(job: JobRecord, current: ActiveState, at: number, reason: string): Outcome {
  return current.attempt.onNodeLost === "fail" && hasStarted(current)
    ? { kind: "fail", exitCode: INFRASTRUCTURE_EXIT_CODE, reason }
    : interrupted(job, at, reason);
}

/** The parts on this node that are not proven gone. */
function partsOn(
  state: State,
  node: NodeRecord,
): readonly { readonly job: JobRecord; readonly current: ActiveState; readonly part: Part }[] {
  return state.allocationsOf(node.id).flatMap((allocation) => {
    const job = state.jobs.get(allocation.job);
    if (job === undefined || !("attempt" in job.state)) {
      throw new Error(`job ${allocation.job} holds resources on node ${node.id} without an attempt`);
    }
    const part = job.state.attempt.parts.find((candidate) => candidate.node === node.id);
    if (part === undefined) throw new Error(`job ${job.id} has no part on node ${node.id}`);
    return isGone(part) ? [] : [{ job, current: job.state, part }];
  });
}
