import { setTimeout as sleep } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import type { CaptureDirectoryReply__Output } from "../../proto/gen/gpumesh/v1/CaptureDirectoryReply.ts";
import type { DirectoryObservation__Output } from "../../proto/gen/gpumesh/v1/DirectoryObservation.ts";
import type { PinDirectoryReply__Output } from "../../proto/gen/gpumesh/v1/PinDirectoryReply.ts";
import { backoffMs } from "../../runtime/backoff.ts";
import { errorMessage, hasErrorCode } from "../../runtime/errors.ts";
import { supports } from "../../scheduler/model/format.ts";
import { NOT_REPLICATED, savingNodes, type CheckpointRecord } from "../../scheduler/model/job/checkpoint.ts";
import { entryKey } from "../agent/ledger.ts";
import { callPeer } from "../mesh/call-peer.ts";
import type { Transfers } from "../artifacts/streams/transfers.ts";
import { NoLeader, type MeshAccess } from "../mesh/leader-client.ts";
import type { CaptureRequest, PinOutcome, PinRequest } from "./checkpoint-directory.ts";
import type { MergedTree } from "./checkpoint-worker.ts";
import { coordinateSnapshots, NodeSilent } from "./coordinator.ts";
import type { Capture } from "./directory-snapshot.ts";
import { RESTORED } from "./merge.ts";
import { GangPin, type Pinnable } from "./pin-gang.ts";
import { reportCheckpoint } from "./report-checkpoint.ts";
import { classifySnapshot, type Decision, type NodeObservation } from "./snapshot-policy.ts";
import { findStraySave } from "./stray-saves.ts";
import type { PinAction, WatchedDirectory } from "./watched-directory.ts";

const LOOK_EVERY_MS = 300;
/** So the first node of a large gang makes at most a hundred calls a second. */
const LOOK_EVERY_MS_PER_NODE = 10;
const RELEASE_MS_MAX = 60_000;
const STRAY_SAVES = { firstMs: 5_000, maxMs: 120_000 };
const INEXACT =
  "the checkpoint directory is too large for an atomic snapshot, so constantly changing files may be slightly newer than the checkpoint: exclude them with --checkpoint-exclude";

