import { existsSync, mkdirSync, renameSync, statSync } from "node:fs";
import { mkdir, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { setImmediate as pause } from "node:timers/promises";
import { z } from "zod";
import { upgradeAttempt } from "../../migration/upgrade-attempt.ts";
import { shellWord } from "../../model/text/shell-word.ts";
import { readDurable, writeDurablyInline } from "../../runtime/node-files.ts";
import type { Attempt, ReportedExit, Fence, JobSpec } from "../../model/job/job.ts";
import type { JobId } from "../../model/ids.ts";
import { jobId } from "../../model/ids.ts";
import { parseAttempt, parseJobSpec, parsePartReport } from "../../model/schemas.ts";
import { metricReading, type MetricReading } from "../../model/metrics/metric.ts";
import { SAVERS_ENDS, type SaversEnd } from "../../model/job/savers.ts";

/**
 * How many entries the ledger reads when it opens: the node must renew its lease meanwhile. The oldest finished
 * attempts beyond this number are put aside, and read only on request. Their output may still be on the disk.
 */
const ENTRIES_MAX = 1_000;
/** Folder for the entries that were put aside, inside the ledger's folder. */
const ASIDE = "aside";
const READ_AT_ONCE = 100;
const byNumbers = new Intl.Collator("en", { numeric: true }).compare;

/**
 * What this node was told to do with one attempt. Each state is on disk before the node acts on it: `assigned` before
 * it prepares anything, `started` before the first command, `stopped` before it reports that nothing is left. A stopped
 * attempt never starts again.
 */
export type LedgerEntry = AssignedEntry | Tombstone;

export interface AssignedEntry {
  readonly kind: "assigned" | "started" | "stopped";
  readonly job: JobId;
  readonly spec: JobSpec;
  readonly attempt: Attempt;
  readonly partIndex: number;
  /** How its commands ended; complete once the attempt has stopped. */
  readonly exits: readonly ReportedExit[];
  /** The boot in which it started; absent if unknown. */
  readonly bootId?: string;
  /** The end of a grace period that has begun with `onPreempt` (Unix ms). */
  readonly killAt?: number;
  readonly notice?: StopNotice;
  /** Set with `exits`, if it had started. */
  readonly savers?: SaversEnd;
  /** Its GPUs may belong to another attempt by now. */
  readonly isReleased?: true;
  /** As in the report that the attempt has stopped. */
  readonly noRankBegan?: true;
  readonly noResults?: true;
  readonly reading?: MetricReading;
  readonly copyMs?: number;
}

/** The beginning of the grace period of a job with a checkpoint directory. */
export interface StopNotice {
  /** Unix ms. */
  readonly at: number;
  /** When its savers got SIGTERM; absent while `onPreempt` runs, or if unknown. */
  readonly sigtermAt?: number;
  /** `onPreempt` still ran then. */
  readonly isEarly?: true;
  /** The names of the files that a job with `savesOnNotice` or `checkpointMark` had open for writing at either instant. */
  readonly open: readonly string[];
}

/** Written when the leader stops an attempt that this node had never heard of. */
export interface Tombstone {
  readonly kind: "tombstone";
  readonly job: JobId;
  readonly attemptNumber: number;
  readonly fence: Fence;
}

class LedgerError extends Error {
  override readonly name = "LedgerError";
}

/** `12.1` names attempt 1 of job 12, in file names and cgroups. */
export function attemptKey(job: JobId, attemptNumber: number): string {
  return `${job}.${attemptNumber}`;
}

/** The job of a name that begins with an attempt's key; null for any other name. */
export function jobOfKey(name: string): JobId | null {
  const [, job] = /^([1-9]\d*)\.[1-9]\d*(?:\.|$)/.exec(name) ?? [];
  return job === undefined ? null : jobId(Number(job));
}

export function entryKey(entry: LedgerEntry): string {
  return attemptKey(entry.job, entry.kind === "tombstone" ? entry.attemptNumber : entry.attempt.number);
}

/** The node's durable memory of attempts, one file each, and of the highest leader term obeyed. */
export class Ledger {
  readonly #dir: string;
  readonly #entriesMax: number;
  readonly #entries = new Map<string, LedgerEntry>();
  #highestTerm = 0;

  private constructor(dir: string, entriesMax: number) {
    this.#dir = dir;
    this.#entriesMax = entriesMax;
  }

  /** Reads the ledger in `dir`, and makes it if there is none. Throws DamagedFileError on a file that does not parse. */
  static async open(dir: string, entriesMax = ENTRIES_MAX): Promise<Ledger> {
    const ledger = new Ledger(dir, entriesMax);
    await mkdir(dir, { recursive: true, mode: 0o700 });
    const names = await readdir(dir);
    for (const name of names) if (name.endsWith(".tmp")) await rm(join(dir, name), { force: true });
    ledger.#highestTerm = readTerm(join(dir, "term"));
    // In the order of jobs and attempts, because the oldest are put aside first.
    const entries = names.filter((name) => name.endsWith(".json")).toSorted(byNumbers);
    for (const [nth, name] of entries.entries()) {
      // The pause lets the daemon renew the node's lease.
      if (nth % READ_AT_ONCE === 0) await pause();
      const isOld = nth < entries.length - entriesMax;
      const entry = readEntry(join(dir, name), (text) =>
        isOld && IS_OVER.test(text) ? "over" : parseEntry(text),
      );
      if (entry === "over") ledger.#putAside(name);
      else if (entry !== undefined) ledger.#remember(entry);
    }
    return ledger;
  }

  /** @throws DamagedFileError if the entry was put aside and does not parse */
  get(key: string): LedgerEntry | undefined {
    return this.#entries.get(key) ?? this.#entryAside(key);
  }

  /** All entries except those that were put aside. */
  entries(): readonly LedgerEntry[] {
    return [...this.#entries.values()];
  }

  /** The newest attempt of the job that this node has heard of; 0 for none. */
  newestAttempt(job: JobId): number {
    let newest = 0;
    for (const entry of this.#entries.values()) {
      if (entry.job !== job) continue;
      const number = entry.kind === "tombstone" ? entry.attemptNumber : entry.attempt.number;
      newest = Math.max(newest, number);
    }
    return newest;
  }

  /** Writes and syncs the entry, then remembers it. */
  async write(entry: LedgerEntry): Promise<void> {
    await writeDurablyInline(join(this.#dir, `${entryKey(entry)}.json`), JSON.stringify(entry));
    this.#remember(entry);
    this.#putOldestAside();
  }

  /** When the attempt was over on this node (Unix ms); null if it is not, or if nothing is known of it. */
  endedAtMs(key: string): number | null {
    const entry = this.#entries.get(key);
    if (entry !== undefined && !isOver(entry)) return null;
    const folder = entry === undefined ? join(this.#dir, ASIDE) : this.#dir;
    return statSync(join(folder, `${key}.json`), { throwIfNoEntry: false })?.mtimeMs ?? null;
  }

  /**
   * Drops what is known of these jobs, which the leader has removed. An earlier leader may still take one for a running
   * job. So this node first makes sure that it never obeys that leader again. Returns the jobs that are not over here.
   */
  async forget(jobs: ReadonlySet<JobId>, term: number): Promise<ReadonlySet<JobId>> {
    if (!(await this.acceptTerm(term)))
      throw new LedgerError(`no files were removed: the leader that asked (term ${term}) has been replaced`);
    const open = new Set<JobId>();
    for (const entry of this.#entries.values())
      if (jobs.has(entry.job) && !isOver(entry)) open.add(entry.job);
    for (const folder of [this.#dir, join(this.#dir, ASIDE)]) {
      for (const name of existsSync(folder) ? await readdir(folder) : []) {
        const job = jobOfKey(name);
        if (job === null || !jobs.has(job) || open.has(job)) continue;
        await rm(join(folder, name), { force: true });
        this.#entries.delete(name.slice(0, -".json".length));
      }
    }
    return open;
  }

  highestTerm(): number {
    return this.#highestTerm;
  }

  /** Remembers a leader's term. False if this node has obeyed a higher one: then it must refuse the leader's orders. */
  async acceptTerm(term: number): Promise<boolean> {
    if (term < this.#highestTerm) return false;
    if (term > this.#highestTerm) {
      await writeDurablyInline(join(this.#dir, "term"), `${term}\n`);
      this.#highestTerm = term;
    }
    return true;
  }

  /** Adds the entry as the newest one. */
  #remember(entry: LedgerEntry): void {
    const key = entryKey(entry);
    this.#entries.delete(key);
    this.#entries.set(key, entry);
  }

  #putOldestAside(): void {
    if (this.#entries.size <= this.#entriesMax) return;
    for (const [key, entry] of this.#entries) {
      if (this.#entries.size <= this.#entriesMax) return;
      if (!isOver(entry)) continue;
      this.#putAside(`${key}.json`);
      this.#entries.delete(key);
    }
  }

  #putAside(name: string): void {
    mkdirSync(join(this.#dir, ASIDE), { recursive: true, mode: 0o700 });
    renameSync(join(this.#dir, name), join(this.#dir, ASIDE, name));
  }

  #entryAside(key: string): LedgerEntry | undefined {
    return readEntry(join(this.#dir, ASIDE, `${key}.json`), parseEntry);
  }
}

function isOver({ kind }: LedgerEntry): boolean {
  return kind === "tombstone" || kind === "stopped";
}

/** How the entry of a finished attempt begins. To parse thousands of them would take seconds. */
const IS_OVER = /^\{"kind":"(?:stopped|tombstone)"/;

const fence = z.object({ epoch: z.int(), index: z.int() });
const envelope = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("tombstone"), job: z.int(), attemptNumber: z.int(), fence }),
  z.object({
    kind: z.enum(["assigned", "started", "stopped"]),
    job: z.int(),
    spec: z.unknown(),
    attempt: z.unknown(),
    partIndex: z.int().min(0),
    exits: z.unknown(),
    bootId: z.string().exactOptional(),
    killAt: z.number().exactOptional(),
    notice: z
      .object({
        at: z.number(),
        sigtermAt: z.number().exactOptional(),
        isEarly: z.literal(true).exactOptional(),
        open: z.array(z.string()),
      })
      .exactOptional(),
    savers: z.enum(SAVERS_ENDS).exactOptional(),
    isReleased: z.literal(true).exactOptional(),
    noRankBegan: z.literal(true).exactOptional(),
    noResults: z.literal(true).exactOptional(),
    reading: metricReading.exactOptional(),
    copyMs: z.int().exactOptional(),
  }),
]);

function readTerm(path: string): number {
  const recovery =
    "Without it this node could obey a leader that was replaced. " +
    `Once gpumesh status shows a leader, or if this is the only voter, run \`rm ${shellWord(path)}\` and start the daemon again`;
  return readDurable(path, parseTerm, recovery) ?? 0;
}

function parseTerm(text: string): number {
  if (!/^\d+\n$/.test(text)) throw new Error("it is not a line with a number");
  return Number(text);
}

function readEntry<Entry>(path: string, parse: (text: string) => Entry): Entry | undefined {
  const recovery = `Run \`rm ${shellWord(path)}\` and start the daemon again, which stops that attempt if it still runs`;
  return readDurable(path, parse, recovery);
}

function parseEntry(text: string): LedgerEntry {
  const parsed = envelope.safeParse(JSON.parse(text));
  if (!parsed.success) throw new Error(parsed.error.issues[0]?.message ?? "unexpected format");
  const entry = parsed.data;
  if (entry.kind === "tombstone") return { ...entry, job: jobId(entry.job) };
  const spec = parseJobSpec(JSON.stringify(entry.spec));
  const attempt = parseAttempt(JSON.stringify(entry.attempt));
  const report = parsePartReport(JSON.stringify({ kind: "stopped", exits: entry.exits }));
  if (spec.kind === "malformed") throw new Error(spec.reason);
  if (attempt.kind === "malformed") throw new Error(attempt.reason);
  if (report.kind === "malformed" || report.value.kind !== "stopped")
    throw new Error("unexpected format of the exit records");
  return {
    kind: entry.kind,
    job: jobId(entry.job),
    spec: spec.value,
    attempt: upgradeAttempt(attempt.value),
    partIndex: entry.partIndex,
    exits: report.value.exits,
    ...(entry.bootId !== undefined && { bootId: entry.bootId }),
    ...(entry.killAt !== undefined && { killAt: entry.killAt }),
    ...(entry.notice && { notice: entry.notice }),
    ...(entry.savers && { savers: entry.savers }),
    ...(entry.isReleased && { isReleased: true }),
    ...(entry.noRankBegan && { noRankBegan: true }),
    ...(entry.noResults && { noResults: true }),
    ...(entry.copyMs !== undefined && { copyMs: entry.copyMs }),
    ...(entry.reading && { reading: entry.reading }),
  };
}
