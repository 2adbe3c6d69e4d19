import { z } from "zod";
import { jobId, nodeId, type JobId, type NodeId } from "../ids.ts";
import { name } from "../schema-words.ts";

/** The files that one attempt has written on one node. */
export interface ResultPart {
  readonly job: JobId;
  readonly attempt: number;
  readonly node: NodeId;
  /** That node, and then those that are known to have a copy. Some may have left the mesh. */
  readonly holders: readonly NodeId[];
}

/** The results of a job's last attempt, or of all tasks of an array. */
export interface JobResults {
  readonly job: JobId;
  readonly parts: readonly ResultPart[];
}

/** These holders have the results of an ended job, in addition to the known ones. From format 3 on. */
export interface NoteResultCopy {
  readonly kind: "noteResultCopy";
  readonly at: number;
  readonly part: ResultPart;
}

const job = z.int().min(1).transform(jobId);
const node = name.transform(nodeId);

export const jobResults: z.ZodType<JobResults> = z.object({
  job,
  parts: z.array(z.object({ job, attempt: z.int().min(1), node, holders: z.array(node) })),
});
