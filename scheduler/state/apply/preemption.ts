import { specBy } from "../../model/job/alternatives.ts";
import type { ApplyResult, Preempt } from "../../model/command.ts";
import { isLive, type JobRecord } from "../../model/job/job.ts";
import { ownerOf } from "../../model/queueing/need.ts";
import { isHeldBack } from "../array-limit.ts";
import { settle, terminating, type ActiveState } from "../finish.ts";
import { isPreemptibleBy, mayYield, ranUntil } from "../preemption.ts";
import { letsSmallerGo } from "../queue-order.ts";
import { APPLIED, stale } from "../refusal.ts";
import type { State } from "../state.ts";
import { moveJob } from "../transition.ts";

/** Ends the victims, and keeps what they leave for the job. */
export function preempt(state: State, command: Preempt): ApplyResult {
  const job = state.job(command.job);
  if (job === undefined) return stale(`there is no job ${command.job}`);
  if (!isLive(job) || job.state.kind !== "queued")
    return stale(`job ${job.id} is ${job.state.kind}, not queued`);
  if (job.held !== undefined) return stale(`job ${job.id} is held`);
  if (job.spec.begin !== undefined) return stale(`job ${job.id} waits for its begin time`);
  if (job.state.waitsFor !== undefined) return stale(`job ${job.id} waits for other jobs to end`);
  if (isHeldBack(state, job)) return stale(`job ${job.id} waits for others of its array to end`);
  const yields = (victim: JobRecord): boolean =>
    letsSmallerGo(state, victim) && mayYield(victim) && ownerOf(victim) === ownerOf(job);
  const victims: { readonly job: JobRecord; readonly current: ActiveState }[] = [];
  for (const { job: id, attempt } of command.victims) {
    const victim = state.liveJob(id);
    if (victim === undefined || !("attempt" in victim.state) || victim.state.attempt.number !== attempt) {
      return stale(`attempt ${attempt} of job ${id} is over`);
    }
    if (!isPreemptibleBy(victim, job) && !yields(victim))
      return stale(`job ${id} may not be preempted by job ${job.id}`);
    victims.push({ job: victim, current: victim.state });
  }
  const { at } = command;
  for (const { job: victim, current } of victims) {
    const isEqual = yields(victim);
    const reason = `job ${job.id} (${isEqual ? "much smaller" : job.spec.priority}) takes its place`;
    const leaving = isEqual ? { ...victim, gaveWay: { at, ranMs: ranUntil(victim, at) } } : victim;
    const outcome = { kind: "retry", cause: { kind: "preemption" }, reason } as const;
    settle(state, leaving, terminating(current, current.attempt, outcome), at);
  }
  const { kind, since, notBefore, because } = job.state;
  const { room: reserved, freeAt } = command;
  const next = {
    kind,
    since,
    notBefore,
    because,
    room: reserved,
    ...(freeAt === null ? {} : { roomFreeAt: freeAt }),
  };
  moveJob(state, { ...job, spec: specBy(job.spec, command.alternative), state: next });
  return APPLIED;
}
