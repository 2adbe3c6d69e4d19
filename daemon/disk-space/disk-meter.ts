import { statfs } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { COMPILE_CACHE_NAME } from "../../launch/environment.ts";
import { LOGS_FOLDER_NAME, PRIVATE_FOLDER_NAME, SCRATCH_FOLDER_NAMES } from "../../launch/layout.ts";
import type { DiskContents } from "../../proto/gen/gpumesh/v1/DiskContents.ts";
import { listNames } from "../../runtime/list-names.ts";
import { jobOfKey } from "../agent/ledger.ts";
import { LAYERS_FOLDER_NAME } from "../agent/part/code-setup/setup-layer.ts";
import { diskUseOf } from "./disk-use.ts";

/** An answer waits so long for a measurement, and then has the one before. */
const WAIT_MS = 2_500;
/** Measuring takes at most a tenth of the time, however often it is asked for. */
const REST_PER_WORK = 9;
/** Smaller ones are summed by kind, so that the answer stays small. */
const ITEMS_MAX = 2_000;

interface Item {
  readonly kind: string;
  readonly bytes: number;
  readonly jobId?: number;
  readonly uid?: number;
  readonly content?: string;
}

interface Measurement {
  readonly items: Item[];
  readonly storeBytes: number;
}

/** Measures what fills this node's scratch folder. */
export class DiskMeter {
  readonly #scratch: string;
  #newest: (Measurement & { readonly atMs: number }) | null = null;
  #running: Promise<void> | null = null;
  #backoffUntilMs = 0;

  constructor(scratch: string) {
    this.#scratch = scratch;
  }

  async read(): Promise<DiskContents> {
    if (performance.now() >= this.#backoffUntilMs)
      this.#running ??= this.#renew().finally(() => (this.#running = null));
    if (this.#running !== null) await Promise.race([this.#running, sleep(WAIT_MS, null, { ref: false })]);
    const { bavail, bsize } = await statfs(this.#scratch);
    const freeBytes = bavail * bsize;
    if (this.#newest === null) return { freeBytes };
    const { atMs, ...measurement } = this.#newest;
    return { ...measurement, freeBytes, ageMs: Math.round(performance.now() - atMs) };
  }

  async #renew(): Promise<void> {
    const atMs = performance.now();
    this.#newest = { ...(await measureScratch(this.#scratch)), atMs };
    const tookMs = performance.now() - atMs;
    // Only a walk that an answer cannot wait for is a burden.
    if (tookMs > WAIT_MS) this.#backoffUntilMs = performance.now() + REST_PER_WORK * tookMs;
  }
}

async function measureScratch(scratch: string): Promise<Measurement> {
  const copies = join(scratch, "contents", "results");
  const origins = await listNames(join(scratch, "log-copies"));
  const dataSets = join(scratch, "data-sets");
  const ofContent = (name: string) =>
    name === PRIVATE_FOLDER_NAME ? null : { content: name.split(".", 1)[0] ?? name };
  const items = [
    // A running attempt's folder may be a link.
    ...(await measureEach(join(scratch, "jobs"), "results", ofAttempt, {
      logs: [LOGS_FOLDER_NAME],
      scratch: SCRATCH_FOLDER_NAMES,
    })),
    ...(await measureEach(join(scratch, "setups"), "setups", (name) => ({ uid: Number(name) }), {
      caches: [COMPILE_CACHE_NAME],
    })),
    ...(await measureEach(join(scratch, LAYERS_FOLDER_NAME), "setups", ofAttempt)),
    ...(await measureEach(dataSets, "data sets", ofContent)),
    ...(await measureEach(join(dataSets, PRIVATE_FOLDER_NAME), "data sets", ofContent)),
  ];
  const ofCopies = await measureEach(copies, "results", ofAttempt);
  const ofLogs: Item[][] = [];
  for (const origin of origins)
    ofLogs.push(await measureEach(join(scratch, "log-copies", origin), "logs", ofAttempt));
  const storeBytes = sum(
    await diskUseOf([join(scratch, "block-store"), join(scratch, "contents", "chunks")]),
  );
  const all = [...items, ...ofCopies, ...ofLogs.flat()];
  const [totalBytes = 0] = await diskUseOf([`${scratch}/`]);
  const other = { kind: "other", bytes: totalBytes - storeBytes - sum(all.map(({ bytes }) => bytes)) };
  return { items: keepLargest([...all, other]), storeBytes };
}

type Owner = Omit<Item, "kind" | "bytes">;

function ofAttempt(name: string): Owner {
  const jobId = jobOfKey(name);
  return jobId === null ? {} : { jobId };
}

/**
 * One item for each folder in `parent`, and one for each kind of its subfolders.
 *
 * @param ownerOf null leaves the folder out
 */
async function measureEach(
  parent: string,
  kind: string,
  ownerOf: (name: string) => Owner | null,
  subfolders: Readonly<Record<string, readonly string[]>> = {},
): Promise<Item[]> {
  const names = (await listNames(parent)).filter((name) => ownerOf(name) !== null);
  const rests = [...(await diskUseOf(names.map((name) => join(parent, name, "/"))))];
  const items: Item[] = [];
  for (const [inner, folders] of Object.entries(subfolders))
    for (const folder of folders) {
      const uses = await diskUseOf(names.map((name) => join(parent, name, folder)));
      for (const [at, name] of names.entries()) {
        const bytes = uses[at] ?? 0;
        rests[at] = (rests[at] ?? 0) - bytes;
        items.push({ kind: inner, bytes, ...ownerOf(name) });
      }
    }
  return [...items, ...names.map((name, at) => ({ kind, bytes: rests[at] ?? 0, ...ownerOf(name) }))];
}

function keepLargest(items: readonly Item[]): Item[] {
  const sorted = items.filter(({ bytes }) => bytes > 0).toSorted((a, b) => b.bytes - a.bytes);
  const small = Map.groupBy(sorted.splice(ITEMS_MAX), ({ kind }) => kind);
  return [
    ...sorted,
    ...[...small].map(([kind, all]) => ({ kind, bytes: sum(all.map(({ bytes }) => bytes)) })),
  ];
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((all, one) => all + one, 0);
}
