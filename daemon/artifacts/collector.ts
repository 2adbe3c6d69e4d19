import type { SettledJobsReply__Output } from "../../proto/gen/gpumesh/v1/SettledJobsReply.ts";
import type { UsedContentsReply__Output } from "../../proto/gen/gpumesh/v1/UsedContentsReply.ts";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import { every } from "../../runtime/periodic.ts";
import { LeaderClient, type MeshAccess } from "../mesh/leader-client.ts";

const COLLECT_EVERY_MS = 600_000;
const CALL_MS_MAX = 15_000;
const ASKED_AT_ONCE = 10_000;
/** How long a node keeps an upload that no job needs, for the next job. */
export const CACHE_MS = 7 * 24 * 3_600_000;

/** Artifacts on this node, by their digests. */
export interface Cache {
  /** Unneeded ones stay for so long after their last use. */
  readonly unusedMsMax: number;
  /** Its files only spare a job the unpacking, and count as no copy. */
  readonly isDerived?: true;
  /** The last use of each (Unix ms), without those in use now. */
  lastUses(): Promise<ReadonlyMap<string, number>>;
  remove(ids: readonly string[]): Promise<void>;
}

/** Deletes the artifacts on this node that the mesh does not need here. Without the leader's word it deletes none. */
export class Collector {
  readonly #mesh: MeshAccess;
  readonly #leader: LeaderClient;

  constructor(mesh: MeshAccess) {
    this.#mesh = mesh;
    this.#leader = new LeaderClient(mesh.peers, mesh.leaderName);
  }

  /** Runs the passes from time to time. One that fails does not hold up the others. */
  static repeatUntil(signal: AbortSignal, passes: readonly (() => Promise<void>)[], log: Logger): void {
    const onError = (error: unknown): void => log(`cannot delete old files: ${errorMessage(error)}`, "warn");
    const collect = async (): Promise<void> => {
      for (const pass of passes) await pass().catch(onError);
    };
    every(COLLECT_EVERY_MS, collect, { signal, onError });
  }

  async collect(cache: Cache, now = Date.now()): Promise<void> {
    const old = [...(await cache.lastUses())].filter(([, at]) => at < now - cache.unusedMsMax);
    if (old.length === 0) return;
    const { unneeded, keepBeforeMs } = await this.findUnneeded(
      old.map(([id]) => id),
      cache.isDerived,
    );
    const uses = await cache.lastUses();
    await cache.remove(
      old.flatMap(([id, at]) => (unneeded.has(id) && at >= keepBeforeMs && uses.get(id) === at ? id : [])),
    );
  }

  async findUnneeded(
    ids: readonly string[],
    isDerived = false,
  ): Promise<{ readonly unneeded: ReadonlySet<string>; readonly keepBeforeMs: number }> {
    const unneeded = new Set(ids);
    let keepBeforeMs = 0;
    for (let at = 0; at < ids.length; at += ASKED_AT_ONCE) {
      const request = { ids: ids.slice(at, at + ASKED_AT_ONCE), keeper: isDerived ? "" : this.#mesh.self };
      const used = await this.#leader.call<UsedContentsReply__Output>(CALL_MS_MAX, ({ api }, options, done) =>
        api.usedContents(request, options, done),
      );
      for (const id of used.ids) unneeded.delete(id);
      keepBeforeMs = used.keepBeforeMs ?? 0;
    }
    return { unneeded, keepBeforeMs };
  }

  /** Which of these jobs have ended, and which were removed. */
  async findSettled(
    jobs: ReadonlySet<number>,
  ): Promise<Readonly<Record<"ended" | "removed", ReadonlySet<number>>>> {
    const settled = { ended: new Set<number>(), removed: new Set<number>() };
    for (const waiting = [...jobs]; waiting.length > 0;) {
      const jobIds = waiting.splice(0, ASKED_AT_ONCE);
      const reply = await this.#leader.call<SettledJobsReply__Output>(CALL_MS_MAX, ({ api }, options, done) =>
        api.settledJobs({ jobIds }, options, done),
      );
      for (const how of ["ended", "removed"] as const) for (const job of reply[how]) settled[how].add(job);
    }
    return settled;
  }
}
