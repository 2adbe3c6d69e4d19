import type { JobRecord } from "../model/job/job.ts";
import { listCheckpointWarnings } from "./checkpoint-warnings.ts";
import type { StateView } from "./state-view.ts";

/** The warnings that the job's user is shown, each one line. */
export function listWarnings(view: Pick<StateView, "nodes">, job: JobRecord): readonly string[] {
  const ofNodes =
    job.warnings?.map(({ attempt, node, text }) => `attempt ${attempt} on ${node}: ${text}`) ?? [];
  return [...listCheckpointWarnings(view, job), ...ofNodes];
}
