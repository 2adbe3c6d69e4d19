import { createHash } from "node:crypto";
import { chooseFileRule, groupValues } from "../../../model/secrets/file-rule.ts";
import type { MaskedValues } from "../../../model/secrets/masked-values.ts";
import { Mask, MaskedPieces } from "../../../runtime/mask.ts";
import { shareThread } from "../../../runtime/turns.ts";
import { SHARED_BYTES_MAX } from "../../../transfer/block-cutter.ts";
import { releaseBuffer } from "../../../transfer/buffers.ts";
import { Interrupted } from "../../../transfer/faults.ts";
import { BLOCK_BYTES, byPath, shownPath, storedPath, parentPath } from "../../../transfer/manifest.ts";
import { WINDOW_BYTES, type Grant, type TransferStream } from "../../../transfer/stream.ts";
import { chooseAmongNodes, type NodeVersion } from "../results/choose-among-nodes.ts";
import { isShown, TREE_CHANGES_NAME, type FoundFile } from "../results/find-files.ts";
import { isLog, UnreadableResults } from "../results/made-results.ts";
import { REBOOT_MARK } from "../results/reboot-mark.ts";
import { selectFolder } from "../results/select-folder.ts";
import type { StoredTree } from "../trees/block-store.ts";
import { TreeBuilder } from "../trees/tree-builder.ts";
import type { InheritedFiles } from "../../../model/data/inherited-files.ts";
import { parseUploads } from "../../../model/job/upload-list.ts";
import { BYPRODUCT, mayBeSave, toSeries } from "../../../transfer/save-names.ts";
import type { InputFile, InputPart, ListedPart } from "../results/input-tree.ts";
import { readList } from "../results/uploaded-files.ts";
import { completeJobFolder, type Omissions } from "./complete-job-folder.ts";
import { fetchManifest, listFiles } from "./copy-results.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import { isWithin } from "../../../model/data/job-source.ts";

const REQUESTS_AT_ONCE = 2_048;
const CODE = "code/";

/** As `JobFolderPart`. The node of a checkpoint's part is empty. */
type FolderPart = NodeVersion["part"] & {
  readonly prefix: string;
  /** Listed paths that begin with it are left out. */
  readonly except?: string;
};

export type GrantedPart = FolderPart & { readonly source: Grant };

export interface GrantedParts {
  readonly parts: readonly GrantedPart[];
  /** The inherited parts that a node has, by `resultsKey`. */
  readonly inputs: ReadonlyMap<string, Grant>;
}

export interface WantedFolder {
  /** As in `CopyJobFolderRequest`. */
  readonly paths: readonly string[];
  readonly mark?: string | undefined;
  readonly innerMark?: string | undefined;
  readonly unsavedFolder?: string | undefined;
  readonly savedAtMs?: number;
  readonly namedFolder?: string | undefined;
  readonly inherited?: InheritedFiles | undefined;
  /** The path of the job's list of uploads, if this node has it. */
  readonly uploadList?: string | undefined;
  readonly values: MaskedValues;
}

export type FolderCopy =
  | {
      readonly kind: "stored";
      readonly id: string;
      readonly bytes: number;
      readonly files: number;
      readonly omissions?: Omissions;
    }
  | { readonly kind: "missing"; readonly omissions?: Omissions }
  | { readonly kind: "lacking"; readonly job: number }
  | { readonly kind: "secret" | "unmarked" | "unsaved"; readonly path: string };

type Stream = Pick<TransferStream, "request">;
type OpenPart = FolderPart & { readonly stream: Stream };
/** Null if no node has that part. */
type OpenInput = (part: InputPart) => Stream | null;

interface Version extends FoundFile {
  readonly part: OpenPart;
  /** Its path at the stream's other end. */
  readonly pathThere: string;
  /** Undefined if they are not known. */
  readonly blocks: readonly string[] | undefined;
}

interface InheritedVersion extends InputFile {
  readonly version: Version;
}

