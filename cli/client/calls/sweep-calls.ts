import { randomUUID } from "node:crypto";
import type { Sweep__Output as Sweep } from "../../../proto/gen/gpumesh/v1/Sweep.ts";
import type { Fault } from "../../../model/fault.ts";
import type { Connection } from "../connection.ts";
import { pause } from "../pause.ts";
import type { SubmitOptions } from "./submit-calls.ts";

/** As for a job. Every trial gets the code and the environment. */
export type SweepOptions = Omit<SubmitOptions, "array">;

export type SubmittedSweep =
  | {
      readonly kind: "submitted";
      readonly jobId: number;
      /** An earlier call with the same request id made the sweep; this call changed nothing. */
      readonly wasThere: boolean;
      readonly warning?: string;
    }
  /** All faults of the sweep file. Nothing was submitted. */
  | { readonly kind: "faults"; readonly faults: readonly Fault[] };

/** Some sweeps, the newest first, and the number of older ones that are not in the list. */
export interface SweepList {
  readonly sweeps: readonly Sweep[];
  readonly more: number;
}

export interface SweepCalls {
  /** Submits a sweep. `jobId` in the answer is its number. */
  createSweep(sweepFile: string, options?: SweepOptions): Promise<SubmittedSweep>;
  /** @param options.ranked how many of the best trials `ranking` holds, up to 1000. Default: none */
  sweep(id: number, options?: { readonly ranked?: number }): Promise<Sweep>;
  /** The sweep now and about once a second, until it has ended. */
  watchSweep(id: number, options?: { readonly signal?: AbortSignal }): AsyncIterable<Sweep>;
  /** Resolves with the sweep once it has ended. */
  waitForSweep(id: number, options?: { readonly signal?: AbortSignal }): Promise<Sweep>;
  /**
   * The newest sweeps, without their files.
   *
   * @param options.limit only this many. Default: all
   */
  sweeps(options?: { readonly limit?: number }): Promise<SweepList>;
  stopSweep(id: number, options?: { readonly requestId?: string }): Promise<Sweep>;
  /** Submits the failed and cancelled trials again. */
  resubmitSweep(id: number, options?: { readonly requestId?: string }): Promise<Sweep>;
}

export function sweepCalls(connection: Connection): SweepCalls {
  const calls: SweepCalls = {
    async createSweep(text, { requestId = randomUUID(), ...attached } = {}) {
      const request = { requestId, sweepFile: text, ...attached };
      const begun = performance.now();
      const { jobId, faults, ageMs, warning } = await connection.unary("createSweep", request);
      if (faults.length > 0) return { kind: "faults", faults };
      // A sweep that this call made is younger than the call, even if the answer to its first try was lost.
      const wasThere = ageMs > performance.now() - begun;
      return { kind: "submitted", jobId, wasThere, ...(warning && { warning }) };
    },
    sweep(sweepId, { ranked = 0 } = {}) {
      return connection.unary("getSweep", { sweepId, ranked: Math.min(ranked, RANKED_MAX) });
    },
    async *watchSweep(id, { signal } = {}) {
      const stopped = connection.signalWith(signal);
      for (;;) {
        const sweep = await calls.sweep(id);
        yield sweep;
        if (sweep.ended) return;
        await pause(WATCH_EVERY_MS, stopped);
      }
    },
    async waitForSweep(id, options) {
      for await (const sweep of calls.watchSweep(id, options)) if (sweep.ended) return sweep;
      throw new Error(`the status stream closed before sweep ${id} ended`);
    },
    async sweeps({ limit = Infinity } = {}) {
      const sweeps: Sweep[] = [];
      let [cursor, more] = [0, 0];
      do {
        const request = { limit: Math.min(limit - sweeps.length, PAGE_SWEEPS_MAX), cursor };
        const page = await connection.unary("listSweeps", request);
        sweeps.push(...page.sweeps);
        ({ cursor, more } = page);
      } while (cursor !== 0 && sweeps.length < limit);
      return { sweeps, more };
    },
    stopSweep: (sweepId, { requestId = randomUUID() } = {}) =>
      connection.unary("stopSweep", { sweepId, requestId }),
    resubmitSweep: (sweepId, { requestId = randomUUID() } = {}) =>
      connection.unary("resubmitSweep", { sweepId, requestId }),
  };
  return calls;
}

const PAGE_SWEEPS_MAX = 200;
const WATCH_EVERY_MS = 1_000;
const RANKED_MAX = 1_000;
