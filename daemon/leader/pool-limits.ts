import type { Logger } from "../../runtime/logger.ts";
import { every } from "../../runtime/periodic.ts";
import type { EndOverdue } from "../../model/command.ts";
import { isSidecar } from "../../model/job/components.ts";
import { canBeIdle, findIdleWarning, type IdleWarning, type NoteIdle } from "../../model/job/idle-limit.ts";
import { activeAttempt, type JobRecord } from "../../model/job/job.ts";
import { poolRules } from "../../model/pool/pool-rules.ts";
import { isPrepared, listLiveRecords } from "../../state/components.ts";
import { preparationLimitMs } from "../../state/overdue.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Store } from "../state-store/store.ts";
import type { Sessions } from "./sessions.ts";

const CHECK_INTERVAL_MS = 2_000;

interface PoolLimitsOptions {
  readonly store: Store;
  readonly sessions: Pick<Sessions, "gpuMeterOf" | "activityOf">;
  readonly now: () => number;
  readonly log: Logger;
}

/** Enforces `limits.idle`, and `limits.time` for preparations, while this daemon leads. Returns the stop function. */
export function startPoolLimits({ store, sessions, now, log }: PoolLimitsOptions): () => void {
  const watches = [new PreparationWatch(), new IdleWatch(sessions)];
  const check = async (): Promise<void> => {
    if (!store.leadership().leads) return;
    for (const watch of watches)
      for (const command of watch.check(store.view(), now(), performance.now())) await store.propose(command);
  };
  return every(CHECK_INTERVAL_MS, check, {
    onError: (error) => log(`cannot enforce a pool's limits: ${String(error)}`, "warn"),
  });
}

/** Counts only the time that this leader has seen while all nodes of the attempt answered, so an outage fails no job. */
export class PreparationWatch {
  /** By the monotonic clock, for each attempt. */
  #seenSince: ReadonlyMap<string, number> = new Map();

  check(view: StateView, at: number, monotonicMs: number): readonly EndOverdue[] {
    const seenSince = new Map<string, number>();
    const commands: EndOverdue[] = [];
    for (const job of view.activeJobs()) {
      // The wait of a prepared component for the others has their limits.
      if (job.state.kind !== "starting" || (job.spec.component && isPrepared(job))) continue;
      const { number, parts } = job.state.attempt;
      const states = parts.map(({ node }) => view.nodes.get(node)?.state);
      if (!states.every((state) => state?.kind === "ready" && state.silence === null)) continue;
      const key = `${job.id} ${number}`;
      const since = this.#seenSince.get(key) ?? monotonicMs;
      seenSince.set(key, since);
      if (monotonicMs - since >= preparationLimitMs(view, job))
        commands.push({ kind: "endOverdue", at, job: job.id, attempt: number, withNotice: true });
    }
    this.#seenSince = seenSince;
    return commands;
  }
}

/**
 * Counts only idle time that this leader has seen without a break, on its monotonic clock. So a pause, a start, a GPU
 * without readings and a new leader all begin the count anew, and a jump of the wall clock ends no job. A job with components is idle
 * only if all are, and has the shortest limit of the pools whose GPUs it holds.
 */
export class IdleWatch {
  readonly #sessions: PoolLimitsOptions["sessions"];
  /** Since when all GPUs of each attempt have had readings and no sign of slow work, by the monotonic clock. */
  #measuredSince: ReadonlyMap<string, number> = new Map();

  constructor(sessions: PoolLimitsOptions["sessions"]) {
    this.#sessions = sessions;
  }

