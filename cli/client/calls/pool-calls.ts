import { randomUUID } from "node:crypto";
import type { Fault } from "../../../model/fault.ts";
import type { Node__Output } from "../../../proto/gen/gpumesh/v1/Node.ts";
import type { PlanPoolDeletionReply__Output } from "../../../proto/gen/gpumesh/v1/PlanPoolDeletionReply.ts";
import type { PlanPoolReply__Output } from "../../../proto/gen/gpumesh/v1/PlanPoolReply.ts";
import type { PoolPlan } from "../../../proto/gen/gpumesh/v1/PoolPlan.ts";
import type { Provider, Provider__Output } from "../../../proto/gen/gpumesh/v1/Provider.ts";
import type { ProviderCheck__Output } from "../../../proto/gen/gpumesh/v1/ProviderCheck.ts";
import type { Pool__Output } from "../../../proto/gen/gpumesh/v1/Pool.ts";
import type { SetPoolReply__Output } from "../../../proto/gen/gpumesh/v1/SetPoolReply.ts";
import type { SettingChange } from "../../../model/text/setting-changes.ts";
import type { Connection } from "../connection.ts";
import { BrokenCall } from "../broken-call.ts";
import { Retrying } from "../retrying.ts";
import type { DrainOptions } from "./node-calls.ts";

interface PoolFileOptions {
  readonly requestId?: string;
  /** Hears of defaults that the pool's nodes cannot meet. */
  readonly onWarning?: (warning: string) => void;
  /** Hears which settings have changed. */
  readonly onChanges?: (changes: readonly SettingChange[]) => void;
}

interface OwnDrainListener {
  /** Hears of each node that keeps its own drain. */
  readonly onRemark?: (remark: string) => void;
}

export interface PoolCalls {
  /** Replaces all settings of a pool. Returns all faults of the file. If there are any, nothing changes. */
  setPool(pool: string, poolFile: string, options?: PoolFileOptions): Promise<readonly Fault[]>;
  /** The same for single settings, such as `limits.time=72h`; `limits.time=null` removes one. The others stay. */
  editPoolFile(
    pool: string,
    settings: readonly string[],
    options?: PoolFileOptions,
  ): Promise<readonly Fault[]>;
  /** The present settings of a pool, as YAML that `setPool` takes. */
  poolFile(pool: string): Promise<string>;
  pools(): Promise<readonly Pool__Output[]>;
  /** Has the mesh make machines for the pool when jobs need them. */
  createPool(pool: string, plan: PoolPlan, options?: { readonly requestId?: string }): Promise<void>;
  /** What is absent stays as it is. */
  changePool(pool: string, change: PoolPlan, options?: { readonly requestId?: string }): Promise<void>;
  /** With `now`, jobs that run there are queued again; else they may finish. `onLost` hears of each last copy that goes. */
  deletePool(
    pool: string,
    options?: {
      readonly onLost?: (title: string) => void;
      readonly now?: boolean;
      /** The pool stays until its provider lists no unrecorded machine either. */
      readonly awaitsList?: boolean;
      readonly requestId?: string;
    },
  ): Promise<void>;
  /** The files and exports that depend on the machines of these pools. */
  planPoolDeletion(pools: readonly string[]): Promise<PlanPoolDeletionReply__Output>;
  /** What the mesh would do now for a pool whose machines it makes: for the queue, or if this job were in it too. */
  planPool(
    pool: string,
    job?: {
      readonly jobFile: string;
      readonly array?: string;
      readonly secrets?: Readonly<Record<string, string>>;
    },
  ): Promise<PlanPoolReply__Output>;
  /** Drains all nodes of the pool, and has the mesh make no machines for it. Returns its nodes. */
  drainPool(pool: string, options?: DrainOptions & OwnDrainListener): Promise<readonly Node__Output[]>;
  resumePool(
    pool: string,
    options?: { readonly requestId?: string } & OwnDrainListener,
  ): Promise<readonly Node__Output[]>;
  /** Sets the programs that make machines; null removes them. */
  setProvider(
    name: string,
    provider: Omit<Provider, "name"> | null,
    options?: { readonly requestId?: string },
  ): Promise<void>;
  /** Tries the provider and each choice of its pools, without renting anything. */
  checkProvider(name: string): Promise<readonly ProviderCheck__Output[]>;
  providers(): Promise<readonly Provider__Output[]>;
}

