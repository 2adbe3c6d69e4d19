import { setImmediate as nextTurn } from "node:timers/promises";
import type { ExpectedArtifact__Output } from "../../proto/gen/gpumesh/v1/ExpectedArtifact.ts";
import type { ReportHoldingsRequest } from "../../proto/gen/gpumesh/v1/ReportHoldingsRequest.ts";
import { backoffMs } from "../../runtime/backoff.ts";
import { errorMessage, hasErrorCode } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import { every } from "../../runtime/periodic.ts";
import { LeaderClient, type MeshAccess } from "../mesh/leader-client.ts";

const LOOK_EVERY_MS = 1_000;
export const AUDIT_EVERY_MS = 24 * 3_600_000;
export const VERIFY_EVERY_MS = 7 * AUDIT_EVERY_MS;
const RETRY = { firstMs: 1_000, maxMs: 60_000 };
/** An election explains so many. */
const FAILURES_UNLOGGED = 5;
const CALL_MS_MAX = 30_000;
const LABELS_PER_CALL = 1_000;

/** Whether this node has a whole copy. With `verify` it also reads all bytes, slowly, and drops those that are damaged. */
export type CopyCheck = (
  id: string,
  options: { readonly verify: boolean; readonly signal: AbortSignal },
) => Promise<boolean>;

export interface AuditOptions extends MeshAccess {
  /** By encoding. */
  readonly checks: Readonly<Record<string, CopyCheck>>;
  /** Comes last, because the mesh does not count on caches. */
  readonly verifyCaches: (signal: AbortSignal) => Promise<void>;
  readonly labels: () => Promise<readonly string[]>;
  /** Those that have left results here, such as `12.1`. */
  readonly attempts: () => Promise<string[]>;
  /** The session changes whenever this node returns to the mesh, and is null until a leader has accepted it. */
  readonly lease: { readonly session: number | null; readonly recoveryEpoch: number };
  readonly log: Logger;
}

/**
 * Compares this node's disk with the catalogue when the node returns, after a restore, and once a day. So the leader learns of a wiped disk, a
 * damaged block, and of all that is newer than a restored backup.
 */
export class Audit {
  readonly #options: AuditOptions;
  #verifiedAtMs = new Map<string, number>();

  constructor(options: AuditOptions) {
    this.#options = options;
  }

  repeatUntil(signal: AbortSignal): void {
    let [audited, dueAtMs, failures] = [null as string | null, Infinity, 0];
    let current = new AbortController();
    const look = (): void => {
      const { session, recoveryEpoch } = this.#options.lease;
      const stay = session === null ? null : `${recoveryEpoch}.${session}`;
      if (stay === audited && performance.now() < dueAtMs) return;
      [audited, dueAtMs] = [stay, performance.now() + AUDIT_EVERY_MS];
      current.abort();
      current = new AbortController();
      const over = AbortSignal.any([signal, current.signal]);
      this.#run(recoveryEpoch, over).then(
        () => (failures = 0),
        (error: unknown) => {
          if (over.aborted) return;
          dueAtMs = performance.now() + backoffMs(RETRY, (failures += 1));
          if (failures === FAILURES_UNLOGGED + 1)
            this.#options.log(`cannot audit this node's copies: ${errorMessage(error)}`, "warn");
        },
      );
    };
    every(LOOK_EVERY_MS, look, { signal, onError: () => undefined });
  }

  async #run(recoveryEpoch: number, signal: AbortSignal): Promise<void> {
    const labels = await this.#options.labels();
    for (let at = 0; at < labels.length; at += LABELS_PER_CALL)
      await this.#report({ labelsJson: labels.slice(at, at + LABELS_PER_CALL) });
    if (recoveryEpoch > 0) await this.#report({ labelsEpoch: recoveryEpoch });
    const held: ExpectedArtifact__Output[] = [];
    // The leader names a copy only after it was made. So one that is absent after that answer is missing.
    for (
      let page = await this.#listExpected("");
      page.length > 0;
      page = await this.#listExpected(page.at(-1)?.id ?? "")
    ) {
      const report = { missing: [] as string[], found: [] as string[] };
      for (const artifact of page) {
        const isThere = await this.#check(artifact, false, signal);
        if (isThere) held.push(artifact);
        if (isThere !== artifact.isCounted) report[isThere ? "found" : "missing"].push(artifact.id);
      }
      if (report.missing.length + report.found.length > 0) await this.#report(report);
    }
    this.#verifiedAtMs = new Map(held.map(({ id }) => [id, this.#verifiedAtMs.get(id) ?? -Infinity]));
    for (const artifact of held) {
      if (performance.now() - (this.#verifiedAtMs.get(artifact.id) ?? 0) < VERIFY_EVERY_MS) continue;
      if (await this.#check(artifact, true, signal)) this.#verifiedAtMs.set(artifact.id, performance.now());
      else await this.#report({ missing: [artifact.id] });
    }
    await this.#options.verifyCaches(signal);
  }

  async #check(
    { id, encoding, isCounted }: ExpectedArtifact__Output,
    verify: boolean,
    signal: AbortSignal,
  ): Promise<boolean> {
    signal.throwIfAborted();
    await nextTurn();
    try {
      return (await this.#options.checks[encoding]?.(id, { verify, signal })) ?? isCounted;
    } catch (error) {
      if (!hasErrorCode(error, "EIO")) throw error;
      this.#options.log(`cannot read this node's copy of ${id}: ${errorMessage(error)}`, "error");
      return false;
    }
  }

  async #listExpected(after: string): Promise<readonly ExpectedArtifact__Output[]> {
    const reply = await this.#leader.call(CALL_MS_MAX, "peer.listExpected", { after });
    if (reply.wantsAttempts && after === "")
      await this.#report({ attempts: { names: await this.#options.attempts() } });
    return reply.artifacts;
  }

  async #report(request: ReportHoldingsRequest): Promise<void> {
    const { missing = [] } = request;
    if (missing.length > 0)
      this.#options.log(
        `copies missing or damaged on this node: ${missing.length}, such as ${missing[0]}`,
        "warn",
      );
    await reportHoldings(this.#options, request);
  }

  get #leader(): LeaderClient {
    return new LeaderClient(this.#options.peers, this.#options.leaderName);
  }
}

export async function reportHoldings(
  { peers, leaderName }: MeshAccess,
  request: ReportHoldingsRequest,
): Promise<void> {
  await new LeaderClient(peers, leaderName).callIdempotent(CALL_MS_MAX, "peer.reportHoldings", request);
}
