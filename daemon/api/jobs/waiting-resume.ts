import { status } from "@grpc/grpc-js";
import type { JobId } from "../../../model/ids.ts";
import { isLive } from "../../../model/job/job.ts";
import { endOf } from "../../../state/dependencies.ts";
import type { StateView } from "../../../state/state-view.ts";
import { CallError } from "../../mesh/call-error.ts";

/** Throws a CallError if a job waits to resume this one. It would start at the cancel, from the run that its user has given up. */
export function checkMayReplace(view: StateView, id: JobId): void {
  if (endOf(view, id) !== "open") return;
  const awaited = [id, view.job(id)?.spec.member?.array];
  const waiting = [...view.arrays(), ...view.jobs.values().filter(isLive)].find(
    ({ id: other, spec: { resumes } }) =>
      resumes?.isAwaited && awaited.includes(resumes.job) && endOf(view, other) === "open",
  );
  if (waiting === undefined) return;
  throw new CallError(
    status.FAILED_PRECONDITION,
    `job ${id} was neither cancelled nor rerun: job ${waiting.id} waits to resume it, and would continue the old run. First run gpumesh job cancel ${waiting.id}, and then this command again. To resume the new job after that: gpumesh job rerun ${waiting.id} --after after:NEW_NUMBER`,
  );
}