/**
 * Makes a tree of one folder among the files that the streams list. A large file whose blocks this node has is not read, unless
 * it may hold a secret. Small files are packed anew, so that the tree has no byte of their neighbours.
 *
 * @param progress gets the size of the folder before its first bytes
 * @throws an error named UnreadableResults if a source cannot read a file, or has it damaged; ConflictingInputs as `chooseAmongNodes`
 */
export async function copyJobFolder(
  tree: StoredTree,
  parts: readonly OpenPart[],
  wanted: WantedFolder,
  progress: { readonly onSize: (bytes: number) => void; readonly onBytes: (bytes: number) => void },
  openInput: OpenInput = () => null,
): Promise<FolderCopy> {
  const { paths, mark, innerMark, values } = wanted;
  const { versions, list } = await listVersions(parts);
  if (innerMark !== undefined) dropLaterSaves(versions, storedPath(innerMark));
  const added = await addInherited(versions, list, wanted, openInput);
  if ("job" in added) return { kind: "lacking", job: added.job };
  const entries = await chooseEntries(versions, paths);
  if (entries.length === 0) return { kind: "missing", ...added };
  const files = entries.filter(({ link }) => link === "");
  const unsaved = findUnsaved(files, wanted);
  if (unsaved !== undefined)
    return { kind: "unsaved", path: shownPath(unsaved.pathThere.slice(CODE.length)) };
  const unmarked = mark === undefined ? undefined : findUnmarked(files, versions.get(storedPath(mark))?.[0]);
  if (unmarked !== undefined) return { kind: "unmarked", path: shownPath(unmarked.path) };
  const bytes = files.reduce((sum, { size }) => sum + size, 0);
  progress.onSize(bytes);

  const { all, credentials } = groupValues(values);
  const masks = { all: new Mask(all), credentials: new Mask(credentials) };
  const findRule = ({ pathThere, part }: Version) => {
    const { action, of } = chooseFileRule(pathThere, part.node !== "" && isLog(pathThere));
    return { action, mask: masks[of] };
  };
  const builder = new TreeBuilder(tree);
  const unknown: Version[] = [];
  for (const entry of entries) {
    await shareThread();
    const { link, size, blocks } = entry;
    if (link !== "") builder.addLink(entry);
    else if (
      size > SHARED_BYTES_MAX &&
      findRule(entry).mask.isEmpty &&
      blocks &&
      builder.adopt(entry, blocks)
    )
      progress.onBytes(size);
    else unknown.push(entry);
  }

  const reader = new ReadAhead(unknown, progress.onBytes);
  for (const file of unknown) {
    const { action, mask } = findRule(file);
    const screen = action === "mask" ? maskValues : refuseValues;
    try {
      await builder.addFile(file, mask.isEmpty ? reader.read(file) : screen(mask, reader.read(file)));
    } catch (error) {
      if (error instanceof HoldsValue) return { kind: "secret", path: shownPath(file.path) };
      throw error;
    }
  }
  // A job refers to it later, as to uploaded code.
  return { kind: "stored", id: await builder.end({ isCode: true }), bytes, files: files.length, ...added };
}

/** Adds the job's inherited files to its own versions. Returns the files that the named folder still lacks, or the job whose files are gone. */
async function addInherited(
  versions: Map<string, readonly Version[]>,
  readChanges: () => Promise<string>,
  { namedFolder, inherited, uploadList }: WantedFolder,
  openInput: OpenInput,
): Promise<{ readonly omissions?: Omissions } | { readonly job: number }> {
  if (namedFolder === undefined) return {};
  const folder = storedPath(namedFolder);
  const has = (path: string): boolean => versions.keys().some((one) => isWithin(one, path));
  const isOneFile = versions.get(CODE + folder)?.every(({ link }) => link === "") === true;
  if (isOneFile || (has(folder) && !has(CODE + folder))) return {};
  const completion = await completeJobFolder<InheritedVersion>({
    folder,
    written: new Set(
      versions.keys().flatMap((path) => (path.startsWith(CODE) ? [path.slice(CODE.length)] : [])),
    ),
    list: await readChanges(),
    uploads: uploadList === undefined ? undefined : parseUploads(readList(uploadList)),
    inherited,
    listPart: (part) => listInput(part, openInput(part)),
    isEqual: (one, other) => isEqual(one.version, other.version),
    read: ({ version }) => new ReadAhead([version]).read(version),
  });
  if (completion.kind === "lacking") return completion;
  for (const [path, { version }] of completion.files) versions.set(CODE + path, [version]);
  return { omissions: completion.omissions };
}

