import { constants, existsSync, lstatSync } from "node:fs";
import { mkdir, statfs } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { status } from "@grpc/grpc-js";
import type { FetchResultsRequest__Output } from "../../../proto/gen/gpumesh/v1/FetchResultsRequest.ts";
import type { FilePiece } from "../../../proto/gen/gpumesh/v1/FilePiece.ts";
import { listNames } from "../../../runtime/list-names.ts";
import { CoverageRecords, type Coverage } from "./coverage.ts";
import { findFiles, type FoundFile } from "./find-files.ts";
import { openOutput, type CommandLog } from "../logs/output-file.ts";
import { readPieces } from "../logs/read-pieces.ts";
import { CallError } from "../../mesh/call-error.ts";
import { runAs, type User } from "../../executor/run-as.ts";
import { files } from "../../guarded-fs/files.ts";
import { resultsKey } from "../../../model/job/results.ts";
import { removeFolder } from "../remove-folder.ts";
import type { Copy } from "../streams/copy-results.ts";
import { isLog, type Results } from "./made-results.ts";
import { requireVersion, toVersion, type VersionRequest } from "./read-version.ts";
import { isDiskFull } from "../streams/transfers.ts";
import { dropDraftOfEarlierBoot, publishFolder } from "../publish-folder.ts";
import { writeMark } from "../../../runtime/node-files.ts";
import { hasRebootMark } from "./reboot-mark.ts";

const FOLDER_NAME = /^(?:code|logs|usage|work|home|outputs\/\w{1,64})$/;
const NODE_NAME = /^[\w][-.\w]{0,252}$/;
/** Ends the name of an empty file beside a copy whose logs go by the retention of logs. No node has such a name. */
export const LOGS_EXPIRE = "+logs-expire";

/** The part of an attempt whose files are asked for. */
export interface PartOfJob {
  readonly jobId: number;
  readonly attempt: number;
  readonly node: string;
}

/** As in `CopySpace`. */
interface Space {
  readonly measureFreeBytesMin: (job: number) => number;
  readonly measureBackgroundFreeBytesMin: (phase: "begins") => number;
}

/** Copies of what jobs have written on other nodes. */
export class KeptResults {
  readonly coverage: CoverageRecords;
  /** The free bytes for want of which a copy was refused. The collector resets it. */
  wantedBytes = 0;
  readonly #folder: string;
  readonly #space: Space;
  readonly #drafts = new Set<string>();

  constructor(folder: string, space: Space) {
    this.#space = space;
    this.#folder = folder;
    this.coverage = new CoverageRecords(`${folder}-coverage`);
  }

  get folder(): string {
    return this.#folder;
  }

