import { basename, dirname, join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { every } from "../../../runtime/periodic.ts";
import { SerialQueue } from "../../../runtime/serial-queue.ts";
import { LearningCurve } from "../../../model/metrics/learning-curve.ts";
import { OTHER_NAMES_MAX } from "../../../model/metrics/limits.ts";
import {
  type EarlyStopping,
  type Metric,
  type MetricPoint,
  type MetricReading,
} from "../../../model/metrics/metric.ts";
import { findFiles } from "../../artifacts/results/find-files.ts";
import { openOutput } from "../../artifacts/logs/output-file.ts";
import type { WrittenFolder } from "../../artifacts/results/made-results.ts";
import { readScalars, RECORD_BYTES_MAX } from "./event-file.ts";
import { metricReader, type MetricReader } from "./metric-reader.ts";

const LOOK_EVERY_MS = 500;
const SEARCH_PAUSE_MS_MIN = 2_000;
/** Searching for event files takes at most this share of the time, however many files a job has. */
const SEARCH_SHARE_MAX = 0.01;
const EVENT_FILES_MAX = 256;
/** Output is parsed in small pieces, and only its end if the trial floods it: neither the daemon nor a stop waits long. */
export const OUTPUT_LIMITS = { pieceBytes: 65_536, backlogBytes: 64 * 1024 ** 2 };
const EVENT_LIMITS = { pieceBytes: RECORD_BYTES_MAX, backlogBytes: Infinity };
const TAG_LENGTH_SHOWN_MAX = 100;

export interface MetricWatchOptions {
  readonly metric: Metric;
  readonly earlyStopping: EarlyStopping | undefined;
  /** As in `LearningCurve`. */
  readonly isResumed: boolean;
  /** The files of stdout and stderr. */
  readonly outputs: readonly string[];
  readonly eventFolders: readonly Omit<WrittenFolder, "name">[];
  /** Event files that last changed before this time (Unix ms) belong to other jobs. */
  readonly eventsSince: number;
  /** The job's user, and its uid unless that is the daemon's own. */
  readonly user: string | undefined;
  readonly owner: number | null;
  readonly saveCurve: (points: readonly MetricPoint[]) => Promise<void>;
  readonly onError: (error: unknown) => void;
}

interface Source {
  readonly curve: LearningCurve;
  readonly reader?: MetricReader;
}

interface Output extends Required<Source> {
  readonly path: string;
  readonly decoder: InstanceType<typeof TextDecoder>;
}

/**
 * Follows a trial's metric in its stdout, its stderr and its event files, reading each byte once. Only one of the three
 * counts, because scripts report the same value to several. A restarted daemon reads them again.
 */
export class MetricWatch {
  readonly #options: MetricWatchOptions;
  readonly #outputs: readonly Output[];
  readonly #events: Source;
  readonly #eventFiles = new Set<string>();
  readonly #otherTags = new Set<string>();
  readonly #offsets = new Map<string, number>();
  readonly #looks = new SerialQueue();
  #reading: MetricReading = { rungs: [] };
  #saved: MetricPoint | undefined;
  #nextSearchMs = 0;
  #hasBegun = false;
  #hasFailed = false;

  constructor(options: MetricWatchOptions) {
    this.#options = options;
    const { metric, earlyStopping, isResumed } = options;
    this.#events = { curve: new LearningCurve(earlyStopping) };
    this.#outputs = [...new Set(options.outputs)].map((path) => {
      const curve = new LearningCurve(earlyStopping, isResumed);
      return {
        path,
        curve,
        decoder: new TextDecoder(),
        reader: metricReader(metric, (point) => curve.add(point)),
      };
    });
  }

  /** Null before the first value. */
  get reading(): MetricReading | null {
    return this.#reading.last === undefined ? null : this.#reading;
  }

  /** Reads until the signal aborts. Only the first call has an effect. */
  begin(signal: AbortSignal): void {
    if (!this.#hasBegun) every(LOOK_EVERY_MS, () => this.look(), { signal, onError: this.#onError });
    this.#hasBegun = true;
  }

  /** Events count from the next look on. By then a script that prints its metric too has done so. */
  look(): Promise<void> {
    return this.#looks.run(async () => {
      await this.#readOutputs();
      await this.#publish();
      await this.#readEvents();
    });
  }

  /**
   * Reads the rest, once the trial's processes are gone. Never rejects.
   *
   * @param isWhole the trial ended by itself, so its last line is complete
   */
  finish(isWhole: boolean): Promise<MetricReading> {
    return this.#looks.run(async () => {
      await this.#readOutputs()
        .finally(() => {
          if (isWhole) for (const { reader } of this.#outputs) reader.end();
        })
        .catch(this.#onError);
      this.#nextSearchMs = 0;
      await this.#readEvents().catch(this.#onError);
      await this.#publish();
      const names = new Set([
        ...this.#otherTags,
        ...this.#outputs.flatMap(({ reader }) => [...reader.otherNames]),
      ]);
      return this.reading ?? { rungs: [], otherNames: [...names].slice(0, OTHER_NAMES_MAX) };
    });
  }

  async #publish(): Promise<void> {
    const sources: readonly Source[] = [...this.#outputs, this.#events];
    // A single value may be a setting, or a summary at the end.
    const source =
      sources.find(({ curve }) => curve.length > 1) ??
      sources.find(({ curve, reader }) => curve.length > 0 || reader?.pending);
    if (source === undefined) return;
    this.#reading = source.curve.reading(source.reader?.pending);
    const points = source.curve.points();
    if (points.at(-1) === this.#saved) return;
    this.#saved = points.at(-1);
    await this.#options.saveCurve(points).catch(this.#onError);
  }

  async #readOutputs(): Promise<void> {
    for (const { path, reader, decoder } of this.#outputs)
      await this.#follow(path, OUTPUT_LIMITS, (piece) => {
        reader.push(decoder.decode(piece, { stream: true }));
        return piece.length;
      });
  }

  async #readEvents(): Promise<void> {
    if (this.#outputs.some(({ curve }) => curve.length > 1)) return;
    if (performance.now() >= this.#nextSearchMs) await this.#findEventFiles();
    const { name } = this.#options.metric;
    // Their names begin with the time of their creation.
    for (const path of [...this.#eventFiles].toSorted((a, b) => basename(a).localeCompare(basename(b))))
      await this.#follow(path, EVENT_LIMITS, (piece) => {
        const { scalars, next } = readScalars(piece);
        for (const { tag, ...point } of scalars) {
          if (name === tag || name === `${basename(dirname(path))}/${tag}`) this.#events.curve.add(point);
          else if (this.#otherTags.size < OTHER_NAMES_MAX)
            this.#otherTags.add(tag.slice(0, TAG_LENGTH_SHOWN_MAX));
        }
        return next;
      });
  }

  async #findEventFiles(): Promise<void> {
    const { eventFolders, eventsSince, user } = this.#options;
    const beganMs = performance.now();
    for (const folder of eventFolders)
      for await (const found of findFiles(folder, user)) {
        const own = found.filter(
          ({ path, link, changedAtMs }) =>
            basename(path).includes("tfevents") && link === "" && changedAtMs >= eventsSince,
        );
        for (const { path } of own.slice(0, EVENT_FILES_MAX - this.#eventFiles.size))
          this.#eventFiles.add(join(folder.path, path));
      }
    this.#nextSearchMs =
      beganMs + Math.max(SEARCH_PAUSE_MS_MIN, (performance.now() - beganMs) / SEARCH_SHARE_MAX);
  }

  /** Passes the file's new bytes in pieces to `take`, which says how far to move on. */
  async #follow(
    path: string,
    { pieceBytes, backlogBytes }: typeof OUTPUT_LIMITS,
    take: (piece: Buffer) => number,
  ): Promise<void> {
    const file = await openOutput(path, this.#options.owner);
    if (file === null) return;
    try {
      const { size } = await file.facts();
      for (let offset = Math.max(this.#offsets.get(path) ?? 0, size - backlogBytes); offset < size;) {
        const taken = take(await file.read(offset, Math.min(size - offset, pieceBytes)));
        if (taken === 0) return;
        offset += taken;
        this.#offsets.set(path, offset);
        await nextTurn();
      }
    } finally {
      await file.close();
    }
  }

  /** Passes on only the first error, because each look would repeat it. */
  readonly #onError = (error: unknown): void => {
    if (!this.#hasFailed) this.#options.onError(error);
    this.#hasFailed = true;
  };
}