type Snapshot = Extract<Decision, { readonly kind: "snapshot" }>;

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
  readonly #pin = new GangPin();
  /** Of the last snapshot. After a restore from a backup, the leader knows only an older one. */
  #generation = RESTORED;
  #hasSaved = false;
  #isUnreadReported = false;
  /** As from `findStraySave`. */
  #straySave = "";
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
    if (this.#canForce && entry.attempt.from === undefined) this.#watchForStraySaves().catch(() => undefined);
    await coordinateSnapshots(
      {
        automatic: entry.spec.checkpoint?.automatic === true,
        canForce: this.#canForce,
        observe: () => this.#observeAll(),
        snapshot: (nodes, decision) =>
          this.#snapshot(nodes, decision).finally(() => (this.#isCopying = false)),
        reportProblem: (problem) => reportCheckpoint(this.#mesh, entry, { problem }),
        endsAt: () => this.#own.endsAt,
        runningMs: this.#own.runningMs,
        everyMs: Math.max(LOOK_EVERY_MS, this.#nodes.length * LOOK_EVERY_MS_PER_NODE),
      },
      this.#signal,
    );
  }

  get #canForce(): boolean {
    return supports(this.#own.entry.attempt, "snapshots");
  }

  /** The last save waits for a leader without limit. Without one, the job could not start again either. */
  async #report(report: Parameters<typeof reportCheckpoint>[2]): ReturnType<typeof reportCheckpoint> {
    for (;;)
      try {
        return await reportCheckpoint(this.#mesh, this.#own.entry, report);
      } catch (error) {
        const isLeaderless =
          error instanceof NoLeader || hasErrorCode(error, status.UNAVAILABLE, status.DEADLINE_EXCEEDED);
        if (!isLeaderless || this.#own.endsAt === null || this.#signal.aborted) throw error;
      }
  }

  async #observeAll(): Promise<readonly NodeObservation[]> {
    const nodes = await Promise.all(this.#nodes.map((node) => this.#observe(node)));
    const uses = new Set(nodes.map(({ restored }) => restored));
    // This comes before the snapshots that would push that checkpoint out.
    if (this.#canForce && uses.has("replaced") && !uses.has("") && !this.#isUnreadReported) {
      await reportCheckpoint(this.#mesh, this.#own.entry, { isUnread: true });
      this.#isUnreadReported = true;
    }
    return nodes;
  }

  async #watchForStraySaves(): Promise<void> {
    const sinceMs = Date.now();
    for (let looks = 1; this.#straySave === ""; looks++) {
      await sleep(backoffMs(STRAY_SAVES, looks), undefined, { signal: this.#signal });
      if (this.#hasSaved) return;
      this.#straySave = await findStraySave(this.#own.place, sinceMs);
    }
    if (!this.#hasSaved) await reportCheckpoint(this.#mesh, this.#own.entry, { problem: this.#straySave });
  }

  /** Has each node store its directory. Null if the moment has passed. */
  async #captureAll(
    seen: readonly NodeObservation[],
    { at, isForced }: Snapshot,
    generation: number,
  ): Promise<{ readonly captures: readonly Capture[]; readonly problem: string } | null> {
    const requests = this.#nodes.map((node, index) => {
      const { version = 0, revision = 0 } = seen[index] ?? {};
      return { node, generation, at: at[index] ?? "quiet", version, revision };
    });
    const needsPin = this.#canForce && !at.includes("mark") && !at.includes("exit");
    const outcome = needsPin ? await this.#pin.pin(requests.map((request) => this.#pinnable(request))) : null;
    // A finished save does not wait for an instant at which the logs stand still.
    if (
      outcome === "saving" ||
      (outcome === "busy" && (isForced || (await this.#observeAll()).some(({ hasMaps }) => hasMaps)))
    )
      return null;
    const captures = await Promise.all(
      requests.map((request) => this.#capture(request.node, { ...request, isPinned: outcome === "pinned" })),
    );
    return captures.every((capture) => capture !== null)
      ? { captures, problem: outcome === "busy" ? INEXACT : "" }
      : null;
  }

  async #snapshot(seen: readonly NodeObservation[], decision: Snapshot): Promise<boolean> {
    const { entry } = this.#own;
    const { number: attempt, from } = entry.attempt;
    this.#isCopying = true;
    const savedAt = Date.now();
    const before = await this.#report({});
    const last = before.steps.findLast((step) => step.attempt === attempt);
    const generation = Math.max(last?.snapshot?.generation ?? RESTORED, this.#generation) + 1;
    this.#hasSaved ||= before.steps.some(({ snapshot }) => snapshot?.kind !== "minor");
    const captured = await this.#captureAll(seen, decision, generation);
    if (captured === null) return false;
    const { captures } = captured;
    if (!captures.some(({ isNew }) => isNew)) return true;

    const isMarked = decision.at.includes("mark");
    const earlier = this.#uncommitted;
    this.#uncommitted = [];
    try {
      const tree = await this.#gather(captures, generation, isMarked);
      if (tree === null) return false;
      const kind = isMarked
        ? "marked"
        : classifySnapshot(captures, tree.bytes, {
            isForced: decision.isForced === true,
            isFirstAfterRestore: from !== undefined && last === undefined,
          });
      this.#hasSaved ||= kind !== "minor";
      const name = `${entryKey(entry)}.${generation}`;
      const heldBy = (holders: readonly string[]): CheckpointRecord => ({
        name,
        at: savedAt,
        attempt,
        parts: [{ id: tree.id, bytes: tree.bytes, nodes: holders }],
        snapshot: { generation, kind },
        ...(supports(entry.attempt, "savedBytes") && { savedBytes: tree.savedBytes }),
        ...(supports(entry.attempt, "sharedFolder") && tree.gang.writers > 1 && { gang: tree.gang }),
      });
      const labelJson = JSON.stringify({ job: entry.job, step: heldBy([this.#mesh.self]) });
      await this.#mesh.transfers.label(tree.id, labelJson);
      const { others, problem } = await this.#replicate(tree.id, labelJson, before.candidates);
      const isRunning = seen.some(({ ranks }) => ranks === "running");
      // Repair adds the second copy. Before format 5, this one could push the replicated checkpoints out.
      if (problem !== "" && isRunning && !supports(entry.attempt, "deletionGate")) throw new Error(problem);
      const nodes = [this.#mesh.self, ...others];
      const step = heldBy(nodes);
      const after = await this.#report({
        step,
        problem: (isRunning && problem) || (this.#hasSaved ? captured.problem : this.#straySave),
      });
      this.#generation = generation;
      const dropped = before.steps.filter((old) => !after.steps.some((kept) => kept.name === old.name));
      this.#release(this.#uncommitted.filter(({ node }) => !nodes.includes(node)));
      this.#release(dropped.flatMap(copiesOfStep));
      this.#uncommitted = [];
      const isWhole = (kind === "quiet" || kind === "marked") && !tree.gang.split;
      if (entry.spec.shared === false && isWhole && isRunning && others.length > 0)
        await this.#prune(generation, tree.leftovers);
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
  ): Promise<MergedTree | null> {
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
      await transfers.discard([name]);
    }
  }

  /** The node that now holds the tree too; none if the mesh has no other, or with a problem. */
  async #replicate(
    id: string,
    labelJson: string,
    candidates: readonly string[],
  ): Promise<{ readonly others: readonly string[]; readonly problem: string }> {
    const { peers, self } = this.#mesh;
    const faults: string[] = [];
    for (const node of candidates) {
      this.#uncommitted = [...this.#uncommitted, { id, node }];
      try {
        await callPeer(peers, node, this.#signal, ({ peer }, done) =>
          peer.keepTree({ id, from: [self], labelJson }, done),
        );
        return { others: [node], problem: "" };
      } catch (error) {
        faults.push(errorMessage(error));
      }
    }
    return {
      others: [],
      problem: faults.length === 0 ? "" : `${NOT_REPLICATED}: ${faults.join("; ")}`,
    };
  }

  /** A node that fails at this is asked again after the next save. */
  async #prune(generation: number, leftovers: MergedTree["leftovers"]): Promise<void> {
    const { peers, self } = this.#mesh;
    const attempt = entryKey(this.#own.entry);
    await Promise.allSettled(
      this.#nodes.map(async (node, index) => {
        const folders = [...(leftovers[index] ?? [])];
        if (folders.length === 0) return;
        if (node === self) return this.#own.prune(generation, folders);
        await callPeer(peers, node, this.#signal, ({ peer }, done) =>
          peer.pruneDirectory({ attempt, generation, folders }, done),
        );
      }),
    );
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

  #pinnable({ node, ...request }: Omit<PinRequest, "ranks"> & { readonly node: string }): Pinnable {
    const act = async (action: PinAction): Promise<PinOutcome> => {
      if (node === this.#mesh.self) return this.#own.pin(action, request);
      const asked = { attempt: entryKey(this.#own.entry), ...request, action };
      const reply = await callPeer<PinDirectoryReply__Output>(
        this.#mesh.peers,
        node,
        this.#signal,
        ({ peer }, done) => peer.pinDirectory(asked, done),
      );
      return reply.outcome as PinOutcome;
    };
    return { pin: act, freeze: () => act("freeze"), unpin: () => act("unpin") };
  }

  async #capture(
    node: string,
    request: CaptureRequest & { readonly isPinned: boolean },
  ): Promise<Capture | null> {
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
