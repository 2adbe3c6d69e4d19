import { awaitsDownload, type FailDownload, type NoteDownload } from "../../model/data/hub.ts";
import type { JobData } from "../../model/job/job.ts";
import type { ApplyResult } from "../../model/command.ts";
import { defined } from "../../model/defined.ts";
import { dropReservation } from "../../model/job/job-reservation.ts";
import { hasTrialsLeft } from "../../model/job/sweep.ts";
import { INFRASTRUCTURE_EXIT_CODE } from "../interruption.ts";
import { APPLIED, stale } from "../refusal.ts";
import type { State } from "../state.ts";
import { moveJob } from "../transition.ts";
import { cancelRest } from "./jobs.ts";

/** Gives the tree to all that wait for these files, or takes a lost one from them. */
export function noteDownload(state: State, { at, key, content }: NoteDownload): ApplyResult {
  const isOutdated = (one: JobData): boolean => one.hub?.key === key && one.content?.id !== content?.id;
  const renew = (data: readonly JobData[] = []): readonly JobData[] =>
    data.map((one) => (isOutdated(one) ? defined({ ...one, content: content ?? undefined }) : one));
  const waiting = [...state.waitingWithHubData()].filter(({ spec }) => spec.data?.some(isOutdated));
  if (waiting.length === 0) return stale("no job waits for this download");
  for (const { id, spec: old } of waiting) {
    const spec = { ...old, data: renew(old.data) };
    const [array, job] = [state.array(id), state.liveJob(id)];
    if (array !== undefined) state.putArray({ ...array, spec });
    else if (job?.state.kind === "queued") {
      // Like a job whose begin time has come, it has not waited for GPUs until now.
      const queued = awaitsDownload(spec) ? dropReservation(job.state) : { ...job.state, since: at };
      state.putJob({ ...job, spec, state: queued });
    }
  }
  for (const sweep of state.sweeps.values())
    if (hasTrialsLeft(sweep) && sweep.data?.some(isOutdated))
      state.putSweep({ ...sweep, data: renew(sweep.data) });
  return APPLIED;
}

export function failDownload(state: State, { at, job: id, reason }: FailDownload): ApplyResult {
  const waiting = Iterator.from(state.waitingWithHubData()).find((one) => one.id === id);
  if (waiting === undefined || !awaitsDownload(waiting.spec)) return stale(`job ${id} waits for no download`);
  const [array, job] = [state.array(id), state.liveJob(id)];
  if (array !== undefined) cancelRest(state, array, at, reason);
  else if (job !== undefined)
    moveJob(state, {
      ...job,
      state: { kind: "failed", endedAt: at, exitCode: INFRASTRUCTURE_EXIT_CODE, reason },
    });
  return APPLIED;
}
