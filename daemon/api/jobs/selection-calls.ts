import { setImmediate as nextTurn } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import { jobId } from "../../../model/ids.ts";
import { indexesOf } from "../../../model/index-set.ts";
import { memberId, type JobArray } from "../../../model/job/job-array.ts";
import type { JobSummary } from "../../../model/job/job.ts";
import {
  selectJobs as select,
  SelectionError,
  type JobSource,
  type ListedJob,
} from "../../../model/job/selection/select-jobs.ts";
import type { Selection } from "../../../model/job/selection/selection.ts";
import { seenBy, type Principal } from "../../../model/users/principal.ts";
import type { SelectJobsReply } from "../../../proto/gen/gpumesh/v1/SelectJobsReply.ts";
import type { SelectJobsRequest__Output } from "../../../proto/gen/gpumesh/v1/SelectJobsRequest.ts";
import { runScans } from "../../../runtime/scans.ts";
import { workspaceOfJob } from "../../../scheduler/admission/workspaces.ts";
import type { StateView } from "../../../state/state-view.ts";
import { isOver } from "../../../state/sweep-outcome.ts";
import { CallError } from "../../mesh/call-error.ts";
import { freshStore, type ApiContext, type Cancellable } from "../api-context.ts";
import { findArray, stateOf, TURN_MS_MAX, isListedAlone } from "./find-job.ts";
import { isSidecar } from "../../../model/job/components.ts";
import { listRecords } from "../../../state/components.ts";
import { nameSeenBy, sweepNameSeenBy } from "../../../model/secrets/values-of-others.ts";

const WORDS_MAX = 10_000;

export async function selectJobs(
  context: ApiContext,
  { words, states, user, purpose }: SelectJobsRequest__Output,
  caller: Principal,
  call?: Cancellable,
): Promise<SelectJobsReply> {
  if (words.length > WORDS_MAX)
    throw new CallError(
      status.INVALID_ARGUMENT,
      `too many words (${words.length}): give at most ${WORDS_MAX}, or a range`,
    );
  const source = readJobs((await freshStore(context)).view(), caller, call);
  // `select` checks the purpose.
  const selection = { words, states, user, purpose: (purpose || undefined) as Selection["purpose"] };
  const { jobs, notes } = await runScans(select(source, selection)).catch((error: unknown) => {
    throw error instanceof SelectionError ? new CallError(status[error.code], error.message) : error;
  });
  return { jobs: [...jobs], notes: [...notes] };
}

/** It lets the daemon's other work have turns, however long the reader takes for all jobs. */
function readJobs(view: StateView, caller: Principal, call?: Cancellable): JobSource {
  const isSeen = seenBy(caller);
  let turnEnds = performance.now() + TURN_MS_MAX;
  async function* inTurns<Item, Listed>(items: Iterable<Item>, list: (item: Item) => Listed | undefined) {
    for (const item of items) {
      if (performance.now() > turnEnds) {
        await nextTurn();
        if (call?.cancelled === true) throw new CallError(status.CANCELLED, "the caller has left");
        turnEnds = performance.now() + TURN_MS_MAX;
      }
      const listed = list(item);
      if (listed !== undefined) yield listed;
    }
  }
  const listJob = (one: JobSummary | JobArray | undefined): ListedJob | undefined => {
    if (one === undefined || !isSeen(one.spec.workspace)) return undefined;
    const { member, trial } = one.spec;
    return {
      id: one.id,
      name: nameSeenBy(caller, one),
      user: one.submittedBy,
      state: stateOf(view, one),
      member,
      sweep: trial?.sweep,
    };
  };
  return {
    caller: caller.name,
    jobs: (upTo = Infinity) =>
      inTurns(view.jobNumbers(upTo + 1), (id) => {
        const one = view.jobs.get(id) ?? view.array(id);
        return one !== undefined && isListedAlone(one) ? listJob(one) : undefined;
      }),
    tasks(array) {
      const { id, indexes } = findArray(view, array);
      return inTurns([...indexesOf(indexes)].toReversed(), (index) => listJob(view.job(memberId(id, index))));
    },
    sweeps: () =>
      inTurns(
        [...view.sweeps.values()].toSorted((a, b) => b.id - a.id),
        (sweep) => {
          const { id, submittedBy: user } = sweep;
          return isSeen(workspaceOfJob(view, id))
            ? { id, name: sweepNameSeenBy(caller, sweep), user, hasEnded: isOver(view, sweep) }
            : undefined;
        },
      ),
    job: (id) =>
      inTurns([view.job(jobId(id)) ?? view.array(jobId(id))], (job) => {
        const listed = listJob(job);
        if (listed === undefined || job === undefined || "together" in job || isSidecar(job)) return listed;
        const components = listRecords(view, job).flatMap(({ id, spec: { component } }) =>
          component === undefined ? [] : { id, name: component.name },
        );
        return { ...listed, components };
      }),
  };
}
