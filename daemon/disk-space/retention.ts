import { existsSync, rmSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { setImmediate as pause } from "node:timers/promises";
import type { HeldJobsRequest__Output } from "../../proto/gen/gpumesh/v1/HeldJobsRequest.ts";
import type { Leftovers } from "../../proto/gen/gpumesh/v1/Leftovers.ts";
import { listNames } from "../../runtime/list-names.ts";
import type { Logger } from "../../runtime/logger.ts";
import { CODE_FOLDER_NAME, LOGS_FOLDER_NAME, REMOTE_FOLDER_NAME } from "../../launch/layout.ts";
import { jobId, type JobId } from "../../model/ids.ts";
import type { Agent } from "../agent/agent.ts";
import { jobOfKey } from "../agent/ledger.ts";
import { TRACES } from "../agent/output/job-files.ts";
import { unpackedMark } from "../../model/job/upload-list.ts";
import { timesFolder } from "../agent/output/output-times.ts";
import { diskUseOf, removeEmptyFolders, removeFolders } from "./disk-use.ts";
import type { GateClient, Settled } from "./gate-client.ts";
import { selectForDeletion, type EndedAttempt, type RetentionPolicy } from "./retention-policy.ts";
import { readDisposable, writeDurablySync } from "../../runtime/node-files.ts";

const LARGEST_NAMED = 10;
const NAMES_AT_ONCE = 500;
/** The folders of an attempt with nothing but output texts. */
const OUTPUT_FOLDERS = [LOGS_FOLDER_NAME, REMOTE_FOLDER_NAME] as const;
/** Besides its texts, an attempt has its own folder and an entry in the ledger. */
const ATTEMPT_BYTES = 8_192;

export interface RetentionOptions {
  /** The daemon's data folder. */
  readonly folder: string;
  /** Holds `jobs`; by default the data folder. */
  readonly scratch?: string;
  readonly agent: Pick<Agent, "forget" | "endedAtMs">;
  readonly rules: RetentionPolicy;
  readonly self: string;
  readonly gate: Pick<GateClient, "settle" | "reportExpiry">;
  readonly log: Logger;
}

/** Deletes the folders of this node's own attempts, for the collector. */
export class Retention {
  readonly #options: RetentionOptions;
  readonly #jobsDir: string;
  readonly #sinceMs: number;

  constructor(options: RetentionOptions) {
    this.#options = options;
    this.#jobsDir = join(options.scratch ?? options.folder, "jobs");
    this.#sinceMs = firstUse(join(options.folder, "job-room"));
  }

  /** Returns the bytes that it has freed, or would free. */
  async clear({ jobIds, onlyCount, term }: HeldJobsRequest__Output): Promise<number> {
    const jobs = new Set(jobIds.map(jobId));
    return onlyCount ? this.bytesOf(jobs) : this.remove(jobs, term);
  }

  /** What the folders of these jobs take on the disk. */
  async bytesOf(jobs: ReadonlySet<JobId>): Promise<number> {
    return sum(await diskUseOf(await this.#foldersOf(jobs)));
  }

  /**
   * Removes all files of these jobs from this node, and returns how many bytes that frees. What still ends here stays
   * until the next look.
   */
  async remove(jobs: ReadonlySet<JobId>, term: number): Promise<number> {
    const open = await this.#options.agent.forget(jobs, term);
    const folders = await this.#foldersOf(new Set([...jobs].filter((job) => !open.has(job))));
    const bytes = sum(await diskUseOf(folders));
    await removeFolders([...folders, ...this.#timesOf(folders)]);
    return bytes;
  }

  async leftovers(): Promise<Leftovers> {
    const names = await this.#names();
    const ended = new Set((await this.#endedAmong(names)).map(({ name }) => name));
    // A running attempt's folder may be a link.
    const uses = await diskUseOf(names.map((name) => join(this.#jobsDir, name, "/")));
    const byJob = Array.from(
      Map.groupBy(uses, (_, at) => jobOfKey(names[at] ?? "")),
      ([job, all]) => [String(job), sum(all)] as const,
    );
    const folder = dirname(this.#jobsDir);
    const { bavail, bsize } = await statfs(folder);
    return {
      jobs: new Set([...ended].map(jobOfKey)).size,
      bytes: sum(uses.filter((_, at) => ended.has(names[at] ?? ""))),
      outputBytes: sum(await this.#outputsOf([...ended])),
      largest: Object.fromEntries(byJob.toSorted(([, a], [, b]) => b - a).slice(0, LARGEST_NAMED)),
      folder,
      freeBytes: bavail * bsize,
    };
  }

  /** Removes what was removed while this node was away, and then what the rules say. */
  async tidy(): Promise<void> {
    const names = await this.#names();
    const settled = await this.#options.gate.settle(names.flatMap((name) => jobOfKey(name) ?? []));
    if (settled.removed.length > 0) await this.remove(new Set(settled.removed.map(jobId)), settled.term);
    await this.#keepRules(
      names.filter((name) => settled.ages.has(jobOfKey(name) ?? 0)),
      settled,
    );
  }

  /** Whether this node has removed the output texts of the ended attempt, of which `path` was one. */
  isGone(attempt: string, path: string): boolean {
    const folders = OUTPUT_FOLDERS.map((name) => join(this.#jobsDir, attempt, name));
    const folder = folders.find((known) => path.startsWith(`${known}/`));
    return folder !== undefined && !existsSync(folder) && this.#options.agent.endedAtMs(attempt) !== null;
  }

  async #keepRules(names: readonly string[], { ages, term }: Settled): Promise<void> {
    const { rules, gate, self, log } = this.#options;
    const { bsize, blocks, bfree } = await statfs(dirname(this.#jobsDir));
    const diskBytes = bsize * blocks;
    const isNew = ({ endedAtMs }: { readonly endedAtMs: number }): boolean => endedAtMs >= this.#sinceMs;
    const ended = (await this.#endedAmong(names))
      .filter(isNew)
      .map(({ name }) => ({ name, ageMs: ages.get(jobOfKey(name) ?? 0) ?? 0 }));
    const untidy = ended.filter(({ name }) => existsSync(join(this.#jobsDir, name, TRACES[0])));
    await this.#prune(
      untidy.map(({ name }) => name),
      TRACES,
      term,
    );
    // Measuring takes long with many jobs, and is seldom needed.
    const isTight = bsize * (blocks - bfree) > rules.outputShare * diskBytes;
    if (!isTight && !ended.some(({ ageMs }) => ageMs > Math.min(rules.outputMs, rules.filesMs))) return;
    const sizes = await this.#outputsOf(ended.map(({ name }) => name));
    const attempts = ended.map((one, at): EndedAttempt => ({
      ...one,
      outputBytes: sizes[at] ? sizes[at] + ATTEMPT_BYTES : 0,
    }));
    const { folders, outputs } = selectForDeletion(attempts, rules, diskBytes);
    // A job's attempts go together, after the last one.
    const kept = new Set(names.filter((name) => !folders.includes(name)).map(jobOfKey));
    const jobs = new Set(folders.flatMap((name) => jobOfKey(name) ?? []).filter((job) => !kept.has(job)));
    if (jobs.size > 0) {
      await gate.reportExpiry(folders.flatMap((name) => (kept.has(jobOfKey(name)) ? [] : `${name}/${self}`)));
      const bytes = await this.remove(jobs, term);
      log(`removed the files of ${jobs.size} ended jobs (${mib(bytes)}), as set by --keep-job-files`);
    }
    if (outputs.length === 0) return;
    const gone = new Set(outputs);
    const bytes = sum(attempts.map(({ name, outputBytes }) => (gone.has(name) ? outputBytes : 0)));
    await this.#prune(outputs, OUTPUT_FOLDERS, term);
    await removeFolders(this.#timesOf(outputs));
    log(`removed old output of ${outputs.length} ended attempts (${mib(bytes)})`);
  }

  /** Removes this of ended attempts. Where nothing else is left, the attempt itself goes too. */
  async #prune(attempts: readonly string[], what: readonly string[], term: number): Promise<void> {
    if (attempts.length === 0) return;
    const folders = attempts.map((name) => join(this.#jobsDir, name));
    await removeFolders(folders.flatMap((folder) => what.map((name) => join(folder, name))));
    await removeEmptyFolders(folders);
    for (const folder of folders) {
      const code = join(folder, CODE_FOLDER_NAME);
      if (existsSync(folder) && !existsSync(code)) rmSync(unpackedMark(code), { force: true });
    }
    await removeEmptyFolders(folders.filter((folder) => existsSync(folder)));
    await removeFolders(this.#timesOf(folders.filter((folder) => !existsSync(folder))));
    const left = new Set((await this.#names()).map(jobOfKey));
    const jobs = new Set(attempts.flatMap((name) => jobOfKey(name) ?? []).filter((job) => !left.has(job)));
    if (jobs.size > 0) await this.#options.agent.forget(jobs, term);
  }

  async #endedAmong(names: readonly string[]): Promise<readonly { name: string; endedAtMs: number }[]> {
    const ended: { name: string; endedAtMs: number }[] = [];
    for (const [nth, name] of names.entries()) {
      // The daemon has to renew its lease meanwhile.
      if (nth % NAMES_AT_ONCE === 0) await pause();
      const endedAtMs = this.#options.agent.endedAtMs(name);
      if (endedAtMs !== null) ended.push({ name, endedAtMs });
    }
    return ended;
  }

  /** What the output texts of each of these attempts take. */
  async #outputsOf(names: readonly string[]): Promise<readonly number[]> {
    const folders = names.flatMap((name) => this.#outputFolders(name));
    const uses = await diskUseOf(folders);
    return names.map((_, at) =>
      sum(uses.slice(at * OUTPUT_FOLDERS.length, (at + 1) * OUTPUT_FOLDERS.length)),
    );
  }

  #outputFolders(name: string): readonly string[] {
    return OUTPUT_FOLDERS.map((folder) => join(this.#jobsDir, name, folder));
  }

  async #foldersOf(jobs: ReadonlySet<JobId>): Promise<readonly string[]> {
    const names = await this.#names();
    return names
      .filter((name) => {
        const job = jobOfKey(name);
        return job !== null && jobs.has(job);
      })
      .map((name) => join(this.#jobsDir, name));
  }

  /** Where the node has noted when these attempts wrote their output. */
  #timesOf(folders: readonly string[]): readonly string[] {
    return folders.map((folder) => join(timesFolder(this.#options.folder), basename(folder)));
  }

  /** The attempts with a folder here; none before the first job. */
  async #names(): Promise<readonly string[]> {
    const names = await listNames(this.#jobsDir);
    return names.filter((name) => jobOfKey(name) !== null);
  }
}

/** When this node first had these rules (Unix ms). Without a whole record that is now, which deletes the least. */
function firstUse(path: string): number {
  const recorded = readDisposable(path, (text) => (/^\d+\n$/.test(text) ? Number(text) : undefined));
  if (recorded !== undefined) return recorded;
  const nowMs = Date.now();
  writeDurablySync(path, `${nowMs}\n`);
  return nowMs;
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((all, one) => all + one, 0);
}

function mib(bytes: number): string {
  return `${Math.round(bytes / 2 ** 20)} MiB`;
}
