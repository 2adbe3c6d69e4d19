import { randomUUID } from "node:crypto";
import type { FileServer__Output } from "../../../proto/gen/gpumesh/v1/FileServer.ts";
import type { Connection } from "../connection.ts";

export interface FileServerCalls {
  /**
   * Lets jobs mount a folder of a node by this name. Jobs that were submitted before keep the folder that they have.
   *
   * @param place null removes the file server, and leaves its files where they are
   */
  setFileServer(
    name: string,
    place: { readonly node: string; readonly path: string } | null,
    options?: { readonly requestId?: string },
  ): Promise<void>;
  fileServers(): Promise<readonly FileServer__Output[]>;
}

export function fileServerCalls(connection: Connection): FileServerCalls {
  return {
    async setFileServer(name, place, { requestId = randomUUID() } = {}) {
      await connection.unary("setFileServer", { requestId, name, ...place });
    },
    async fileServers() {
      const reply = await connection.unary("listFileServers", {});
      return reply.fileServers;
    },
  };
}
