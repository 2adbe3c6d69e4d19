import { randomUUID } from "node:crypto";
import type { ChangeJobRequest } from "../../../proto/gen/gpumesh/v1/ChangeJobRequest.ts";
import type { Connection } from "../connection.ts";

/** New values for a job. An absent one stays. */
export interface JobUpdate {
  /** low, normal, high, or -1000 to 1000. */
  readonly priority?: string | number;
  /** The time limit: `12h`, `+2h` to extend the present one, or `none`. */
  readonly time?: string;
  readonly name?: string;
  readonly pool?: string;
  /** A time with its zone, a duration from now, or `now`. */
  readonly begin?: string;
  /** How many tasks of an array, or trials of a sweep, may run at one time; `none` lifts the limit of an array. */
  readonly atOnce?: string | number;
  /** For queued jobs, as the next two. Each replaces the variable or secret of its name. */
  readonly env?: readonly {
    readonly name: string;
    readonly value: string;
    readonly literal?: boolean;
    readonly hidden?: boolean;
  }[];
  /** The names of variables and secrets to remove. */
  readonly unset?: readonly string[];
  /** Replaces the dependencies: `12`, `afternotok:13`. */
  readonly after?: readonly string[];
  /** Replaces the ports that colleagues may reach, also of running jobs: `6006,8265`, or `none`. */
  readonly expose?: string;
}

/** Each takes the number of a job, an array or a sweep. */
export interface ChangeCalls {
  /** Keeps queued jobs from starting. They keep their position in the queue. */
  holdJob(id: number, options?: { readonly requestId?: string }): Promise<void>;
  /** After a restore, `onRemark` gets the nodes that have not reported their checkpoints. */
  releaseJob(
    id: number,
    options?: { readonly requestId?: string; readonly onRemark?: (remark: string) => void },
  ): Promise<void>;
  /** Changes jobs in place. `pool` and `begin` apply only to queued jobs. `onRemark` gets a planned stop within a new `time`. */
  updateJob(
    id: number,
    update: JobUpdate,
    options?: { readonly requestId?: string; readonly onRemark?: (remark: string) => void },
  ): Promise<void>;
  /** Adds or repairs an export, also after the end. `to` is as a job file's `export`; without it, the present one is tried again. */
  exportJob(
    id: number,
    to?: Readonly<Record<string, string>>,
    options?: { readonly requestId?: string; readonly secrets?: Readonly<Record<string, string>> },
  ): Promise<{ readonly warning?: string }>;
  /** Queues a running or ended job again under its number. This counts as no failure. */
  requeueJob(
    id: number,
    options?: {
      readonly requestId?: string;
      readonly hold?: boolean;
      /** As for `cancel`. */
      readonly onRemark?: (remark: string) => void;
    },
  ): Promise<void>;
}

export function changeCalls(connection: Connection): ChangeCalls {
  const change = async (
    action: string,
    jobId: number,
    { requestId = randomUUID(), onRemark }: Parameters<ChangeCalls["requeueJob"]>[1] = {},
    values: ChangeJobRequest = {},
  ): Promise<void> => {
    const { remark } = await connection.unary("changeJob", { ...values, jobId, requestId, action });
    if (remark) onRemark?.(remark);
  };
  return {
    holdJob: (id, options) => change("hold", id, options),
    releaseJob: (id, options) => change("release", id, options),
    updateJob: (id, { priority, atOnce, env = [], unset = [], after, ...others }, options) =>
      change("update", id, options, {
        ...others,
        ...(priority !== undefined && { priority: String(priority) }),
        ...(atOnce !== undefined && { atOnce: String(atOnce) }),
        ...(env.length + unset.length > 0 && { variables: { set: [...env], unset: [...unset] } }),
        ...(after && { after: after.join() || "none" }),
      }),
    exportJob: (jobId, to = {}, { requestId = randomUUID(), secrets = {} } = {}) =>
      connection.unary("exportJob", { jobId, requestId, export: to, secrets }),
    requeueJob: (id, options) => change(options?.hold ? "requeueHold" : "requeue", id, options),
  };
}
