// Decides which of the files that several jobs have left make up the next job's tree. It touches no file.
import ignore from "ignore";
import { trimPath } from "../../../model/data/project-data.ts";
import { isTable } from "../../../model/data/tables.ts";
import { contains } from "../../../model/index-set.ts";
import { memberId } from "../../../model/job/job-array.ts";
import type { JobInput } from "../../../model/job/inputs.ts";
import { parseUploads, type Upload } from "../../../model/job/upload-list.ts";
import { checkPath, parentPath, shownPath, storedPath } from "../../../transfer/manifest.ts";
import { isNamedAsSave } from "../../../transfer/save-names.ts";
import { BYTECODE, chooseAmongNodes, ConflictingInputs, withLabel } from "./choose-among-nodes.ts";
import { digestRows } from "./digest-rows.ts";
import { formatNumbers, replayTable, type TableWrite } from "./table-versions.ts";
import { isSameUpload } from "./uploaded-files.ts";

export type InputPart = JobInput["parts"][number];

/** One node's file or link. Its path is relative to the working directory. */
export interface InputFile extends Upload {
  readonly path: string;
  readonly part: InputPart;
}

/** One node's changes to its working directory. */
export interface ListedPart<File> {
  readonly part: InputPart;
  readonly files: readonly File[];
  /** The text of its `TREE_CHANGES_NAME`. */
  readonly list: string;
}

export interface ReaderFiles {
  /** The files of the reading job's upload. */
  readonly uploads: ReadonlyMap<string, Upload>;
  /** Whether the user may have the file although that upload lacks it. */
  readonly isSentApart: (path: string) => boolean;
  /** Those of `uploads` that are a map's items. A file that they lack may be another task's, which is worth no warning. */
  readonly items: ReadonlyMap<string, Upload> | undefined;
}

interface Options<File> extends ReaderFiles {
  readonly isEqual: (one: File, other: File) => Promise<boolean>;
  readonly read: (file: File) => AsyncIterable<Buffer>;
  /** Called as soon as another task's version has replaced this one. */
  readonly discard?: (file: File) => Promise<void>;
}

interface Written<File> extends TableWrite<File> {
  readonly file: File;
  /** It has the size and the time of its job's upload. */
  readonly isUpload: boolean;
  /** It has the bytes of that upload, and a later time. */
  readonly isWrittenBack: boolean;
}

