import { existsSync } from "node:fs";
import { status } from "@grpc/grpc-js";
import type { FilePiece } from "../../../proto/gen/gpumesh/v1/FilePiece.ts";
import type { JobFiles } from "../../../proto/gen/gpumesh/v1/JobFiles.ts";
import type { ReadJobFileRequest__Output } from "../../../proto/gen/gpumesh/v1/ReadJobFileRequest.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import { jobId, nodeId } from "../../../model/ids.ts";
import { parseResultsKey, resultsKey } from "../../../model/job/results.ts";
import { shellWord } from "../../../model/text/shell-word.ts";
import { BLOCK_BYTES, shownPath, storedPath } from "../../../transfer/manifest.ts";
import { formatVersion } from "../../../transfer/file-version.ts";
import { requireVersion } from "../../artifacts/results/read-version.ts";
import type { JobFilesService } from "../../agent/output/job-files-service.ts";
import { locateFiles } from "../../api/jobs/locate-files.ts";
import type { Repair } from "../../artifacts/results/check-results.ts";
import type { Coverage } from "../../artifacts/results/coverage.ts";
import type { FoundFile } from "../../artifacts/results/find-files.ts";
import type { PartOfJob } from "../../artifacts/results/kept-results.ts";
import { describeUpload, isLog, type Results } from "../../artifacts/results/made-results.ts";
import { findUploads, isUploadAt } from "../../artifacts/results/uploaded-files.ts";
import { CallError } from "../../mesh/call-error.ts";
import { resultSources } from "../../mesh/members/preferred.ts";
import type { NodeStorage } from "./open-storage.ts";

const PIECE_BYTES = 262_144;
const DIGESTS_A_PIECE = 4_096;
const REPAIR_MS_MAX = 60_000;

type Stores = Pick<NodeStorage, "mesh" | "results" | "manifests" | "transfers">;

const idOf = (part: PartOfJob): string => resultsKey(part.jobId, part.attempt, part.node);

/** Holds the results on this node to their manifests, whether it has written them or has a copy. */
export class HeldResults {
  readonly #stores: Stores;
  readonly #own: JobFilesService;

  constructor(stores: Stores, own: JobFilesService) {
    this.#stores = stores;
    this.#own = own;
  }

  /** Null if they are not here. */
  async find(part: PartOfJob): Promise<Results | null> {
    const { mesh, results, manifests } = this.#stores;
    const own = part.node === mesh.self ? this.#own.written(part.jobId, part.attempt) : null;
    const written = own ?? (await results.written(part));
    return written && { ...written, manifest: manifests.path(idOf(part)) };
  }

  /** As `compareResults`, of the files that the caller may get. */
  async compare(part: PartOfJob & Pick<Results, "writtenOnly">, found: FoundFile[]): Promise<JobFiles> {
    const isWithheld = findUploads((part.writtenOnly ? (await this.find(part))?.folders : null) ?? []);
    const files = found.filter((file) => !isWithheld(storedPath(file.path), file));
    const manifest = this.#stores.manifests.path(idOf(part));
    return existsSync(manifest) ? this.#worker.call("compareResults", { manifest, files }) : { files };
  }