  /** Has `copy` bring these folders. After an interruption, the next call finds the files that have come. */
  async fetch(
    { names, freeBytesMin, backgroundBytes, coverageJson, logsExpire, ...part }: FetchResultsRequest__Output,
    copy: (wanted: Copy) => Promise<void>,
  ): Promise<void> {
    const missing = names.filter((name) => !existsSync(this.#placeOf({ ...part, name })));
    if (missing.length === 0) return;
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    const { bavail, bsize } = await statfs(this.#folder);
    const leavesBytes =
      backgroundBytes === undefined
        ? this.#space.measureFreeBytesMin(part.jobId)
        : this.#space.measureBackgroundFreeBytesMin("begins");
    if (bavail * bsize < Math.max(freeBytesMin, leavesBytes + (backgroundBytes ?? 0))) {
      this.wantedBytes = Math.max(this.wantedBytes, freeBytesMin);
      throw new CallError(status.RESOURCE_EXHAUSTED, "the receiving node has too little free disk space");
    }
    const draft = join(this.#folder, `${part.jobId}.new-${part.attempt}.${part.node}`);
    if (this.#drafts.has(draft))
      throw new CallError(status.UNAVAILABLE, "the receiving node is already fetching these results");
    this.#drafts.add(draft);
    try {
      await dropDraftOfEarlierBoot(draft);
      await copy({ names: missing, folder: draft, user: keeper(), freeBytesMin: leavesBytes });
      if (existsSync(this.#folderOf(part)))
        for (const name of missing) await publish(join(draft, name), this.#placeOf({ ...part, name }));
      else await publish(draft, this.#folderOf(part));
      await removeFolder(draft);
      const root = this.#folderOf(part);
      if (logsExpire) writeMark(root + LOGS_EXPIRE);
      if (coverageJson) {
        const { directory, files: covered } = JSON.parse(coverageJson) as Coverage;
        await this.coverage.write(resultsKey(part.jobId, part.attempt, part.node), {
          root,
          directory,
          files: covered,
        });
      }
    } catch (error) {
      // The next try of a background copy may go to another node, and nothing else would free its draft.
      if (isDiskFull(error) || backgroundBytes !== undefined) await removeFolder(draft);
      throw error;
    } finally {
      this.#drafts.delete(draft);
    }
  }

  /** The copied folders of this part, and the user who reads them; null if there are none. */
  async written(part: PartOfJob): Promise<Omit<Results, "manifest"> | null> {
    const root = this.#folderOf(part);
    const outputs = await listNames(join(root, "outputs"));
    const names = [...(await listNames(root)), ...outputs.map((id) => `outputs/${id}`)];
    const folders = names
      .filter((name) => FOLDER_NAME.test(name))
      .map((name) => ({ name, path: join(root, name) }));
    return folders.length === 0 ? null : { folders, user: keeper()?.name, isCopy: true };
  }

  /** Null if nothing of this part is kept here. */
  async list(part: PartOfJob): Promise<AsyncIterable<FoundFile[]> | null> {
    const folder = this.#folderOf(part);
    return (await files.look(folder)) === null ? null : findFiles({ path: folder }, undefined);
  }

  /** Whether the part's node rebooted before it had synced the files that are kept here. */
  mayBeTruncated(part: PartOfJob): boolean {
    return hasRebootMark(this.#folderOf(part));
  }

  /** One stream of a command, by the name of its file; null if the part's logs are not kept here. */
  log(part: PartOfJob, command: string, fileName: string): CommandLog | null {
    const folder = join(this.#folderOf(part), "logs");
    if (!existsSync(folder)) return null;
    const path = join(folder, basename(fileName));
    // A link may lead to the copies of other jobs, which have the same owner.
    if (lstatSync(path, { throwIfNoEntry: false })?.isFile() === false) return null;
    const name = `${part.jobId}.${part.attempt}/${command}`;
    return { name, stdoutPath: path, stderrPath: path, owner: keeper()?.uid ?? null, ended: true };
  }

  async *read(part: PartOfJob & VersionRequest): AsyncGenerator<FilePiece, void> {
    const { path, offset } = part;
    const absent = new Error(`this node has no copy of ${path} of job ${part.jobId}`);
    if (path.split("/").includes("..")) throw absent;
    // A link in the way may lead to files of others.
    const owner = keeper()?.uid ?? null;
    const place = join(this.#folderOf(part), path);
    const file = await openOutput(place, owner, constants.O_RDONLY | constants.O_NOFOLLOW);
    if (file === null) throw absent;
    try {
      if (!isLog(path)) requireVersion(toVersion(await file.facts()), part);
      yield* readPieces(file, part, offset);
    } finally {
      await file.close();
    }
  }

  /** The folder of each attempt or draft, with the ids of its copies, and those of their logs that expire. */
  async *attempts(): AsyncGenerator<
    {
      readonly path: string;
      readonly job: number;
      readonly ids: readonly string[];
      readonly logs: readonly string[];
    },
    void
  > {
    for (const attempt of await listNames(this.#folder)) {
      const path = join(this.#folder, attempt);
      const names = /^\d+\.\d+$/.test(attempt) ? await listNames(path) : [];
      const nodes = names.filter((name) => NODE_NAME.test(name));
      const logs = nodes
        .filter((node) => names.includes(node + LOGS_EXPIRE))
        .map((node) => join(path, node, "logs"));
      yield {
        path,
        job: Number.parseInt(attempt, 10),
        ids: nodes.map((node) => `${attempt}/${node}`),
        logs: logs.filter(existsSync),
      };
    }
  }

  #placeOf({ name, ...part }: PartOfJob & { readonly name: string }): string {
    if (!FOLDER_NAME.test(name))
      throw new CallError(status.INVALID_ARGUMENT, `${JSON.stringify(name)} is not a job folder`);
    return join(this.#folderOf(part), name);
  }

  #folderOf({ jobId, attempt, node }: PartOfJob): string {
    if (!NODE_NAME.test(node))
      throw new CallError(status.INVALID_ARGUMENT, `${JSON.stringify(node)} is not the name of a node`);
    return join(this.#folder, resultsKey(jobId, attempt, node));
  }
}

async function publish(draft: string, place: string): Promise<void> {
  await mkdir(dirname(place), { recursive: true, mode: 0o700 });
  // Results never change, and another node may be reading the copy that is here.
  if (!existsSync(place)) await publishFolder(draft, place);
}

/** The user who owns the copies: as root, nobody could tell a job's programs and devices from the node's own. */
function keeper(): User | null {
  const as = runAs(process.getuid?.() === 0 ? "nobody" : undefined);
  return as.kind === "user" ? as.user : null;
}
