import { randomUUID } from "node:crypto";
import type { MarkRequest } from "../../proto/gen/gpumesh/v1/MarkRequest.ts";
import { errorMessage } from "../../runtime/errors.ts";
import type { Command } from "../../model/command.ts";
import type { JobId, NodeId } from "../../model/ids.ts";
import { AT_MARK_MS, lastDeclaredAt } from "../../model/job/declared-saves.ts";
import { activeAttempt, type JobRecord } from "../../model/job/job.ts";
import { callPeer } from "../mesh/call-peer.ts";
import type { Peers } from "../mesh/peers.ts";
import type { Store } from "../state-store/store.ts";
import { whyNotAtMark } from "./at-mark.ts";

const THAW_MS_MAX = 2_000;
/** After a vain check that took longer, the job runs for `BACKOFF_FACTOR` times as long before it is frozen again. */
const SLOW_CHECK_MS = 3_000;
const BACKOFF_FACTOR = 10;
const WHY_LENGTH_MAX = 300;

interface MarkStopsOptions {
  readonly store: Store;
  readonly peers: Pick<Peers, "connection">;
  readonly now: () => number;
}

/** Stops jobs that have no snapshot to go back to: right at a mark, or not at all. */
export class MarkStops {
  readonly #options: MarkStopsOptions;
  /** Why the last stop of each job in back-off was called off. */
  readonly #backoffs = new Map<JobId, string>();
  #lastStop: Promise<unknown> = Promise.resolve();

  constructor(options: MarkStopsOptions) {
    this.#options = options;
  }

  /**
   * Freezes the jobs, and proposes the command that stops them if all are still at their marks. Otherwise they run on, and
   * their records say why. If the proposal throws they stay frozen, because it may yet be committed.
   */
  propose(command: Command, jobs: readonly JobRecord[]): Promise<void> {
    // One at a time: a stop that is called off would thaw a job that another has just found at its mark.
    const stop = this.#lastStop.then(() => this.#stop(command, jobs));
    this.#lastStop = Promise.allSettled([stop]);
    return stop;
  }

  async #stop(command: Command, jobs: readonly JobRecord[]): Promise<void> {
    const { store, now } = this.#options;
    if (jobs.some(({ id }) => store.view().job(id)?.state.kind !== "running")) return;
    const stopId = randomUUID();
    let whys = await Promise.all(jobs.map((job) => this.#findObstacle(job, stopId)));
    if (whys.every((why) => why === null)) {
      const result = await store.propose({ ...command, at: now() });
      if (result.kind !== "refused") return;
      whys = jobs.map(() => result.reason);
    }
    await Promise.all(jobs.map((job, index) => this.#callOff(job, stopId, whys[index] ?? null)));
  }

  /** Null if the job is frozen at its mark. */
  async #findObstacle(job: JobRecord, stopId: string): Promise<string | null> {
    const known = this.#backoffs.get(job.id);
    if (known !== undefined) return known;
    const beganMs = performance.now();
    const why = await this.#freezeAndCheck(job, stopId).catch(errorMessage);
    const tookMs = performance.now() - beganMs;
    if (why !== null && tookMs > SLOW_CHECK_MS) {
      this.#backoffs.set(job.id, why);
      setTimeout(() => this.#backoffs.delete(job.id), tookMs * BACKOFF_FACTOR).unref();
    }
    return why;
  }

  async #freezeAndCheck(job: JobRecord, stopId: string): Promise<string | null> {
    const { peers, now } = this.#options;
    const markedAt = lastDeclaredAt(job);
    if (job.state.kind !== "running" || markedAt === undefined) return "it has not marked a save";
    const recorded = { ageMs: now() - markedAt, gapMs: markedAt - job.state.startedAt };
    const request = markRequest(job, stopId);
    const signal = AbortSignal.timeout(AT_MARK_MS);
    const frozen = listNodes(job).map(async (node) => {
      // One signal for each call, because Node warns of more than ten listeners.
      const seen = await callPeer(peers, node, AbortSignal.any([signal]), "peer.freezeAtMark", request);
      return { node, ...seen };
    });
    return whyNotAtMark({
      nodes: await Promise.all(frozen),
      directory: job.spec.checkpoint?.path,
      recorded,
      readStorageClock: (node) => callPeer(peers, node, signal, "peer.readStorageClock", request),
    });
  }

  /** @param why null if another job was the obstacle */
  async #callOff(job: JobRecord, stopId: string, why: string | null): Promise<void> {
    const { store, peers, now } = this.#options;
    const thawed = listNodes(job).map((node) =>
      callPeer(peers, node, AbortSignal.timeout(THAW_MS_MAX), "peer.thawAtMark", markRequest(job, stopId)),
    );
    // The shims of a node that does not answer thaw by themselves.
    await Promise.allSettled(thawed);
    const markedAt = lastDeclaredAt(job);
    if (why === null || markedAt === undefined) return;
    const change = {
      kind: "passed",
      attempt: job.attempts,
      markedAt,
      why: why.slice(0, WHY_LENGTH_MAX),
    } as const;
    await store.propose({ kind: "noteCheckpoint", at: now(), job: job.id, change });
  }
}

function markRequest({ id, attempts }: JobRecord, stopId: string): MarkRequest {
  return { jobId: id, attempt: attempts, stopId };
}

function listNodes(job: JobRecord): readonly NodeId[] {
  return activeAttempt(job)?.parts.map(({ node }) => node) ?? [];
}
