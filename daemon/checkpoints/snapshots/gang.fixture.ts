import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { StoredTree } from "../../artifacts/trees/block-store.ts";
import { loadBlake3 } from "../../../transfer/digest.ts";
import { pathOnDisk } from "../../../transfer/manifest.ts";
import { scanFolder } from "../../artifacts/trees/scan-folder.ts";
import type { SaveName } from "../../../model/job/checkpoint.ts";
import { CheckpointDirectory, type DirectoryCapture, type Observation } from "./checkpoint-directory.ts";
import { isPreparation } from "../beside/preparation.ts";
import { levelNodes } from "./marks.ts";
import { mergeNodes, RESTORED, type NodeEntry } from "../gang/merge.ts";
import type { RestoreSource } from "../restoring/restore-directory.ts";
import {
  decideSnapshot,
  hasChanged,
  holdsAll,
  needsPin,
  type NodeObservation,
} from "../gang/snapshot-policy.ts";

await loadBlake3();

const ignore = (): void => undefined;

interface GangOptions {
  readonly keepsCopy?: boolean;
  readonly restartsFresh?: true;
  readonly exclude?: readonly string[];
  /** Runs in each attempt, once the directory is restored. */
  readonly setUp?: (gang: TestGang) => void;
}

/** Real checkpoint directories of a gang, in virtual time. Its nodes have one block store in place of a network. */
export class TestGang implements Disposable {
  readonly root = fs.mkdtempSync(join(fs.existsSync("/dev/shm") ? "/dev/shm" : tmpdir(), "gm-gang-"));
  readonly store = join(this.root, "store");
  /** The id of the newest checkpoint. */
  newest: string | null = null;
  /** Of the newest snapshot. */
  captures: readonly DirectoryCapture[] = [];
  /** The newest restore's deletions from the copy. */
  deleted: readonly string[] = [];
  size: number;
  /** The checkpoint directory, in the copy. */
  directory = "out";
  keepsCopy: boolean;
  /** In the attempt's folder. */
  readonly #copyName: string;
  readonly #setUp: (gang: TestGang) => void;
  /** The processes that write on any node. */
  pids: readonly number[] = [];
  exclude: readonly string[] | undefined;
  saveNames: readonly SaveName[] | undefined;
  /** Its folder is on tmpfs for speed alone, and stands for a disk. */
  rereads: boolean | undefined = false;
  readonly #spec: Pick<GangOptions, "restartsFresh">;
  /** The label of the newest checkpoint. */
  #before: readonly { readonly attempt: number; readonly isPreparation?: true }[] = [];
  #now = 0;
  #sameAt = 0;
  #attempt = 0;
  #generation = RESTORED;
  #nodes: CheckpointDirectory[] = [];
  #taken: readonly NodeObservation[] = [];
  #marked: readonly NodeObservation[] = [];

  constructor(size: number, ship: (gang: TestGang) => void = ignore, options: GangOptions = {}) {
    this.size = size;
    this.#spec = options;
    this.keepsCopy = options.keepsCopy ?? false;
    this.#copyName = this.keepsCopy ? "code" : "";
    this.exclude = options.exclude;
    this.#setUp = options.setUp ?? ignore;
    this.restart(ship);
  }