async function listInput(
  part: InputPart,
  stream: Stream | null,
): Promise<ListedPart<InheritedVersion> | null> {
  if (stream === null) return null;
  const { versions, list } = await listVersions([{ job: part.job, node: part.node, prefix: "", stream }]);
  const files = [...versions.values()].flat().map((version) => {
    const { path, size, changedAtMs, link } = version;
    return { path: path.slice(CODE.length), size, changedAtMs, link, part, version };
  });
  return { part, files, list: await list() };
}

/** The snapshot of a save may hold the beginning of the next, in a folder that differs only in its numbers. */
function dropLaterSaves(versions: Map<string, readonly Version[]>, mark: string): void {
  const [folder, markedAt = Infinity] = [parentPath(mark), versions.get(mark)?.[0]?.changedAtMs];
  const depth = folder.split("/").length;
  const bySave = Map.groupBy(versions, ([path]) => path.split("/").slice(0, depth).join("/"));
  for (const [other, ofSave] of bySave) {
    if (other === folder || toSeries(other) !== toSeries(folder)) continue;
    const isLater = ofSave.every(([, ofPath]) =>
      ofPath.every((one) => one.link !== "" || one.changedAtMs >= markedAt),
    );
    if (isLater) for (const [path] of ofSave) versions.delete(path);
  }
}

function findUnsaved(
  files: readonly Version[],
  { unsavedFolder, savedAtMs = 0 }: WantedFolder,
): Version | undefined {
  if (unsavedFolder === undefined) return undefined;
  const folder = storedPath(unsavedFolder);
  return files.find(
    ({ pathThere: path, changedAtMs }) =>
      changedAtMs > savedAtMs && isWithin(path, folder) && mayBeSave(path) && !BYPRODUCT.test(path),
  );
}

/** A named mark vouches for its own folder, into which a link may lead, and for older files. */
function findUnmarked(files: readonly Version[], mark: Version | undefined): Version | undefined {
  return (
    mark &&
    files.find(
      ({ pathThere, changedAtMs }) =>
        changedAtMs > mark.changedAtMs && !isWithin(pathThere, parentPath(mark.pathThere)),
    )
  );
}

/** The versions of each path, of which a gang with separate folders may have several. `list` reads the parts' `TREE_CHANGES_NAME`. */
async function listVersions(
  parts: readonly OpenPart[],
): Promise<{ readonly versions: Map<string, readonly Version[]>; readonly list: () => Promise<string> }> {
  const [versions, lists]: [Version[], Version[]] = [[], []];
  for (const part of parts) {
    const [manifest, prefix] = [await fetchManifest(part.stream), storedPath(part.prefix)];
    for await (const file of listFiles(part.stream)) {
      if (file.path === REBOOT_MARK)
        throw new UnreadableResults(
          "they may be truncated, because their node rebooted before it had synced them",
        );
      if (file.path === CODE + TREE_CHANGES_NAME && file.link === "")
        lists.push({ ...file, pathThere: file.path, part, blocks: undefined });
      if (!isShown(file) || (part.except !== undefined && file.path.startsWith(part.except))) continue;
      const blocks = file.blocks ?? manifest.find(file.path, file)?.blocks;
      versions.push({ ...file, path: prefix + file.path, pathThere: file.path, part, blocks });
    }
  }
  return { versions: Map.groupBy(versions, ({ path }) => path), list: () => readText(lists) };
}

/** In latin1, with a zero after each file. */
async function readText(files: readonly Version[]): Promise<string> {
  const reader = new ReadAhead(files);
  let text = "";
  for (const file of files) {
    for await (const piece of reader.read(file)) text += piece.toString("latin1");
    text += "\0";
  }
  return text;
}