  check(view: StateView, at: number, monotonicMs: number): readonly NoteIdle[] {
    const measuredSince = new Map<string, number>();
    const commands: NoteIdle[] = [];
    for (const job of view.activeJobs()) {
      if (!canBeIdle(job.state) || isSidecar(job)) continue;
      const { kind, attempt } = job.state;
      const records = listLiveRecords(view, job);
      const { pool, limitMs } = findIdleLimit(view, job, records);
      const reportedMs = limitMs === Infinity ? null : this.#reportedIdleMs(records);
      const resumedAt = records.map((one) => activeAttempt(one)?.absences?.resumedAt).join();
      const key = `${job.id} ${attempt.number} ${kind} ${resumedAt} ${limitMs}`;
      const workedAt =
        reportedMs === null
          ? -Infinity
          : monotonicMs - Math.min(...records.map((one) => this.#sinceSlowWorkMs(one, at)));
      const from = Math.max(this.#measuredSince.get(key) ?? monotonicMs, workedAt);
      if (reportedMs !== null) measuredSince.set(key, from);
      const preparationMs = kind === "starting" ? this.#preparationIdleMs(records) : Infinity;
      const idleMs = Math.round(Math.min(reportedMs ?? 0, preparationMs, monotonicMs - from));
      const warning = nextWarning(findIdleWarning(job), idleMs, limitMs, at);
      if (warning === undefined) continue;
      const named = warning && { ...warning, ...(pool !== job.spec.pool && { pool }) };
      commands.push({ kind: "noteIdle", at, job: job.id, attempt: attempt.number, warning: named });
    }
    this.#measuredSince = measuredSince;
    return commands;
  }

  /**
   * A GPU that is fully busy at low power reports idle time, but a training that is bound by its network looks the same
   * (github.com/hiyouga/LlamaFactory/issues/3520). Output or a checkpoint tells it from a hang. Infinite if no GPU is busy.
   */
  #sinceSlowWorkMs({ id, state }: JobRecord, at: number): number {
    if (state.kind !== "running") return Infinity;
    const { number, parts } = state.attempt;
    const withGpus = parts.filter(({ gpus }) => gpus.length > 0);
    const readings = withGpus.flatMap(({ node, gpus }) =>
      gpus.flatMap((uuid) => this.#sessions.gpuMeterOf(node)?.readingOf(uuid) ?? []),
    );
    if (!readings.some(({ utilizationPercent = 0 }) => utilizationPercent > 0)) return Infinity;
    const silences = withGpus.map(({ node }) => this.#sessions.activityOf(node, id, number)?.silentMs ?? 0);
    const unsavedMs = Math.max(0, at - (state.savedAt ?? -Infinity));
    return Math.min(unsavedMs, ...silences);
  }

  /** An installation needs no GPU. It is idle only while no node that the gang waits for works on it. A wait for servers has their `readyTimeout`. */
  #preparationIdleMs(records: readonly JobRecord[]): number {
    const times = records.flatMap((job) =>
      (activeAttempt(job)?.parts ?? [])
        .filter(({ progress }) => progress.kind === "assigned")
        .map(({ node }) => this.#sessions.activityOf(node, job.id, job.attempts)?.preparationIdleMs ?? 0),
    );
    return times.length === 0 ? 0 : Math.min(...times);
  }

  /** Null if the attempt is paused, has no GPU, or has one that cannot be measured. */
  #reportedIdleMs(records: readonly JobRecord[]): number | null {
    const attempts = records.flatMap((job) => activeAttempt(job) ?? []);
    const times = attempts
      .flatMap(({ parts }) => parts)
      .flatMap(({ node, gpus }) =>
        gpus.map((uuid) => this.#sessions.gpuMeterOf(node)?.readingOf(uuid)?.idleMs ?? Number.NaN),
      );
    const least = Math.min(...times);
    const isPaused = attempts.some(({ absences }) => absences?.pausedAt !== undefined);
    return !isPaused && Number.isFinite(least) ? least : null;
  }
}

function findIdleLimit(view: StateView, main: JobRecord, records: readonly JobRecord[]) {
  let shortest = { pool: main.spec.pool, limitMs: Infinity };
  for (const job of records) {
    const { pool } = job.spec;
    const limitMs = (poolRules(view.mesh, pool).limits.idleSeconds ?? Infinity) * 1_000;
    if (limitMs < shortest.limitMs && activeAttempt(job)?.parts.some(({ gpus }) => gpus.length > 0))
      shortest = { pool, limitMs };
  }
  return shortest;
}

/** Undefined if there is nothing to commit. */
function nextWarning(
  present: IdleWarning | undefined,
  idleMs: number,
  limitMs: number,
  at: number,
): NoteIdle["warning"] | undefined {
  if (idleMs < limitMs / 2) return present && null;
  if (present === undefined) return { since: at - idleMs, endsAt: at + limitMs / 2 };
  return idleMs >= limitMs && at >= present.endsAt ? present : undefined;
}