  /** Begins the next attempt. `ship` writes the files that come with the job. `imports` has a checkpoint for each node. */
  restart(
    ship: (gang: TestGang) => void = ignore,
    hasNewCode = false,
    imports: readonly RestoreSource[] = [],
  ): void {
    [this.#attempt, this.#generation] = [this.#attempt + 1, RESTORED];
    ship(this);
    this.restartDaemons();
    const id = this.#before[0]?.isPreparation ? null : this.newest;
    for (const [index, node] of this.#nodes.entries())
      node.prepare(imports[index] ?? (id === null ? null : { id, hasNewCode }));
    this.#setUp(this);
    this.deleted = this.#nodes.flatMap((node) => node.restoreBeside());
  }

  restartDaemons(): void {
    this.#sameAt = this.#now;
    [this.#taken, this.#marked] = [[], []];
    this.#nodes = Array.from({ length: this.size }, (_, node) => {
      const [folder, attemptDir] = [this.path(node, ""), this.#attemptDir(node)];
      const [copy, mark] = [join(attemptDir, this.#copyName), join(attemptDir, "mark")];
      fs.mkdirSync(copy, { recursive: true });
      const options = {
        store: this.store,
        attempt: `${node}.${this.#attempt}`,
        node,
        attemptDir,
        rereads: this.rereads,
        folder,
        mark,
        exclude: this.exclude,
        saveNames: this.saveNames,
        ...(this.keepsCopy && { copy: { folder: copy, exclude: this.exclude }, savers: this.size }),
      };
      return new CheckpointDirectory(options, () => this.#now);
    });
  }

  path(node: number, path: string): string {
    return join(this.#attemptDir(node), this.#copyName, this.directory, path);
  }

  #attemptDir(node: number): string {
    return join(this.root, `${node}.${this.#attempt}`);
  }

  write(node: number, path: string, content: string | Buffer): void {
    this.awaitTick();
    fs.mkdirSync(dirname(this.path(node, path)), { recursive: true });
    fs.writeFileSync(this.path(node, path), content);
  }

  mark(node: number): void {
    this.awaitTick();
    fs.writeFileSync(join(this.#attemptDir(node), "mark"), "");
  }

  /** Virtual seconds take no time, so the file system's own clock must be seen to move. */
  awaitTick(): void {
    const touch = (): number => {
      fs.writeFileSync(join(this.root, "clock"), "");
      return fs.statSync(join(this.root, "clock")).ctimeMs;
    };
    for (const before = touch(); touch() === before;);
  }

  observe(node: number): Observation {
    return this.#nodes[node]!.observe(true, {
      pids: this.pids,
      hasSucceeded: false,
      haveSaversExited: false,
    });
  }

  /** Scans now and after this time, and takes a snapshot if one is due. Returns whether there is a new checkpoint. */
  pass(ms: number, duringCopy: () => void = ignore): boolean {
    this.#now += 1;
    for (const node of this.#nodes.keys()) this.observe(node);
    this.#now += ms;
    const nodes = this.#nodes.map((_, node) => ({
      ...this.observe(node),
      ranks: "running" as const,
      cutOffMs: 0,
    }));
    if (!hasChanged({ nodes, taken: this.#taken })) this.#sameAt = this.#now;
    const decision = decideSnapshot({
      automatic: true,
      nodes,
      taken: this.#taken,
      marked: this.#marked,
      pendingMs: 0,
      staleMs: this.#now - this.#sameAt,
    });
    if (decision.kind !== "snapshot") return false;
    const generation = this.#generation + 1;
    const isPinned = needsPin(nodes, decision);
    const isDeclared = decision.declaredBy !== undefined;
    const requests = nodes.map((seen, index) => ({
      ...seen,
      generation,
      at: decision.at[index]!,
      isPinned,
      isDeclared,
    }));
    // The writers stand still during this call.
    for (const [index, node] of isPinned ? this.#nodes.entries() : [])
      if (node.pin({ ...requests[index]!, ranks: "running" }, this.pids) !== "pinned")
        node.pin({ ...requests[index]!, ranks: "frozen, last" }, this.pids);
    const captures = this.#nodes.map((node, index) => node.capture(requests[index]!, this.pids, duringCopy)!);
    this.captures = captures;
    const all = captures.map(({ id }, node) => [
      ...new StoredTree(this.store, `${node}.${this.#attempt}.${generation}`).entries<NodeEntry>(id),
    ]);
    const level = decision.at.includes("mark")
      ? levelNodes(
          all,
          captures.some(({ isSaving }) => isSaving),
        )
      : all;
    if (level === null) return false;
    if (decision.declaredBy === "mark") this.#marked = nodes;
    if (holdsAll(nodes, decision)) this.#taken = nodes;
    this.#sameAt = this.#now;
    if (!captures.some(({ isNew }) => isNew)) return false;
    const facts = { spec: this.#spec, before: this.#before, seen: nodes, captures };
    this.#before = [{ attempt: this.#attempt, ...(isPreparation(facts) && { isPreparation: true }) }];
    const merged = [...mergeNodes(level)];
    const id = new StoredTree(this.store, "merge").create().writeManifest(merged);
    const tree = new StoredTree(this.store, id).create();
    tree.writeManifest(merged);
    for (const entry of merged)
      if (entry.kind === "file") for (const block of entry.blocks) tree.adopt(block);
    [this.newest, this.#generation] = [id, generation];
    return true;
  }

  /** The contents of a node's files, and `-> TARGET` for links. */
  files(node: number, below = ""): Record<string, string> {
    const folder = this.path(node, below);
    const entries = [...scanFolder(folder).values()].filter(({ kind }) => kind !== "folder");
    return Object.fromEntries(
      entries.map(({ path, target }) => [
        path,
        target === "" ? fs.readFileSync(pathOnDisk(folder, path), "latin1") : `-> ${target}`,
      ]),
    );
  }

  /** The names of each of a node's files, such as `best=last`. */
  names(node: number): readonly string[] {
    const paths = Object.keys(this.files(node)).toSorted();
    const byInode = Map.groupBy(paths, (path) => fs.lstatSync(this.path(node, path)).ino);
    return Array.from(byInode.values(), (names) => names.join("="));
  }

  [Symbol.dispose](): void {
    fs.rmSync(this.root, { recursive: true, force: true });
  }
}
