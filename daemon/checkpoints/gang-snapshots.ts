import type { CaptureDirectoryReply__Output } from "../../proto/gen/gpumesh/v1/CaptureDirectoryReply.ts";
import type { DirectoryObservation__Output } from "../../proto/gen/gpumesh/v1/DirectoryObservation.ts";
import { errorMessage } from "../../runtime/errors.ts";
import { savingNodes, type CheckpointRecord } from "../../scheduler/model/job/checkpoint.ts";
import { entryKey } from "../agent/ledger.ts";
import { callPeer } from "../mesh/call-peer.ts";
import type { Transfers } from "../artifacts/streams/transfers.ts";
import type { MeshAccess } from "../mesh/leader-client.ts";
import type { Capture, CaptureRequest } from "./checkpoint-directory.ts";
import { coordinateSnapshots, NodeSilent } from "./coordinator.ts";
import { RESTORED } from "./merge.ts";
import { reportCheckpoint } from "./report-checkpoint.ts";
import type { NodeObservation } from "./snapshot-policy.ts";
import type { WatchedDirectory } from "./watched-directory.ts";

const LOOK_EVERY_MS = 300;
/** So the first node of a large gang makes at most a hundred calls a second. */
const LOOK_EVERY_MS_PER_NODE = 10;
const RELEASE_MS_MAX = 60_000;

/** A tree on a node. */
interface Copy {
  readonly id: string;
  readonly node: string;
}

/**
 * The first node's work for its gang. Each node stores its own directory. This one merges the manifests, fetches the blocks
 * that it lacks, has a second node fetch the whole, and only then tells the leader.
 */
export class GangSnapshots {
  readonly #mesh: MeshAccess & { readonly transfers: Transfers };
  readonly #own: WatchedDirectory;
  readonly #signal: AbortSignal;
  /** The nodes that save, this one first. */
  readonly #nodes: readonly string[];
  /** Copies that the leader does not know of. Those of a failed try stay until the next has used their blocks. */
  #uncommitted: readonly Copy[] = [];
  #isCopying = false;

  constructor(
    mesh: MeshAccess & { readonly transfers: Transfers },
    own: WatchedDirectory,
    signal: AbortSignal,
  ) {
    this.#mesh = mesh;
    this.#own = own;
    this.#signal = signal;
    const { spec, attempt } = own.entry;
    const count = spec.checkpoint === undefined ? 0 : savingNodes(spec.checkpoint, attempt.parts.length);
    this.#nodes = attempt.parts.slice(0, count).map(({ node }) => node);
  }

  get isCopying(): boolean {
    return this.#isCopying;
  }

  needs(tree: string): boolean {
    return this.#uncommitted.some(({ id }) => id === tree);
  }