  /** Files that have vanished here are listed too, so that a reader asks another holder for them, or fails. */
  async *listMissing(part: PartOfJob): AsyncGenerator<JobFiles, void> {
    const results = await this.find(part);
    if (results === null || !existsSync(results.manifest)) return;
    for (const files of await this.#worker.call("listMissingResults", results))
      yield await this.compare(part, files);
  }

  /** Whether this node has written results that it cannot hand on. */
  async hasUnreadable(part: PartOfJob): Promise<boolean> {
    const results = await this.find(part);
    return results !== null && !results.isCopy && this.#worker.call("hasUnreadableResults", results);
  }

  async forgetSuperseded(id: string, coverage: Coverage): Promise<void> {
    const results = await this.find(parseResultsKey(id));
    if (results !== null) await this.#worker.call("forgetSuperseded", { ...results, coverage });
  }

  /**
   * Ends with DATA_LOSS before a damaged block, and has that block repaired.
   *
   * @param unchecked reads a file that has no digests
   */
  async *read(
    request: ReadJobFileRequest__Output,
    unchecked: () => AsyncIterable<FilePiece, void>,
  ): AsyncGenerator<FilePiece, void> {
    if (request.writtenOnly && isUploadAt((await this.find(request))?.folders ?? [], request.path))
      throw new Error(describeUpload(request.jobId, request.path));
    const path = storedPath(request.path);
    const results = request.unchecked || isLog(path) ? null : await this.find(request);
    if (results === null || !existsSync(results.manifest)) return yield* unchecked();
    const entry = await this.#worker.call("findResult", { ...results, path });
    if (entry === undefined) return yield* unchecked();
    const { size, blocks } = entry;
    const found = { size, changedAtMs: entry.mtimeMs };
    requireVersion(found, request);
    const version = formatVersion(found);
    if (request.withDigests)
      for (let at = 0; at < blocks.length; at += DIGESTS_A_PIECE)
        yield { size, digests: blocks.slice(at, at + DIGESTS_A_PIECE) };
    for (let { offset } = request; offset < size;) {
      const data = await this.#worker.call("readResult", { ...results, path, offset });
      if (data === null) {
        const damage = [{ path, offset: offset - (offset % BLOCK_BYTES) }];
        void this.#repair(request, { ...results, damage }, AbortSignal.timeout(REPAIR_MS_MAX));
        throw damaged(request, this.#stores.mesh.self);
      }
      if (data.length === 0) return;
      for (let at = 0; at < data.length; at += PIECE_BYTES)
        yield { size, version, data: data.subarray(at, at + PIECE_BYTES) };
      offset += data.length;
    }
  }

  /** Reads all bytes, slowly, and repairs those that are damaged. */
  async verify(part: PartOfJob, signal: AbortSignal): Promise<void> {
    const results = await this.find(part);
    if (results === null || !existsSync(results.manifest)) return;
    try {
      const damage = await this.#worker.call("verifyResults", results, { signal });
      if (damage.length > 0) await this.#repair(part, { ...results, damage }, signal);
    } catch (error) {
      signal.throwIfAborted();
      this.#stores.mesh.log(`cannot verify the results of ${idOf(part)}: ${errorMessage(error)}`, "warn");
    }
  }

  /** Logs the outcome, and never rejects. */
  async #repair(part: PartOfJob, { damage, ...results }: Repair, signal: AbortSignal): Promise<void> {
    const { mesh, transfers } = this.#stores;
    const what = `damage in the results of ${idOf(part)}, such as ${shownPath(damage[0]?.path ?? "")}`;
    const wanted = { jobId: part.jobId, attempt: part.attempt, node: part.node };
    const faults: string[] = [];
    let left = damage;
    for (const source of await this.#otherHolders(part))
      try {
        left = await transfers.repair(source, wanted, { ...results, damage: left }, { signal });
        if (left.length === 0) return mesh.log(`repaired ${what}, from node ${source}`, "warn");
        faults.push(`${source}: it has no intact copy`);
      } catch (error) {
        faults.push(`${source}: ${errorMessage(error)}`);
      }
    mesh.log(`cannot repair ${what}: ${faults.join("; ") || "the mesh has no other node"}`, "error");
  }

  /** Without a leader, only the likely ones. */
  async #otherHolders({ jobId: job, attempt, node }: PartOfJob): Promise<readonly string[]> {
    const { mesh } = this.#stores;
    const locations = await locateFiles(mesh, job).catch(() => null);
    const copied = locations?.copied?.parts.find((part) => part.node === node && part.attempt === attempt);
    const holders = [nodeId(node), ...(copied?.holders ?? [])];
    const sources = resultSources(mesh.directory, { job: jobId(job), attempt, node: nodeId(node), holders });
    return sources.filter((name) => name !== mesh.self);
  }

  get #worker() {
    return this.#stores.transfers.lanes.worker(0);
  }
}

/** A user sees it only after the other holders have failed too. */
function damaged({ jobId: job, attempt, node, path }: ReadJobFileRequest__Output, holder: string): CallError {
  const command = `gpumesh job files cat ${job} ${shellWord(path)} --attempt ${attempt} --node ${node} --unchecked`;
  return new CallError(
    status.DATA_LOSS,
    `the file is damaged on node ${holder}, and no intact copy can be reached; to get it as it is: ${command} >FILE`,
  );
}
