import { status } from "@grpc/grpc-js";
import {
  selectJobs,
  SelectionError,
  type JobSource,
  type ListedJob,
  type ListedSweep,
} from "../../model/job/selection/select-jobs.ts";
import type { Selection } from "../../model/job/selection/selection.ts";
import type { ApiHandlers } from "../../proto/gen/gpumesh/v1/Api.ts";
import { runScans } from "../../runtime/scans.ts";
import type { Job } from "./client.ts";
import { failure } from "./test-mesh.fixture.ts";

/** Answers ada as the leader of a mesh with these jobs and sweeps does. Give the newest first. */
export function selectAmong(
  jobs: readonly Job[],
  sweeps: readonly ListedSweep[] = [],
): ApiHandlers["SelectJobs"] {
  const listed = jobs.map(toListed);
  const source: JobSource = {
    caller: "ada",
    jobs: (upTo = Infinity) =>
      ReadableStream.from(listed.filter(({ id, member }) => id <= upTo && member === undefined)),
    tasks: (array) => ReadableStream.from(listed.filter(({ member }) => member?.array === array)),
    sweeps: () => ReadableStream.from(sweeps),
    job: (wanted) => ReadableStream.from(listed.filter(({ id }) => id === wanted)),
  };
  return ({ request }, reply) =>
    void runScans(
      selectJobs(source, { ...request, purpose: request.purpose || undefined } as Selection),
    ).then(
      (selected) => reply(null, { jobs: [...selected.jobs], notes: [...selected.notes] }),
      (error: unknown) => {
        if (!(error instanceof SelectionError)) throw error;
        reply(failure(status[error.code], error.message));
      },
    );
}

function toListed({ id, name, submittedBy: user, state, member, trial }: Job): ListedJob {
  const task = member ? { array: member.arrayId, index: member.index } : undefined;
  return { id, name, user, state, member: task, sweep: trial?.sweepId };
}