  async run(): Promise<void> {
    const { entry } = this.#own;
    await coordinateSnapshots(
      {
        automatic: entry.spec.checkpoint?.automatic === true,
        observe: () => Promise.all(this.#nodes.map((node) => this.#observe(node))),
        snapshot: (nodes, at) => this.#snapshot(nodes, at).finally(() => (this.#isCopying = false)),
        reportProblem: (problem) => reportCheckpoint(this.#mesh, entry, { problem }),
        endsAt: () => this.#own.endsAt,
        runningMs: this.#own.runningMs,
        everyMs: Math.max(LOOK_EVERY_MS, this.#nodes.length * LOOK_EVERY_MS_PER_NODE),
      },
      this.#signal,
    );
  }

  async #snapshot(seen: readonly NodeObservation[], at: readonly CaptureRequest["at"][]): Promise<boolean> {
    const { entry } = this.#own;
    const { number: attempt, from } = entry.attempt;
    this.#isCopying = true;
    const savedAt = Date.now();
    const before = await reportCheckpoint(this.#mesh, entry, {});
    const last = before.steps.findLast((step) => step.attempt === attempt);
    const generation = (last?.snapshot?.generation ?? RESTORED) + 1;
    const captures = await Promise.all(
      this.#nodes.map((node, index) =>
        this.#capture(node, { generation, at: at[index] ?? "quiet", version: seen[index]?.version ?? 0 }),
      ),
    );
    if (!captures.every((capture) => capture !== null)) return false;
    if (!captures.some(({ isNew }) => isNew)) return true;

    const isMarked = at.includes("mark");
    const earlier = this.#uncommitted;
    this.#uncommitted = [];
    try {
      const tree = await this.#gather(captures, generation, isMarked);
      if (tree === null) return false;
      const newBytes = captures.reduce((sum, capture) => sum + capture.newBytes, 0);
      const isStartUp =
        from !== undefined && last === undefined && newBytes < Math.min(1e6, tree.bytes / 100);
      const kind = isMarked ? "marked" : newBytes === 0 || isStartUp ? "minor" : "quiet";
      const name = `${entryKey(entry)}.${generation}`;
      const heldBy = (holders: readonly string[]): CheckpointRecord => ({
        name,
        at: savedAt,
        attempt,
        parts: [{ ...tree, nodes: holders }],
        snapshot: { generation, kind },
      });
      const labelJson = JSON.stringify({ job: entry.job, step: heldBy([this.#mesh.self]) });
      await this.#mesh.transfers.label(tree.id, labelJson);
      const nodes = [this.#mesh.self, ...(await this.#replicate(tree.id, labelJson, before.candidates))];
      const step = heldBy(nodes);
      const after = await reportCheckpoint(this.#mesh, entry, { step });
      const dropped = before.steps.filter((old) => !after.steps.some((kept) => kept.name === old.name));
      this.#release(this.#uncommitted.filter(({ node }) => !nodes.includes(node)));
      this.#release(dropped.flatMap(copiesOfStep));
      this.#uncommitted = [];
      return true;
    } finally {
      this.#release(earlier.filter(({ id }) => !this.needs(id)));
    }
  }

  /** Brings the merged tree onto this node. Null if the nodes are at different saves. */
  async #gather(
    captures: readonly Capture[],
    generation: number,
    isMarked: boolean,
  ): Promise<{ readonly id: string; readonly bytes: number } | null> {
    const { transfers, self } = this.#mesh;
    const context = { signal: this.#signal };
    const attempt = entryKey(this.#own.entry);
    const [name, nameThere] = [`${attempt}.merge`, `${attempt}.${generation}`];
    try {
      for (const [index, { id }] of captures.entries()) {
        const from = this.#nodes.slice(index, index + 1);
        await transfers.fetch({ id, from, name, nameThere, manifestOnly: true }, context);
      }
      const marks = isMarked ? { isSaving: captures.some(({ isSaving }) => isSaving) } : null;
      const tree = await this.#own.merge({
        store: transfers.store,
        name,
        ids: captures.map(({ id }) => id),
        marks,
      });
      if (tree === null) return null;
      this.#uncommitted = [{ id: tree.id, node: self }];
      await transfers.fetch({ id: tree.id, from: this.#nodes, nameThere }, context);
      return tree;
    } catch (error) {
      throw new Error(`node ${self} cannot collect the checkpoint: ${errorMessage(error)}`, { cause: error });
    } finally {
      await transfers.remove([name]);
    }
  }

  /** The node that now holds the tree too; none if the mesh has no other. */
  async #replicate(id: string, labelJson: string, candidates: readonly string[]): Promise<readonly string[]> {
    const { peers, self } = this.#mesh;
    const faults: string[] = [];
    for (const node of candidates) {
      this.#uncommitted = [...this.#uncommitted, { id, node }];
      try {
        await callPeer(peers, node, this.#signal, ({ peer }, done) =>
          peer.keepTree({ id, from: [self], labelJson }, done),
        );
        return [node];
      } catch (error) {
        faults.push(errorMessage(error));
      }
    }
    if (faults.length > 0) throw new Error(`no other node takes a copy: ${faults.join("; ")}`);
    return [];
  }

  /** A node that misses this call finds the copy unused later. */
  #release(copies: readonly Copy[]): void {
    for (const { id, node } of copies)
      callPeer(this.#mesh.peers, node, AbortSignal.timeout(RELEASE_MS_MAX), ({ peer }, done) =>
        peer.releaseTree({ id }, done),
      ).catch(() => undefined);
  }

  async #observe(node: string): Promise<NodeObservation> {
    if (node === this.#mesh.self) return this.#own.observe();
    const request = { attempt: entryKey(this.#own.entry) };
    const seen = await callPeer<DirectoryObservation__Output>(
      this.#mesh.peers,
      node,
      this.#signal,
      ({ peer }, done) => peer.observeDirectory(request, done),
    ).catch((error: unknown) => Promise.reject(new NodeSilent(errorMessage(error))));
    if (seen.fault !== "") throw new Error(`node ${node}: ${seen.fault}`);
    return seen as NodeObservation;
  }

  async #capture(node: string, request: CaptureRequest): Promise<Capture | null> {
    if (node === this.#mesh.self)
      return this.#own
        .capture(request, { signal: this.#signal })
        .catch((error: unknown) => Promise.reject(new Error(`node ${node}: ${errorMessage(error)}`)));
    const attempt = entryKey(this.#own.entry);
    const reply = await callPeer<CaptureDirectoryReply__Output>(
      this.#mesh.peers,
      node,
      this.#signal,
      ({ peer }, done) => peer.captureDirectory({ attempt, ...request }, done),
    );
    return reply.id === "" ? null : reply;
  }
}

function copiesOfStep({ parts }: CheckpointRecord): readonly Copy[] {
  return parts.flatMap(({ id, nodes }) => nodes.map((node) => ({ id, node })));
}
