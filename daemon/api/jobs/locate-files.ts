import { z } from "zod";
import type { LocateFilesReply } from "../../../proto/gen/gpumesh/v1/LocateFilesReply.ts";
import { jobId } from "../../../model/ids.ts";
import type { JobSummary } from "../../../model/job/job.ts";
import { jobResults } from "../../../model/job/results.ts";
import { checkpointRecord } from "../../../model/job/checkpoint.ts";
import { logsOnNodes, nodesWithLogs } from "../../../state/artifacts/catalogue.ts";
import { sourcesOf } from "../../../state/artifacts/plan.ts";
import type { StateView } from "../../../state/state-view.ts";
import { freshStore, type ApiContext } from "../api-context.ts";
import { askLeader } from "../middleware/ask-leader.ts";
import { locatedCheckpoint } from "../../../state/artifacts/holders.ts";

const fileLocations = z.object({
  /** The newest comes last. */
  checkpoints: z.array(checkpointRecord).readonly(),
  copied: jobResults.optional(),
  /** The holders of the logs of each node that is lost, or has lost them. A copy may lack the last seconds. */
  logs: z.record(z.string(), z.array(z.string()).readonly()).optional(),
});
type FileLocations = z.infer<typeof fileLocations>;

export interface Neighbours extends Pick<ApiContext, "peers" | "directory"> {
  readonly leaderName: () => string | null;
}

/** Asks the leader which nodes hold a job's checkpoints and the copies of its results. */
export async function locateFiles(neighbours: Neighbours, job: number): Promise<FileLocations> {
  const reply = await askLeader(neighbours, neighbours.leaderName(), "peer.locateFiles", { jobId: job });
  return fileLocations.parse(JSON.parse(reply.locationsJson));
}

export async function locateOnLeader(context: ApiContext, job: number): Promise<LocateFilesReply> {
  const view = (await freshStore(context)).view();
  const { jobs, files } = view;
  const locations: FileLocations = {
    checkpoints: (jobs.get(jobId(job))?.steps ?? []).map((step) => locatedCheckpoint(view, step)),
    copied: files.copied.get(jobId(job)),
    logs: locateLogs(view, jobs.get(jobId(job))),
  };
  return { locationsJson: JSON.stringify(locations) };
}

function locateLogs(view: StateView, job: JobSummary | undefined): FileLocations["logs"] {
  const origins = new Set(job && nodesWithLogs(job));
  const entries = origins.values().map((origin) => {
    const sources = [...logsOnNodes(view, [origin])].flatMap((logs) => sourcesOf(view, logs));
    return [origin, sources.includes(origin) ? [origin] : sources] as const;
  });
  return Object.fromEntries(entries);
}
