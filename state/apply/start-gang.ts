import type { ApplyResult, StartGang } from "../../model/command.ts";
import { withDiskShortages } from "../../model/job/disk-shortage.ts";
import { activeAttempt, isLive, type JobRecord } from "../../model/job/job.ts";
import { listLiveRecords, listStartable } from "../components.ts";
import { settle, terminating } from "../finish.ts";
import { nodeToLeave } from "../nodes/drain.ts";
import { noteOverlaps } from "../overlapping-directories.ts";
import { APPLIED, stale } from "../refusal.ts";
import { locateServers } from "../servers.ts";
import type { State } from "../state.ts";
import { moveJob } from "../transition.ts";
import { canonicalJson } from "../digest.ts";
import { noteMachineUsed } from "../cloud/probation.ts";

/** Starts the ranks of all parts together, once all parts are prepared. Of a job with components, it starts those of `listStartable`. */
export function startGang(state: State, command: StartGang): ApplyResult {
  const job = state.jobs.get(command.job);
  if (job === undefined) return stale(`there is no job ${command.job}`);
  if (!isLive(job) || job.state.kind !== "starting")
    return stale(`job ${job.id} is ${job.state.kind}, not starting`);
  const { attempt } = job.state;
  if (attempt.number !== command.attempt) {
    return stale(`job ${job.id} is starting attempt ${attempt.number}, not ${command.attempt}`);
  }
  const unprepared = attempt.parts.find((part) => part.progress.kind !== "prepared");
  if (unprepared !== undefined) return stale(`job ${job.id} is not prepared on node ${unprepared.node}`);
  const startable = listStartable(state, job);
  if (startable.length === 0) return stale(`job ${job.id} waits for its other components`);
  const records = listLiveRecords(state, job);
  const [closed] = records.flatMap((one) => nodeToLeave(state, one, command.at) ?? []);
  if (closed !== undefined) return stale(`job ${job.id} has to leave node ${closed.id}: it starts elsewhere`);
  if (hasStaleAddress(state, records)) {
    const reason = "a server that it needs has stopped before its start";
    const outcome = { kind: "retry", cause: { kind: "move" }, reason } as const;
    settle(state, job, terminating(job.state, attempt, outcome), command.at);
    return APPLIED;
  }
  for (const one of startable) start(state, one, command.at);
  return APPLIED;
}

/** The nodes have prepared the job with the addresses of its placement. */
function hasStaleAddress(state: State, records: readonly JobRecord[]): boolean {
  const [main] = records;
  if (main === undefined) return false;
  const isOfOtherJob = ({ name }: { readonly name: string }): boolean =>
    records.every(({ spec }) => spec.component?.name !== name);
  const given = activeAttempt(main)?.addresses?.filter(isOfOtherJob) ?? [];
  return canonicalJson(locateServers(state, main.spec).addresses ?? []) !== canonicalJson(given);
}

function start(state: State, job: JobRecord, at: number): void {
  const attempt = activeAttempt(job);
  if (attempt === null) throw new Error(`job ${job.id} starts without an attempt`);
  const parts = attempt.parts.map((part) => ({ ...part, progress: { kind: "started" as const } }));
  moveJob(state, {
    ...withDiskShortages(job, []),
    refusals: 0,
    state: { kind: "running", startedAt: at, attempt: { ...attempt, parts } },
  });
  noteOverlaps(state, job.id);
  for (const { node } of parts) noteMachineUsed(state, node);
}