export function poolCalls(connection: Connection): PoolCalls {
  return {
    async setPool(pool, poolFile, { requestId = randomUUID(), ...listeners } = {}) {
      return readReply(await connection.unary("setPool", { requestId, pool, poolFile }), listeners);
    },
    async editPoolFile(pool, settings, { requestId = randomUUID(), ...listeners } = {}) {
      const request = { requestId, pool, settings: [...settings] };
      return readReply(await connection.unary("editPoolFile", request), listeners);
    },
    poolFile: async (pool) => (await connection.unary("getPoolFile", { pool })).poolFile,
    async pools() {
      const reply = await connection.unary("listPools", {});
      return reply.pools;
    },
    async createPool(pool, plan, { requestId = randomUUID() } = {}) {
      const request = { requestId, pool, plan };
      await connection.unary("createPool", request);
    },
    async changePool(pool, change, { requestId = randomUUID() } = {}) {
      const request = { requestId, pool, change };
      await connection.unary("changePool", request);
    },
    async deletePool(pool, { now = false, awaitsList = false, onLost, requestId = randomUUID() } = {}) {
      const { lost } = await connection.unary("deletePool", {
        requestId,
        pool,
        atOnce: now,
        ...(awaitsList && { awaitsList }),
      });
      for (const title of lost) onLost?.(title);
    },
    planPoolDeletion: (pools) => connection.unary("planPoolDeletion", { pools: [...pools] }),
    planPool: (pool, job) => connection.unary("planPool", { pool, ...(job === undefined ? {} : { job }) }),
    async drainPool(pool, { reason = "", deadlineAfterMs = 0, requestId = randomUUID(), onRemark } = {}) {
      const reply = await connection.unary("drainNodes", { requestId, pool, reason, deadlineAfterMs });
      for (const remark of reply.remarks) onRemark?.(remark);
      return reply.nodes;
    },
    async resumePool(pool, { requestId = randomUUID(), onRemark } = {}) {
      const reply = await connection.unary("resumeNodes", { requestId, pool });
      for (const remark of reply.remarks) onRemark?.(remark);
      return reply.nodes;
    },
    async setProvider(name, provider, { requestId = randomUUID() } = {}) {
      const request = { requestId, name, provider: provider === null ? null : { ...provider, name } };
      await connection.unary("setProvider", request);
    },
    async checkProvider(name) {
      const signal = connection.signalWith(undefined);
      const retrying = new Retrying(connection, signal);
      for (;;) {
        const { address } = connection;
        try {
          const stream = connection.stream<ProviderCheck__Output>(
            (api) => api.checkProvider({ name }),
            signal,
          );
          const checks: ProviderCheck__Output[] = [];
          for await (const check of stream) checks.push(check);
          return checks;
        } catch (error) {
          if (!(error instanceof BrokenCall)) throw error;
          await retrying.after(address, error);
        }
      }
    },
    async providers() {
      const reply = await connection.unary("listProviders", {});
      return reply.providers;
    },
  };
}

function readReply(
  { faults, warning, changes }: SetPoolReply__Output,
  { onWarning, onChanges }: PoolFileOptions,
): readonly Fault[] {
  const parse = (json: string | undefined): unknown => (json === undefined ? json : JSON.parse(json));
  if (warning) onWarning?.(warning);
  if (changes)
    onChanges?.(
      changes.list.map(({ path, beforeJson, afterJson }) => ({
        path,
        before: parse(beforeJson),
        after: parse(afterJson),
      })),
    );
  return faults;
}
