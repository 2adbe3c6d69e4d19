import { randomUUID } from "node:crypto";
import type { Content__Output } from "../../../proto/gen/gpumesh/v1/Content.ts";
import type { DataSet__Output } from "../../../proto/gen/gpumesh/v1/DataSet.ts";
import type { Connection } from "../connection.ts";
import type { AwaitCheckpointReply__Output } from "../../../proto/gen/gpumesh/v1/AwaitCheckpointReply.ts";
import type { SetDataSetReply__Output } from "../../../proto/gen/gpumesh/v1/SetDataSetReply.ts";
import { defined } from "../../../model/defined.ts";

export interface DataCalls {
  /**
   * Names a folder as a data set, which jobs read with `data` in their job file. Jobs that were submitted before go on
   * with the version that they have.
   *
   * @param content from `putTree`, or a tar file from `putContent`; null removes the data set
   * @param options.files how many files it has, for display
   * @param options.fileBytes the size of those files together
   * @param options.workspace the only workspace whose jobs read it; under user isolation, by default that of the caller
   */
  setDataSet(
    name: string,
    content: Content__Output | null,
    options?: {
      readonly files?: number;
      readonly fileBytes?: number;
      readonly workspace?: string | undefined;
      readonly requestId?: string;
    },
  ): Promise<void>;
  /**
   * Names a folder of a job as a data set. The nodes copy it among themselves.
   *
   * @param from such as `job://12/out/best`
   */
  putDataSetFromJob(
    name: string,
    from: string,
    options?: { readonly workspace?: string | undefined; readonly requestId?: string },
  ): Promise<SetDataSetReply__Output>;
  /**
   * Waits for a declared save of a job, and has the job keep it and the later ones for some minutes. Without `source`, the job
   * has ended.
   *
   * @param after the `number` of the last one that the caller has taken, or 0; by default the job's newest
   */
  waitForCheckpoint(id: number, after?: number): Promise<AwaitCheckpointReply__Output>;
  dataSets(): Promise<readonly DataSet__Output[]>;
}

export function dataCalls(connection: Connection): DataCalls {
  return {
    async setDataSet(name, content, { files = 0, fileBytes, workspace, requestId = randomUUID() } = {}) {
      const request = {
        requestId,
        name,
        files,
        ...(workspace !== undefined && { workspace }),
        ...(fileBytes !== undefined && { fileBytes }),
        ...(content && { content, tree: "tree" in content }),
      };
      await connection.unary("setDataSet", request);
    },
    putDataSetFromJob: (name, from, { workspace, requestId = randomUUID() } = {}) =>
      connection.unary("setDataSet", { requestId, name, from, ...defined({ workspace }) }),
    async waitForCheckpoint(jobId, given) {
      for (let after = given; ;) {
        const reply = await connection.unary("awaitCheckpoint", { jobId, ...defined({ after }) });
        if (reply.source !== "" || reply.endedAs !== "") return reply;
        ({ after } = reply);
      }
    },
    dataSets: async () => (await connection.unary("listDataSets", {})).dataSets,
  };
}