/** The files and links of the first path that has any, each with its path in the new tree. */
async function chooseEntries(
  versions: ReadonlyMap<string, readonly Version[]>,
  paths: readonly string[],
): Promise<readonly Version[]> {
  const findLink = (ofPath: readonly Version[]): string =>
    ofPath.reduce((newest, one) => (one.changedAtMs > newest.changedAtMs ? one : newest)).link;
  const listing = new Map(versions.entries().map(([path, ofPath]) => [path, findLink(ofPath)]));
  const selections = paths.values().map((path) => selectFolder(listing, storedPath(path)));
  const entries: Version[] = [];
  for (const { path, source, link } of selections.find(({ length }) => length > 0) ?? []) {
    const renamed = (versions.get(source) ?? []).map((one) => ({ ...one, path }));
    const chosen = await chooseAmongNodes(path, renamed, isEqual);
    entries.push(...chosen.map((one) => (one.link === "" || link === "" ? one : { ...one, link })));
  }
  return entries.toSorted(byPath);
}

async function isEqual(one: Version, other: Version): Promise<boolean> {
  if (one.link !== other.link || one.size !== other.size) return false;
  if (one.blocks !== undefined && one.blocks.join() === other.blocks?.join()) return true;
  return (await digestFile(one)) === (await digestFile(other));
}

async function digestFile(file: Version): Promise<string> {
  const hash = createHash("sha256");
  for await (const piece of new ReadAhead([file]).read(file)) hash.update(piece);
  return hash.digest("hex");
}

/** Reads files in their order, and requests many pieces ahead. */
class ReadAhead {
  readonly #requests: Iterator<{ readonly length: number; readonly reply: Promise<Buffer> }, void>;
  readonly #window: { readonly length: number; readonly reply: Promise<Buffer> }[] = [];
  readonly #onBytes: (bytes: number) => void;
  #windowBytes = 0;

  constructor(files: readonly Version[], onBytes: (bytes: number) => void = () => undefined) {
    this.#onBytes = onBytes;
    this.#requests = files.values().flatMap(function* ({ part, pathThere: path, size }) {
      for (let offset = 0; offset < size; offset += BLOCK_BYTES) {
        const length = Math.min(BLOCK_BYTES, size - offset);
        yield { length, reply: part.stream.request({ verb: "read", path, offset, length }) };
      }
    });
  }

  /** Each piece is valid until the next is asked for. */
  async *read({ pathThere, size }: Version): AsyncGenerator<Buffer, void> {
    for (let offset = 0; offset < size; offset += BLOCK_BYTES) {
      const piece = await this.#take().catch((error: unknown) => {
        throw error instanceof Interrupted
          ? error
          : new UnreadableResults(`${shownPath(pathThere)}: ${errorMessage(error)}`);
      });
      this.#onBytes(piece.length);
      yield piece;
      releaseBuffer(piece);
    }
  }

  async #take(): Promise<Buffer> {
    await shareThread();
    while (this.#windowBytes < WINDOW_BYTES && this.#window.length < REQUESTS_AT_ONCE) {
      const { value: request } = this.#requests.next();
      if (request === undefined) break;
      this.#window.push(request);
      this.#windowBytes += request.length;
    }
    const { length = 0, reply } = this.#window.shift() ?? {};
    this.#windowBytes -= length;
    const piece = await reply;
    if (piece?.length !== length) throw new Error("the file has changed since it was listed");
    return piece;
  }
}

class HoldsValue extends Error {}

async function* maskValues(mask: Mask, pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void> {
  const masked = new MaskedPieces(mask, 0, 0);
  for await (const piece of pieces) yield masked.take(piece);
  yield masked.end();
}

async function* refuseValues(mask: Mask, pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void> {
  let bytes = Buffer.alloc(0);
  for await (const piece of pieces) {
    bytes = Buffer.concat([bytes.subarray(-mask.reachBytes), piece]);
    if (mask.bytes(bytes) !== bytes) throw new HoldsValue();
    yield piece;
  }
}
