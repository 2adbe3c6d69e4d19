import type { Gpu } from "../../model/node/inventory.ts";
import type { JobRecord, Part } from "../../model/job/job.ts";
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
import { findCulprit } from "../outcome.ts";
import { gpuFailure } from "./gpu-failure.ts";
import { afterNodeLoss, interrupted } from "../interruption.ts";
import { afterReturn, waitMsFor, withPausedPart } from "../pause.ts";
import type { State } from "../state.ts";
import type { Allocation } from "../capacity.ts";

/**
 * What is proven about the processes on a lost node. `fenced`: its lease ran out, so nothing runs that ran
 * under a lease. `dead`: the machine is gone or was rebooted, so nothing from before runs there.
 */
export type LossProof = "fenced" | "dead";

/**
 * Decides about all parts on a node that is lost. A part that is fenced is paused if the leader waits for it, and else lost.
 * A part that is never fenced stays as it is until the node returns or is proven dead.
 */
export function loseParts(
  state: State,
  node: NodeRecord,
  at: number,
  reason: string,
  proof: LossProof,
): void {
  for (const placed of partsOn(state, node)) {
    const { job, current, part } = placed;
    if (proof === "fenced" && isNeverFenced(current)) continue;
    const waitMs = proof === "fenced" ? waitMsFor(state, job, current, node, at) : 0;
    if (waitMs === 0) losePart(state, placed, at, reason);
    else settle(state, job, withAttempt(current, withPausedPart(current.attempt, part, waitMs, at)), at);
  }
}

/** Gives up the paused parts on a lost node for which the leader has waited long enough. */
export function endWaits(state: State, node: NodeRecord, at: number, reason: string, waitedMs: number): void {
  for (const placed of partsOn(state, node)) {
    const { waitMs = Infinity } = placed.part;
    if (waitMs <= waitedMs)
      losePart(
        state,
        placed,
        at,
        `${reason}, and it did not return within ${Math.ceil(waitMs / 1_000)} s more`,
      );
  }
}

/** Marks a part as lost that is proven to run no more, and ends its gang by the rule of the attempt. */
function losePart(state: State, { job, current, part }: PlacedPart, at: number, reason: string): void {
  const attempt = withProgress(current.attempt, part, { kind: "lost", reason });
  const keepsOutcome =
    current.kind === "terminating" &&
    !mayHaveCausedFailure(job, current, part) &&
    current.outcome.kind !== "succeed";
  const next = keepsOutcome
    ? withAttempt(current, attempt)
    : terminating(current, attempt, afterNodeLoss(job, current, at, part.node, reason));
  settle(state, job, next, at);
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

/** Ends the gangs that talk over an address which the node has given up. Their connections would hang. */
export function loseAddress(state: State, node: NodeRecord, at: number): void {
  const { address, inventory } = node.facts ?? {};
  for (const { job, current, part } of partsOn(state, node)) {
    const { parts, interfaces } = current.attempt;
    const isAlone = parts.length < 2 && job.spec.component === undefined;
    if (isAlone || part.address === address || current.kind === "terminating") continue;
    const used = interfaces?.[parts.indexOf(part)] ?? part.network;
    if (used === null || inventory?.interfaces.some((one) => one.address === used.address)) continue;
    const reason = `node ${node.id} no longer has the address ${used.address}`;
    settle(state, job, terminating(current, current.attempt, interrupted(job, at, reason)), at);
  }
}

/** The node is back on the same boot after `absentMs`. Its parts that are not lost continue, in its present session. */
export function resumeParts(state: State, node: NodeRecord, at: number, absentMs: number): void {
  for (const { job, current, part } of partsOn(state, node)) {
    const { waitMs: _, ...resumed } = { ...part, session: node.session };
    const next = withAttempt(current, withPart(current.attempt, resumed));
    settle(state, job, afterReturn(next, at, absentMs), at);
  }
}

/** True if ranks of the attempt may still run on a node that is lost. */
export function isNeverFenced(current: ActiveState): boolean {
  return current.attempt.onNodeLost === "wait" && hasStarted(current);
}

/** Ranks crash on the broken connection to a dead node seconds before that node is declared lost. */
function mayHaveCausedFailure(
  job: JobRecord,
  { attempt, outcome }: Extract<ActiveState, { readonly kind: "terminating" }>,
  lost: Part,
): boolean {
  const blamed = findCulprit(job, attempt, outcome);
  if (blamed === undefined) return false;
  // A lost part keeps no exits. So the loss of the crashed part is the last chance to excuse it for a silent peer.
  const suspects = blamed.node === lost.node ? attempt.parts : [lost];
  return suspects.some(({ progress }) => progress.kind === "started");
}

interface PlacedPart {
  readonly job: JobRecord;
  readonly current: ActiveState;
  readonly part: Part;
}

/** The parts on this node that are not proven gone. Each is read at its turn, because a component changes with the others of its job. */
function partsOn(state: State, node: NodeRecord): Iterable<PlacedPart> {
  const allocations = state.allocationsOf(node.id);
  const isStillThere = ({ job }: Allocation): boolean =>
    state.allocationsOf(node.id).some((one) => one.job === job);
  return allocations
    .values()
    .filter((one) => one.main === undefined || isStillThere(one))
    .flatMap((allocation) => {
      const job = state.liveJob(allocation.job);
      if (job === undefined || !("attempt" in job.state)) {
        throw new Error(`job ${allocation.job} holds resources on node ${node.id} without an attempt`);
      }
      const part = job.state.attempt.parts.find((candidate) => candidate.node === node.id);
      if (part === undefined) throw new Error(`job ${job.id} has no part on node ${node.id}`);
      return isGone(part) ? [] : [{ job, current: job.state, part }];
    });
}
