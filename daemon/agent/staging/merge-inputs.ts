// Makes one tree of the files that several jobs have left. All of it is in a folder that only the daemon can enter.
import type { PathLike } from "node:fs";
import { lchown, mkdir, open, readFile, rename, unlink } from "node:fs/promises";
import ignore from "ignore";
import { trimPath } from "../../../model/data/project-data.ts";
import { contains, type IndexSet } from "../../../model/index-set.ts";
import { memberId } from "../../../model/job/job-array.ts";
import type { JobInput } from "../../../model/job/inputs.ts";
import { checkPath, parentPath, pathOnDisk, shownPath, storedPath } from "../../../transfer/manifest.ts";
import { isNamedAsSave } from "../../../transfer/save-names.ts";
import { findFiles, TREE_CHANGES_NAME, type FoundFile } from "../../artifacts/results/find-files.ts";
import { isSameUpload } from "../../artifacts/results/uploaded-files.ts";
import { parseUploads, type Upload } from "../../../model/job/upload-list.ts";
import type { User } from "../../executor/run-as.ts";
import {
  BYTECODE,
  chooseAmongNodes,
  ConflictingInputs,
  withLabel,
} from "../../artifacts/results/choose-among-nodes.ts";

const PIECE_BYTES = 1_048_576;
const SAVES_MAX = 32;

type InputPart = JobInput["parts"][number];

/** One node's downloaded results. */
export interface FetchedPart {
  readonly part: InputPart;
  readonly folder: string;
}

interface Version extends FoundFile {
  readonly part: InputPart;
  readonly onDisk: PathLike;
}

interface Options {
  /** It exists, and gets the tree. */
  readonly folder: string;
  readonly owner: User | null;
  /** The files of the reading job's upload. */
  readonly uploads: ReadonlyMap<string, Upload>;
  /** Whether the user may have the file although that upload lacks it. */
  readonly isSentApart: (path: string) => boolean;
  /** Those of `uploads` that are a map's items. A file that they lack may be another task's, which is worth no warning. */
  readonly items: ReadonlyMap<string, Upload> | undefined;
}

/** Takes the inputs from the last to the first, so that a replaced version is never fetched. Paths are in latin1. */
export class MergedInputs {
  /** The entries that the working directory loses, as `LIST_TREE` prints them. */
  readonly removed = new Set<string>();
  /** The first difference from the files that the jobs have left; null for none. */
  warning: string | null = null;
  hasChanges = false;
  #hasLoss = false;
  readonly #options: Options;
  /** The paths that a later job has written or removed. */
  readonly #settled = new Set<string>();
  readonly #files = new Map<string, Version & { readonly missed: IndexSet }>();
  readonly #folders = new Set([""]);
  /** These are of the present input. */
  #position = 0;
  readonly #written = new Map<string, Version[]>();
  readonly #changes = new Set<string>();
  readonly #edited = new Set<string>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** @param position among the inputs, as in `missed` */
  beginInput(position: number): void {
    this.#position = position;
  }

