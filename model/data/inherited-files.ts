import { z } from "zod";
import { jobInput } from "../job/inputs.ts";

/** With these, a node adds a job's inherited files to a folder of its results. Paths are relative to the working directory. */
export const inheritedFiles = z.object({
  /** As the job's last attempt had them. One without parts is no longer available. */
  inputs: z
    .array(
      jobInput.extend({
        /** The checkpoint directory of its jobs. */
        directory: z.string().exactOptional(),
        /** One of them may have ended inside a save. */
        hasFailed: z.literal(true).exactOptional(),
      }),
    )
    .readonly(),
  /** The job's own checkpoint directory. */
  directory: z.string().exactOptional(),
  /** The folders that the job's user has sent as data, apart from its code. */
  sentApart: z.array(z.string()).readonly(),
  /** The user's version of a file may have replaced an inherited one, which only the list of uploads tells. */
  mayHaveEdits: z.boolean(),
});

export type InheritedFiles = Readonly<z.infer<typeof inheritedFiles>>;
