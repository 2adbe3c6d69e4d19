import { randomUUID } from "node:crypto";
import type { Content__Output } from "../../../proto/gen/gpumesh/v1/Content.ts";
import type { DataSet__Output } from "../../../proto/gen/gpumesh/v1/DataSet.ts";
import type { Connection } from "../connection.ts";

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
    dataSets: async () => (await connection.unary("listDataSets", {})).dataSets,
  };
}
