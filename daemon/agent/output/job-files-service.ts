import { existsSync } from "node:fs";
import type { FilePiece } from "../../../proto/gen/gpumesh/v1/FilePiece.ts";
import type { ListJobFilesRequest__Output } from "../../../proto/gen/gpumesh/v1/ListJobFilesRequest.ts";
import type { ReadJobFileRequest__Output } from "../../../proto/gen/gpumesh/v1/ReadJobFileRequest.ts";
import { jobId } from "../../../model/ids.ts";
import type { LogShipper } from "../../artifacts/logs/log-shipper.ts";
import type { PartRunner } from "../part/part-runner.ts";
import type { Agent } from "../agent.ts";
import { attemptKey, type AssignedEntry } from "../ledger.ts";
import { writtenFolders, type JobPlaces } from "./job-files.ts";
import { listJobFiles, readJobFile, type ListedFiles } from "./serve-job-files.ts";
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
    const part = this.#agent.part(jobId(job), attempt);
    const written = part && writtenFolders(this.#places, part.entry);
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
    const part = this.#part(request);
    if (hasRebootMark(part.handle.dir)) {
      await restoreLogs(this.#shipper, part, part.logs());
      yield { mayBeTruncated: true };
    }
    yield* listJobFiles(this.#places, part, request, signal);
  }

  async *read(request: ReadJobFileRequest__Output, signal: AbortSignal): AsyncGenerator<FilePiece, void> {
    const part = this.#part(request);
    const neighbors = { parts: () => this.#agent.parts(), endedAtMs: this.#agent.endedAtMs(part.name) };
    yield* readJobFile(this.#places, part, neighbors, request, signal);
  }

  #part({ jobId: job, attempt }: { readonly jobId: number; readonly attempt: number }): PartRunner {
    const part = this.#agent.part(jobId(job), attempt);
    if (part === undefined || (part.entry.kind === "stopped" && this.#isWiped(part.entry)))
      throw new Error(`${NO_FILES} of attempt ${attempt} of job ${job}`);
    return part;
  }
}
