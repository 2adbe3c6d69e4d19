import { randomUUID } from "node:crypto";
import type { Content__Output } from "../../../proto/gen/gpumesh/v1/Content.ts";
import type { DataSet__Output } from "../../../proto/gen/gpumesh/v1/DataSet.ts";
import type { ListDataSetsReply__Output } from "../../../proto/gen/gpumesh/v1/ListDataSetsReply.ts";
import type { Connection } from "../connection.ts";

export interface DataCalls {
  /**
   * Names a folder as a data set, which jobs read with `data` in their job file. Jobs that were submitted before go on
   * with the version that they have.
   *
   * @param content the folder as a tar file, from `putContent`; null removes the data set
   * @param options.files how many files it has, for people
   * @param options.fileBytes the size of those files together
   */
  setDataSet(
    name: string,
    content: Content__Output | null,
    options?: { readonly files?: number; readonly fileBytes?: number; readonly requestId?: string },
  ): Promise<void>;
  dataSets(): Promise<readonly DataSet__Output[]>;
}

export function dataCalls(connection: Connection): DataCalls {
  return {
    async setDataSet(name, content, { files = 0, fileBytes, requestId = randomUUID() } = {}) {
      const request = {
        requestId,
        name,
        files,
        ...(fileBytes !== undefined && { fileBytes }),
        ...(content && { content }),
      };
      await connection.unary((api, call, done) => api.setDataSet(request, call, done));
    },
    async dataSets() {
      const reply = await connection.unary<ListDataSetsReply__Output>((api, call, done) =>
        api.listDataSets({}, call, done),
      );
      return reply.dataSets;
    },
  };
}