/** The entries that a job has removed, as `LIST_TREE` prints them, and its empty folders after a `+`. */
export function parseTreeChanges(
  list: string,
): readonly { readonly record: string; readonly path: string }[] {
  return list
    .split("\0")
    .filter((record) => /^[+a-z]\.\//.test(record))
    .map((record) => ({ record, path: record.slice("f./".length) }));
}

/** Takes the inputs from the last to the first, so that a replaced version is never fetched. Paths are in latin1. */
export class InputTree<File extends InputFile> {
  /** The entries that the working directory loses, as `LIST_TREE` prints them. */
  readonly removed = new Set<string>();
  /** Parents come first. */
  readonly folders = new Set([""]);
  /** The first difference from the files that the jobs have left; null for none. */
  warning: string | null = null;
  /** Names a table that has lost its path to its versions; null for none. */
  tableWarning: string | null = null;
  hasChanges = false;
  #hasLoss = false;
  readonly #options: Options<File>;
  /** The paths that a later job has written or removed, each with the position of the last one. */
  readonly #settled = new Map<string, number>();
  readonly #files = new Map<string, TableWrite<File>>();
  /** These wait for `end`, because an earlier input may have another version. */
  readonly #tables = new Map<string, TableWrite<File>[]>();
  readonly #rowDigests = new Map<File, Promise<bigint>>();
  /** The user's edits that a job has overwritten. */
  readonly #overwritten = new Set<string>();
  /** Each input from the present one on is of one node, and had all files before it. */
  #isStraight = true;
  /** These are of the present input. */
  #input: JobInput | undefined;
  #position = 0;
  readonly #written = new Map<string, Written<File>[]>();
  readonly #changes = new Map<string, TableWrite<File>[]>();
  /** The paths that the user has changed too, each with its versions and deletions. */
  readonly #edited = new Map<string, (TableWrite<File> | Written<File>)[]>();

  constructor(options: Options<File>) {
    this.#options = options;
  }

  /** @param position among the inputs, as in `missed` */
  beginInput(input: JobInput, position: number): void {
    [this.#input, this.#position] = [input, position];
    this.#isStraight &&=
      input.parts.length === 1 && (input.missed ?? input.gotByTask ?? input.missedTasks) === undefined;
  }

  /** The paths whose versions in the present input a later job has knowingly replaced or removed. */
  listUnneeded(): readonly string[] {
    return [...this.#settled.keys()].filter((path) =>
      this.#isNumberedTable(path) ? this.#isStraight : this.#findRival(path) === undefined,
    );
  }

  /** Takes note of a part of the present input that no node has. No other difference is as large. */
  noteLost({ job, node }: InputPart): void {
    if (!this.#hasLoss)
      this.warning = `this job starts without the files that job ${job} wrote on ${node}, because no reachable node has them. If it needs them, cancel it, and see where they are: gpumesh job show ${job}`;
    this.#hasLoss = true;
  }

  /** Takes all nodes of one task or job of the present input. */
  async addTask(input: JobInput, parts: readonly ListedPart<File>[]): Promise<void> {
    const versions = parts.flatMap((part, node) => [...this.#readPart(input, part, node)]);
    for (const ofNodes of Map.groupBy(versions, ({ file }) => file.path).values())
      await this.#addNodes(ofNodes);
  }

  /** Returns the files of the present input that the tree may need. */
  async endInput(input: JobInput): Promise<readonly File[]> {
    const { job, batch } = input;
    const usersPaths = await this.#settleEdits(input);
    const kept: File[] = [];
    for (const [path, versions] of this.#written) {
      const isOfMap = batch !== undefined && versions.length > 1;
      const changed = versions.filter(({ isUpload }) => !isUpload);
      for (const version of isOfMap || changed.length === 0 ? versions : changed) {
        const firstItem = (version.part.index ?? version.part.job - memberId(job, 0)) * (batch ?? 0);
        const name = isOfMap ? withLabel(path, formatNumbers([firstItem])) : path;
        if (await this.#offer(name, version)) kept.push(version.file);
      }
      // An earlier file of that name would pass for the map's output.
      if (isOfMap && !this.#settled.has(path))
        for (const type of "fl") this.#changes.set(`${type}./${path}`, versions.map(toDeletion));
    }
    for (const record of this.#changes.keys()) if (!record.startsWith("+")) this.removed.add(record);
    for (const [record, deletions] of this.#changes) {
      const path = record.slice("f./".length);
      // A folder stays when its last file goes.
      const folder = record.startsWith("+") ? path : parentPath(path);
      if (!this.removed.has(`d./${folder}`)) this.#makeFolder(folder);
      if (!/^[+d]/.test(record)) this.#clear(path, deletions);
    }
    for (const [path, deletions] of usersPaths) this.#clear(path, deletions);
    for (const ofInput of [this.#written, this.#changes, this.#edited]) ofInput.clear();
    return kept;
  }

  /** The files of the tree, by their paths in it. */
  async end(): Promise<ReadonlyMap<string, File>> {
    const isTaken = (path: string, until: number): boolean =>
      this.#tables.get(path)?.some(({ file, position }) => file !== undefined && position <= until) === true;
    const numbered: [TableWrite<File>, string][] = [];
    for (const [path, writes] of this.#tables) {
      const { last, reordered, names } = await replayTable(path, writes, {
        isEqual: this.#options.isEqual,
        hasSameRows: (one, other) => this.#hasSameRows(one, other),
        isTaken,
      });
      const [one, other] = last;
      numbered.push(...names);
      if (one === undefined) continue;
      if (other === undefined) {
        this.#place(path, one);
        if (reordered !== undefined)
          this.warning ??= `the versions of ${shownPath(path)} have the same rows in different orders, and this job has only the newest; for another: gpumesh job files get ${reordered.part.job}`;
        continue;
      }
      this.removed.add(`f./${path}`).add(`l./${path}`);
      this.tableWarning ??= `${shownPath(path)} is not in this job's folder, because ${last.length} tasks, nodes or jobs wrote it without seeing each other. The job has all their versions, such as ${shownPath(names.get(one) ?? "")}: read ${shownPath(withLabel(path, "*"))}`;
    }
    for (const [write, name] of numbered)
      if ((this.#settled.get(name) ?? 0) <= write.position) this.#place(name, write);
    return new Map(this.#files.entries().map(([path, { file }]) => [path, file as File]));
  }

  *#readPart(
    input: JobInput,
    { part, files, list }: ListedPart<File>,
    node: number,
  ): Generator<Written<File>> {
    const earlier = parseUploads(list);
    const writer = { input, position: this.#position, part, node };
    for (const { record, path } of parseTreeChanges(list)) {
      checkPath(path);
      this.hasChanges = true;
      if (/^[+d]/.test(record) || !this.#isEdited(input, path, earlier.get(path)))
        this.#changes.getOrInsert(record, []).push(writer);
      else this.#edited.getOrInsert(path, []).push(writer);
    }
    this.hasChanges ||= files.length > 0;
    const isPassedOver = testForPassedOver(input);
    const writtenBack = new Set(list.split("\0").filter((record) => record.startsWith("~")));
    const versions = files
      .filter(({ path }) => !isPassedOver(path))
      .map((file) => ({
        ...writer,
        file,
        isUpload: isSameUpload(earlier.get(file.path), file),
        isWrittenBack: writtenBack.has(`~./${file.path}`),
      }));
    for (const version of versions) {
      const { path } = version.file;
      if (this.#isEdited(input, path, earlier.get(path))) this.#edited.getOrInsert(path, []).push(version);
      else yield version;
    }
  }

  /** Whether the user has changed the path since the input's submit. */
  #isEdited(input: JobInput, path: string, before: Upload | undefined): boolean {
    const now = this.#options.uploads.get(path);
    if (!input.hasOlderUpload || isSameUpload(before, now)) return false;
    // An item is sent even if uploads ignore it, so it may be older than an upload that lacks it.
    const isNewItem = before === undefined && this.#options.items?.has(path) === true;
    const editedAfter = input.submittedAt ?? (isNewItem ? input.uploadedAt : undefined);
    if (editedAfter !== undefined && (now?.changedAtMs ?? 0) <= editedAfter) return false;
    return now !== undefined || !this.#options.isSentApart(path);
  }

  /** Adds the versions that are later than the user's. Returns the other paths, with the writes that the user has undone. */
  async #settleEdits(input: JobInput): Promise<ReadonlyMap<string, readonly TableWrite<File>[]>> {
    const usersPaths = new Map<string, readonly TableWrite<File>[]>();
    for (const [path, writes] of this.#edited) {
      const versions = writes.filter((one): one is Written<File> => one.file !== undefined);
      const own = this.#options.uploads.get(path);
      const isJobs = this.#isJobLater(input, path, versions);
      const other = (isJobs ? versions : writes).find(({ file }) => !isSameUpload(file, own));
      if (other !== undefined) this.#warnOfEdit(other, path, isJobs);
      if (!isJobs) {
        usersPaths.set(path, writes.map(toDeletion));
        continue;
      }
      this.#overwritten.add(path);
      for (const ofNodes of Map.groupBy(versions, ({ part }) => part.sidecar?.main ?? part.job).values())
        await this.#addNodes(ofNodes);
    }
    return usersPaths;
  }

  #isJobLater(input: JobInput, path: string, versions: readonly Written<File>[]): boolean {
    const { editedUntil } = input;
    const own = this.#options.uploads.get(path);
    // A file that a map's task lacks may be another task's item.
    if (editedUntil === undefined || versions.length === 0 || (own === undefined && this.#options.items))
      return false;
    if (this.#overwritten.has(path) || this.#written.has(path)) return true;
    // A download has the time of the job's write. It picks one of several models, but one of several tables lacks rows.
    const fetched = versions.filter(({ file }) => isSameUpload(file, own)).length;
    if (fetched > 0 && (fetched === versions.length || isTable(path))) return true;
    const editedAt = Math.min(editedUntil, fetched > 0 ? Infinity : findEditTime(input, own));
    return versions.some(({ file, isWrittenBack }) => !isWrittenBack && file.changedAtMs > editedAt);
  }

  #warnOfEdit(write: TableWrite<File> | Written<File>, path: string, isJobs: boolean): void {
    const { job } = write.part;
    const { uploads, items } = this.#options;
    if (this.#settled.has(path) || BYTECODE.test(path) || (items && !uploads.has(path))) return;
    if (!isJobs && "isWrittenBack" in write && write.isWrittenBack)
      this.warning ??= `job ${job} wrote ${shownPath(path)} back unchanged, and you changed it after its submit. This job has your version`;
    const outcome = isJobs
      ? "This job has that job's version, which is the later one; to give it yours, touch the file and submit again"
      : `This job has your version; for the other: gpumesh job files get ${job}`;
    this.warning ??= `job ${job} changed ${shownPath(path)}, and so did you after its submit. ${outcome}`;
  }

  /** Takes the versions that the nodes of one task have of a path. */
  async #addNodes(ofNodes: readonly Written<File>[]): Promise<void> {
    const { path } = (ofNodes[0] as Written<File>).file;
    const versions = ofNodes.map((one) => ({ ...one, path, changedAtMs: one.file.changedAtMs }));
    const isEqual = (one: Written<File>, other: Written<File>) => this.#options.isEqual(one.file, other.file);
    const keepsAll = this.#isNumberedTable(path) && this.#input?.batch === undefined;
    for (const version of await chooseAmongNodes(path, versions, isEqual, keepsAll))
      await this.#addVersion(version.path, version);
  }

  /** Each task of a map has outputs of its own, and each table's versions count. Other files overwrite each other, as on a disk. */
  async #addVersion(path: string, version: Written<File>): Promise<void> {
    const versions = this.#written.getOrInsert(path, []);
    const [other] = versions;
    const keepsAll = version.input.batch === undefined ? this.#isNumberedTable(path) : !BYTECODE.test(path);
    if (other === undefined || keepsAll) return void versions.push(version);
    await this.#warnIfDifferent(path, other.file, version.file);
    const isNewer = version.file.changedAtMs >= other.file.changedAtMs;
    if (isNewer) versions[0] = version;
    await this.#options.discard?.((isNewer ? other : version).file);
  }

  #isNumberedTable(path: string): boolean {
    return this.#input?.numbersTables === true && isTable(path);
  }

  async #hasSameRows(one: File, other: File): Promise<boolean> {
    // One of them may lack its last line end.
    if (one.link !== "" || other.link !== "" || Math.abs(one.size - other.size) > "\r\n".length) return false;
    const digest = (file: File) =>
      this.#rowDigests.getOrInsertComputed(file, () => digestRows(this.#options.read(file)));
    return (await digest(one)) === (await digest(other));
  }

  async #warnIfDifferent(path: string, one: File, other: File): Promise<void> {
    if (this.warning === null && !BYTECODE.test(path) && !(await this.#options.isEqual(one, other)))
      this.warning = `jobs ${one.part.job} and ${other.part.job} wrote different versions of ${shownPath(path)}, and this job has only the newest, without lines that the others appended. Give each job's files their own names, or fetch one version: gpumesh job files get ${one.part.job}`;
  }

  /** The version of a later job that had not got the files of the present input. One warning is enough. */
  #findRival(path: string): File | undefined {
    const later = this.#files.get(path);
    return this.warning === null && contains(later?.input.missed ?? [], this.#position)
      ? later?.file
      : undefined;
  }

  /** False if a later job has replaced the version. */
  async #offer(path: string, version: Written<File>): Promise<boolean> {
    if (this.#isNumberedTable(path)) this.#tables.getOrInsert(path, []).push(version);
    else {
      const rival = this.#findRival(path);
      if (rival !== undefined) await this.#warnIfDifferent(path, version.file, rival);
      if (this.#settled.has(path)) return false;
      this.#place(path, version);
    }
    this.#settled.getOrInsert(path, this.#position);
    return true;
  }

  /** No earlier version of the path arrives. */
  #clear(path: string, deletions: readonly TableWrite<File>[]): void {
    this.#settled.getOrInsert(path, this.#position);
    if (this.#isNumberedTable(path)) this.#tables.getOrInsert(path, []).push(...deletions);
  }

  #place(path: string, write: TableWrite<File>): void {
    if (this.folders.has(path)) throw describeClash(path);
    this.#makeFolder(parentPath(path));
    this.#files.set(path, write);
  }

  #makeFolder(path: string): void {
    if (this.folders.has(path)) return;
    if (this.#files.has(path)) throw describeClash(path);
    this.#makeFolder(parentPath(path));
    this.folders.add(path);
  }
}

function toDeletion<File>({ input, position, part, node }: TableWrite<File>): TableWrite<File> {
  return { input, position, part, node };
}

/** The latest time at which the user can have written the file (Unix ms). A deletion, a link and a moved file have none. */
function findEditTime({ submittedAt, uploadedAt = submittedAt }: JobInput, own: Upload | undefined): number {
  if (own === undefined || own.changedAtMs <= (uploadedAt ?? 0)) return Infinity;
  // An upload as a tar file has whole seconds.
  return own.changedAtMs % 1_000 === 0 ? own.changedAtMs + 999 : own.changedAtMs;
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
