import { existsSync } from "node:fs";
import type { FilePiece } from "../../../proto/gen/gpumesh/v1/FilePiece.ts";
import type { ListJobFilesRequest__Output } from "../../../proto/gen/gpumesh/v1/ListJobFilesRequest.ts";
import type { ReadJobFileRequest__Output } from "../../../proto/gen/gpumesh/v1/ReadJobFileRequest.ts";
import { jobId } from "../../../model/ids.ts";
import type { LogShipper } from "../../artifacts/logs/log-shipper.ts";
import type { Agent } from "../agent.ts";
import { attemptKey, entryKey, type AssignedEntry } from "../ledger.ts";
import { writtenFolders, type JobPlaces } from "./job-files.ts";
import { listJobFiles, readJobFile, type ListedFiles, type Writer } from "./serve-job-files.ts";
import { hasRebootMark } from "../../artifacts/results/reboot-mark.ts";
import { restoreLogs } from "./restore-logs.ts";

/** Begins the answer of a node that has deleted or lost them. */
export const NO_FILES = "this node has no files";

/** Gives another daemon the files that an attempt has written on this node. */
export class JobFilesService {
  readonly #agent: Agent;
  readonly #places: JobPlaces;
  readonly #shipper: LogShipper;

  constructor(agent: Agent, places: JobPlaces, shipper: LogShipper) {
    this.#agent = agent;
    this.#places = places;
    this.#shipper = shipper;
  }

  /** Null if this node no longer has the attempt's folder. */
  written(job: number, attempt: number): ReturnType<typeof writtenFolders> | null {
    const entry = this.#agent.entry(jobId(job), attempt);
    const written = entry && writtenFolders(this.#places, entry);
    return written && existsSync(written.dir) ? written : null;
  }

  /** Whether the attempt's folder may still change. */
  isOpen(job: number, attempt: number): boolean {
    return this.#agent.parts().some(({ name }) => name === attemptKey(jobId(job), attempt));
  }

  /** An attempt that was refused has had no folder. */
  #isWiped(entry: AssignedEntry): boolean {
    return entry.exits.length > 0 && this.written(entry.job, entry.attempt.number) === null;
  }

  async *list(request: ListJobFilesRequest__Output, signal: AbortSignal): AsyncGenerator<ListedFiles, void> {
    const writer = this.#writer(request);
    if (hasRebootMark(writtenFolders(this.#places, writer.entry).dir)) {
      const part = this.#agent.part(writer.entry.job, request.attempt);
      if (part !== undefined) await restoreLogs(this.#shipper, part, part.logs());
      yield { mayBeTruncated: true };
    }
    yield* listJobFiles(this.#places, writer, request, signal);
  }

  async *read(request: ReadJobFileRequest__Output, signal: AbortSignal): AsyncGenerator<FilePiece, void> {
    const writer = this.#writer(request);
    const endedAtMs = this.#agent.endedAtMs(entryKey(writer.entry));
    const neighbors = { parts: () => this.#agent.parts(), endedAtMs };
    yield* readJobFile(this.#places, writer, neighbors, request, signal);
  }

  #writer({ jobId: job, attempt }: { readonly jobId: number; readonly attempt: number }): Writer {
    const entry = this.#agent.entry(jobId(job), attempt);
    if (entry === undefined || (entry.kind === "stopped" && this.#isWiped(entry)))
      throw new Error(`${NO_FILES} of attempt ${attempt} of job ${job}`);
    const part = entry.kind === "stopped" ? undefined : this.#agent.part(entry.job, attempt);
    return part ?? { entry, checkpointLocation: null, pids: () => [], isInterrupted: false };
  }
}
