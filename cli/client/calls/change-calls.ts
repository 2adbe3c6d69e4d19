import { randomUUID } from "node:crypto";
import type { Connection } from "../connection.ts";

/** Each takes the number of a job, an array or a sweep. */
export interface ChangeCalls {
  /** Keeps queued jobs from starting. They keep their position in the queue. */
  holdJob(id: number, options?: { readonly requestId?: string }): Promise<void>;
  releaseJob(id: number, options?: { readonly requestId?: string }): Promise<void>;
}

export function changeCalls(connection: Connection): ChangeCalls {
  const change = async (action: string, jobId: number, requestId: string = randomUUID()): Promise<void> => {
    await connection.unary((api, call, done) => api.changeJob({ jobId, requestId, action }, call, done));
  };
  return {
    holdJob: (id, options) => change("hold", id, options?.requestId),
    releaseJob: (id, options) => change("release", id, options?.requestId),
  };
}