  /** The paths whose versions in the present input a later job has knowingly replaced or removed. */
  listUnneeded(): readonly string[] {
    return [...this.#settled].filter((path) => this.#findRival(path) === undefined);
  }

  /** Takes note of a part of the present input that no node has. No other difference is as large. */
  noteLost({ job, node }: InputPart): void {
    if (!this.#hasLoss)
      this.warning = `this job starts without the files that job ${job} wrote on ${node}, because no reachable node has them. If it needs them, cancel it, and see where they are: gpumesh job show ${job}`;
    this.#hasLoss = true;
  }

  /** Takes all nodes of one task or job of the present input. */
  async addTask(input: JobInput, parts: readonly FetchedPart[]): Promise<void> {
    const versions: Version[] = [];
    for (const part of parts) for await (const found of this.#readPart(input, part)) versions.push(found);
    for (const [path, ofNodes] of Map.groupBy(versions, (one) => one.path))
      for (const version of await chooseAmongNodes(path, ofNodes, isEqual))
        await this.#addVersion(input, version);
  }

  /** Moves the present input's files into the tree. */
  async endInput({ job, batch = 0, missed = [] }: JobInput): Promise<void> {
    for (const [path, versions] of this.#written) {
      const isNumbered = versions.length > 1;
      for (const version of versions) {
        const firstItem = (version.part.index ?? version.part.job - memberId(job, 0)) * batch;
        const name = isNumbered ? withLabel(path, String(firstItem).padStart(6, "0")) : path;
        await this.#place(name, version, missed);
      }
      // An earlier file of that name would pass for the map's output.
      if (isNumbered && !this.#settled.has(path)) this.#changes.add(`f./${path}`).add(`l./${path}`);
    }
    const changes = [...this.#changes].map((record) => ({ record, path: record.slice("f./".length) }));
    for (const { record } of changes) if (!record.startsWith("+")) this.removed.add(record);
    for (const { record, path } of changes) {
      // A folder stays when its last file goes.
      const folder = record.startsWith("+") ? path : parentPath(path);
      if (!this.removed.has(`d./${folder}`)) await this.#makeFolder(folder);
      if (!/^[+d]/.test(record)) this.#settled.add(path);
    }
    for (const path of this.#edited) this.#settled.add(path);
    for (const ofInput of [this.#written, this.#changes, this.#edited]) ofInput.clear();
  }

  /** The newest files that are named like saves, the oldest first. */
  listSaves(): readonly string[] {
    const saves = [...this.#files].filter(([path]) => isNamedAsSave(path));
    const newest = saves
      .toSorted(([, one], [, other]) => one.changedAtMs - other.changedAtMs)
      .slice(-SAVES_MAX);
    return newest.map(([path]) => path);
  }

  async *#readPart(input: JobInput, { part, folder }: FetchedPart): AsyncGenerator<Version, void> {
    const files: FoundFile[] = [];
    for await (const more of findFiles({ path: folder }, undefined, { encoding: "latin1" }))
      files.push(...more);
    const hasList = files.some(({ path, link }) => path === TREE_CHANGES_NAME && link === "");
    const list = hasList ? await readFile(`${folder}/${TREE_CHANGES_NAME}`, "latin1") : "";
    const earlier = parseUploads(list);
    const isUsers = (path: string, left?: Upload): boolean => {
      const [before, now] = [earlier.get(path), this.#options.uploads.get(path)];
      if (!input.hasOlderUpload || isSameUpload(before, now)) return false;
      // An item is sent even if uploads ignore it, so it may be older than an upload that lacks it.
      const isNewItem = before === undefined && this.#options.items?.has(path) === true;
      const editedAfter = input.submittedAt ?? (isNewItem ? input.uploadedAt : undefined);
      if (editedAfter !== undefined && (now?.changedAtMs ?? 0) <= editedAfter) return false;
      if (now === undefined && this.#options.isSentApart(path)) return false;
      this.#edited.add(path);
      if (now === undefined && this.#options.items) return true;
      if (!isSameUpload(left, now) && !this.#settled.has(path) && !BYTECODE.test(path))
        this.warning ??= `job ${part.job} changed ${shownPath(path)}, and so did you after its submit. This job has your version; for the other: gpumesh job files get ${part.job}`;
      return true;
    };
    for (const record of list.split("\0").filter((one) => /^[+a-z]\.\//.test(one))) {
      const path = record.slice("f./".length);
      checkPath(path);
      this.hasChanges = true;
      if (/^[+d]/.test(record) || !isUsers(path)) this.#changes.add(record);
    }
    const isPassedOver = testForPassedOver(input);
    for (const file of files) {
      if (file.path === TREE_CHANGES_NAME) continue;
      this.hasChanges = true;
      if (!isUsers(file.path, file) && !isPassedOver(file.path))
        yield { ...file, part, onDisk: pathOnDisk(folder, file.path) };
    }
  }

  /** Each task of a map has outputs of its own. Other tasks overwrite each other, as on a disk. */
  async #addVersion({ batch }: JobInput, version: Version): Promise<void> {
    const { path } = version;
    const versions = this.#written.get(path) ?? [];
    this.#written.set(path, versions);
    const [other] = versions;
    if (other === undefined || (batch !== undefined && !BYTECODE.test(path)))
      return void versions.push(version);
    await this.#warnIfDifferent(path, other, version);
    const isNewer = version.changedAtMs >= other.changedAtMs;
    if (isNewer) versions[0] = version;
    await unlink(isNewer ? other.onDisk : version.onDisk);
  }

  async #warnIfDifferent(path: string, one: Version, other: Version): Promise<void> {
    if (this.warning === null && !BYTECODE.test(path) && !(await isEqual(one, other)))
      this.warning = `jobs ${one.part.job} and ${other.part.job} wrote different versions of ${shownPath(path)}, and this job has only the newest, without lines that the others appended. Give each job's files their own names, or fetch one version: gpumesh job files get ${one.part.job}`;
  }

  /** The version of a later job that had not got the files of the present input. One warning is enough. */
  #findRival(path: string): Version | undefined {
    const later = this.#files.get(path);
    return this.warning === null && contains(later?.missed ?? [], this.#position) ? later : undefined;
  }

  async #place(path: string, version: Version, missed: IndexSet): Promise<void> {
    const rival = this.#findRival(path);
    if (rival !== undefined) await this.#warnIfDifferent(path, version, rival);
    if (this.#settled.has(path)) return;
    if (this.#folders.has(path)) throw describeClash(path);
    await this.#makeFolder(parentPath(path));
    const onDisk = pathOnDisk(this.#options.folder, path);
    await rename(version.onDisk, onDisk);
    this.#files.set(path, { ...version, onDisk, missed });
    this.#settled.add(path);
  }

  /** It knows all entries of the tree, so it follows no link. */
  async #makeFolder(path: string): Promise<void> {
    if (this.#folders.has(path)) return;
    if (this.#files.has(path)) throw describeClash(path);
    await this.#makeFolder(parentPath(path));
    const { folder, owner } = this.#options;
    await mkdir(pathOnDisk(folder, path));
    if (owner !== null) await lchown(pathOnDisk(folder, path), owner.uid, owner.gid);
    this.#folders.add(path);
  }
}

/** The resumed job has the saves that it still wants. Any other is one that it has deleted, or half of one that it never got. */
function testForPassedOver({ resumed }: JobInput): (path: string) => boolean {
  if (resumed === undefined) return () => false;
  const directory = storedPath(trimPath(resumed.path));
  const start = directory === "." ? "" : `${directory}/`;
  const rules = resumed.exclusions.map((list) =>
    ignore({ ignorecase: false, allowRelativePaths: true }).add(list),
  );
  return (path) =>
    path.startsWith(start) &&
    isNamedAsSave(path) &&
    !rules.some((one) => one.ignores(shownPath(path.slice(start.length))));
}

function describeClash(path: string): Error {
  return new ConflictingInputs(
    `one of the earlier jobs left a folder at ${shownPath(path)}, and another a file; give them different names`,
  );
}

async function isEqual(one: Version, other: Version): Promise<boolean> {
  if (one.link !== other.link || one.size !== other.size) return false;
  if (one.size === 0) return true;
  await using first = await open(one.onDisk);
  await using second = await open(other.onDisk);
  const size = Math.min(PIECE_BYTES, one.size);
  const [left, right] = [Buffer.alloc(size), Buffer.alloc(size)];
  for (let at = 0; at < one.size; at += size) {
    await Promise.all([first.read(left, 0, size, at), second.read(right, 0, size, at)]);
    if (!left.equals(right)) return false;
  }
  return true;
}
