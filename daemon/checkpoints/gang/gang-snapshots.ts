import { setTimeout as sleep } from "node:timers/promises";
import { backoffMs } from "../../../runtime/backoff.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import type { Logger } from "../../../runtime/logger.ts";
import {
  NO_SAVE_BYTES_MAX,
  LARGE_SAVE_BYTES,
  listStoredParts,
  SAVE_NAMES_MAX,
  savingNodes,
  type CheckpointRecord,
  type SaveName,
} from "../../../model/job/checkpoint.ts";
import { defined } from "../../../model/defined.ts";
import { entryKey } from "../../agent/ledger.ts";
import { callPeer } from "../../mesh/call-peer.ts";
import type { Transfers } from "../../artifacts/streams/transfers.ts";
import type { MeshAccess } from "../../mesh/leader-client.ts";
import { warnJob } from "../../mesh/warn-job.ts";
import type {
  DirectoryCapture,
  PinOutcome,
  PinRequest,
  StoreRequest,
} from "../snapshots/checkpoint-directory.ts";
import type { MergedTree } from "../snapshots/checkpoint-worker.ts";
import { isPreparation } from "../beside/preparation.ts";
import { coordinateSnapshots, NodeSilent } from "./coordinator.ts";
import { GangSilence } from "./gang-silence.ts";
import { RESTORED } from "./merge.ts";
import { GangPin, type Pinnable } from "./pin-gang.ts";
import { PartReplication, type TreeCopy } from "./replicate-parts.ts";
import { isLeaderless, reportCheckpoint } from "../report-checkpoint.ts";
import {
  hasChanged,
  classifySnapshot,
  needsPin,
  type Snapshot,
  type NodeObservation,
} from "./snapshot-policy.ts";
import { mergeSaveNames } from "../watching/names-of-saves.ts";
import { findStraySave } from "../watching/stray-saves.ts";
import type { PinAction, WatchedDirectory } from "../snapshots/watched-directory.ts";
import { isPassedOver } from "../../../model/job/declared-saves.ts";
import { findLastSnapshot, labelKeptSave, labelSnapshot, type LabelInput } from "./snapshot-labels.ts";

const OLD_SAVES_FACTOR = 2.5;
const RELEASE_MS_MAX = 60_000;
const STRAY_SAVES = { firstMs: 5_000, maxMs: 120_000 };
const INEXACT =
  "the checkpoint directory is too large for an atomic snapshot, so constantly changing files may be slightly newer than the checkpoint: exclude them with --checkpoint-exclude";

type Mesh = MeshAccess & {
  readonly transfers: Transfers;
  readonly log: Logger;
  readonly ending: AbortSignal;
};

/** All that is known of a snapshot before any node stores it. */
interface SnapshotPlan extends LabelInput {
  /** Its beginning by `performance.now`. */
  readonly beganMs: number;
  readonly generation: number;
  readonly isFirstAfterRestore: boolean;
  /** Some ranks have not ended, so this is not the last snapshot. */
  readonly isRunning: boolean;
  /** For each node: the bytes that it has saved since the last snapshot, and the candidates for their second copy. */
  readonly savedBytes: readonly number[];
  readonly partners: readonly (readonly string[])[];
}

interface Captured {
  readonly captures: readonly DirectoryCapture[];
  readonly problem: string;
}

type Description = Omit<CheckpointRecord, "parts" | "copy">;

/**
 * The first node's work for its gang. Each node stores its own directory. This one merges the manifests, has each part
 * replicated, and only then tells the leader.
 */
export class GangSnapshots {
  readonly #mesh: Mesh;
  readonly #own: WatchedDirectory;
  readonly #signal: AbortSignal;
  /** The name of the tree on this node that has the manifests of all parts during a snapshot. */
  readonly #manifests: string;
  /** The nodes that save, this one first. */
  readonly #nodes: readonly string[];
  /** Copies that the leader does not know of. Those of a failed try stay until the next has used their blocks. */
  #uncommitted: readonly TreeCopy[] = [];
  readonly #pin = new GangPin();
  /** Of the last snapshot. After a restore from a backup, the leader knows only an older one. */
  #generation = RESTORED;
  /** The job's newest checkpoints that are not minor. */
  #saves: readonly Description[] = [];
  /** The warning that came with the newest snapshot. */
  #problem = "";
  #isUnreadReported = false;
  #hasWarnedOfMark = false;
  /** As the leader knows it; null before the first report. */
  #reading: { readonly awaitsRead: boolean; readonly hasRead: boolean } | null = null;
  /** As from `findStraySave`. */
  #straySave = "";
  #isCopying = false;
  readonly #stored = Promise.withResolvers<void>();
  #isLastSaveStored = false;
  /** Each node's `savedBytes` at the last snapshot. */
  #savedBytes: readonly number[] = [];

  constructor(mesh: Mesh, own: WatchedDirectory, signal: AbortSignal) {
    this.#mesh = mesh;
    this.#own = own;
    this.#signal = signal;
    const { spec, attempt } = own.entry;
    this.#manifests = `${entryKey(own.entry)}.merge`;
    const count = spec.checkpoint === undefined ? 0 : savingNodes(spec.checkpoint, attempt.parts.length);
    this.#nodes = attempt.parts.slice(0, count).map(({ node }) => node);
  }

  get isCopying(): boolean {
    return this.#isCopying;
  }

  /** All ranks have ended, and each node has its part of their last save in its store. Only the copies are missing. */
  get isLastSaveStored(): boolean {
    return this.#isLastSaveStored;
  }

  /** Resolves then; it may never. */
  get lastSaveIsStored(): Promise<void> {
    return this.#stored.promise;
  }

  needs(tree: string): boolean {
    return this.#uncommitted.some(({ id }) => id === tree);
  }

  async run(): Promise<void> {
    const { entry } = this.#own;
    const { from } = entry.attempt;
    if (from === undefined || from.isOnlyBeside) this.#watchForStraySaves().catch(() => undefined);
    await this.#warnOfRepeatedLines();
    await coordinateSnapshots(
      {
        automatic: entry.spec.checkpoint?.automatic === true,
        observe: () => this.#observeAll(),
        snapshot: (nodes, decision) =>
          this.#snapshot(nodes, decision).finally(() => (this.#isCopying = false)),
        isMarkStored: (nodes) => this.#isMarkStored(nodes),
        reportProblem: (problem) => reportCheckpoint(this.#mesh, entry, { problem }),
        reportMarksOnNotice: () => this.#reportMarksOnNotice(),
        silence: new GangSilence(this.#mesh, entry),
        endsAt: () => this.#own.endsAt,
        lateStopMs: () => this.#own.lateStopMs,
        runningMs: this.#own.runningMs,
        everyMs: lookEveryMs(this.#nodes.length),
      },
      this.#signal,
    );
  }

  /** The last save waits for a leader without limit. Without one, the job could not start again either. */
  async #report(report: Parameters<typeof reportCheckpoint>[2]): ReturnType<typeof reportCheckpoint> {
    for (;;)
      try {
        return await reportCheckpoint(this.#mesh, this.#own.entry, report);
      } catch (error) {
        if (!isLeaderless(error) || this.#own.endsAt === null || this.#signal.aborted) throw error;
      }
  }

  async #isMarkStored(nodes: readonly NodeObservation[]): Promise<boolean> {
    const marks = nodes.flatMap(({ markedAt }) => markedAt || []);
    if (marks.length === 0) return false;
    const { steps } = await this.#report({});
    const [{ number }, declaredAt] = [this.#own.entry.attempt, Math.floor(Math.min(...marks))];
    const isOfMarks = (step: CheckpointRecord): boolean =>
      step.declaredAt === declaredAt && step.at >= Math.max(...marks);
    return steps.some((step) => step.attempt === number && isOfMarks(step));
  }

  /** The snapshot may have been taken before the nodes knew of the stop, so it is reported again. */
  async #reportMarksOnNotice(): Promise<void> {
    const { number } = this.#own.entry.attempt;
    const { steps } = await this.#report({});
    const step = steps.findLast(({ attempt, snapshot }) => attempt === number && snapshot?.kind === "marked");
    if (step === undefined) return;
    await this.#report({ step: { declaredAt: step.at, ...step, onNotice: true }, problem: this.#problem });
  }

  /** The attempt's newest snapshot has all files already, but was taken before their save was declared. */
  async #declare(last: CheckpointRecord, plan: SnapshotPlan): Promise<void> {
    if (last.snapshot === undefined) return;
    const { hasNewWeights: _, marking: _marking, begunPath: _path, ...facts } = last;
    const kind = last.snapshot.kind === "marked" ? "marked" : "quiet";
    const step = { ...facts, snapshot: { ...last.snapshot, kind }, ...labelSnapshot(plan) } as const;
    await this.#report({ step, problem: this.#problem });
  }

  async #observeAll(): Promise<readonly NodeObservation[]> {
    const nodes = await Promise.all(this.#nodes.map((node) => this.#observe(node)));
    const uses = new Set(nodes.map(({ restored }) => restored));
    const mayHaveRead = uses.has("read") || uses.has("");
    // This comes before the snapshots that would push that checkpoint out.
    if (uses.has("replaced") && !mayHaveRead && !this.#isUnreadReported) {
      await reportCheckpoint(this.#mesh, this.#own.entry, { isUnread: true });
      this.#isUnreadReported = true;
    }
    const awaitsRead = !mayHaveRead && (uses.has("unread") || uses.has("replaced"));
    await this.#reportReading(awaitsRead, uses.has("read"));
    await this.#warnOfNamedMark(nodes);
    return nodes;
  }

  /** The lines stay in the job's results, so the warning outlasts that checkpoint. */
  async #warnOfRepeatedLines(): Promise<void> {
    const { entry } = this.#own;
    const { from, format = 0 } = entry.attempt;
    const path = from?.grownLater ?? from?.grown;
    if (path === undefined || format < 11) return;
    const text = `the job resumed with lines in ${path} from after its last mark, so the file has them twice unless the program skips them: check it. To prevent that, write the file as a part of each save`;
    // It rejects only when the daemon ends.
    await warnJob(this.#mesh, entry, "repeatedLines", text).catch(() => undefined);
  }

  /** One node's match is enough for the gang. */
  async #warnOfNamedMark(nodes: readonly NodeObservation[]): Promise<void> {
    const all = nodes.flatMap(({ named }) => named ?? []);
    const matching = all.filter(({ matchedAt }) => matchedAt > 0);
    const text = (matching.length > 0 ? matching : all).find(({ warning }) => warning !== "")?.warning;
    if (text === undefined || this.#hasWarnedOfMark) return;
    this.#hasWarnedOfMark = true;
    await warnJob(this.#mesh, this.#own.entry, "namedMark", text);
  }

  /** A job that saves only at SIGTERM would otherwise be found out only by losing its work a second time. */
  async #reportReading(awaitsRead: boolean, hasRead: boolean): Promise<void> {
    const { entry } = this.#own;
    const isKnown = awaitsRead === this.#reading?.awaitsRead && hasRead === this.#reading.hasRead;
    if (entry.attempt.from === undefined || isKnown) return;
    try {
      await reportCheckpoint(this.#mesh, entry, { awaitsRead, hasRead });
      this.#reading = { awaitsRead, hasRead };
    } catch (error) {
      // The next look tries again.
      if (!isLeaderless(error)) throw error;
    }
  }

  async #watchForStraySaves(): Promise<void> {
    const sinceMs = Date.now();
    for (let looks = 1; ; looks++) {
      await sleep(backoffMs(STRAY_SAVES, looks), undefined, { signal: this.#signal });
      if (holdWork(this.#saves)) return;
      if (this.#straySave !== "") continue;
      const bytesMin = this.#saves.length > 0 ? NO_SAVE_BYTES_MAX : 1;
      this.#straySave = await findStraySave(this.#own.place, sinceMs, bytesMin);
      if (this.#straySave !== "" && !holdWork(this.#saves))
        await reportCheckpoint(this.#mesh, this.#own.entry, { problem: this.#straySave });
    }
  }

  /** False if the moment has passed. */
  async #snapshot(seen: readonly NodeObservation[], decision: Snapshot): Promise<boolean> {
    this.#isCopying = true;
    const plan = await this.#plan(seen, decision);
    using replication = this.#openReplication(plan);
    const captured = await this.#captureAll(plan, replication);
    if (captured === null) return false;
    if (!captured.captures.some(({ isNew }) => isNew)) {
      const last = findLastSnapshot(plan);
      if (last === undefined || decision.declaredBy === undefined) return true;
      if (decision.at.includes("exit")) return this.#declare(last, plan).then(() => true);
      // A guess may have stored the same files, but has not declared them.
      if (last.snapshot?.kind === "marked" && !decision.at.includes("named")) return true;
    }

    const ofFailedTry = this.#uncommitted;
    // This list grows with each copy that is begun.
    this.#uncommitted = replication.copies;
    try {
      return await this.#publish(plan, captured, replication);
    } finally {
      this.#release(ofFailedTry.filter(({ id }) => !this.needs(id)));
      await this.#mesh.transfers.discard([this.#manifests]);
    }
  }

  /** Makes one checkpoint of the nodes' captures. False if they are of different saves. */
  async #publish(
    plan: SnapshotPlan,
    { captures, problem }: Captured,
    replication: PartReplication,
  ): Promise<boolean> {
    const tree = await this.#merge(plan, captures);
    if (tree === null) return false;
    const description = this.#describe(plan, captures, tree);
    this.#saves = [...this.#saves, description].filter(isSave);
    if (isSave(description)) this.#straySave = "";

    await replication.store(tree.parts, this.#manifests);
    const copied = new AbortController();
    // If this fails, the nodes only keep their GPUs until the copies are made.
    this.#noteIfLast(plan, copied.signal).catch(() => undefined);
    const parts = await this.#replicate(replication, tree, description).finally(() => copied.abort());

    const hasBeside = parts.reduce((sum, { bytes }) => sum + bytes, 0) > tree.bytes;
    const directoryParts =
      replication.wasRefused && hasBeside && tree.savedBytes > 0
        ? await this.#copyDirectory(plan, captures, replication)
        : undefined;
    const copy = this.#measureCopy(plan, captures);
    const step = { ...description, parts, ...(directoryParts && { directoryParts }), ...(copy && { copy }) };
    const fault = plan.isRunning ? describeFaults(replication) : "";
    const warning = holdWork(this.#saves) ? problem : this.#straySave || problem;
    await this.#commit(plan, step, fault || warning);

    if (this.#mayPrune(plan, step, tree)) await this.#prune(plan.generation, tree.leftovers);
    return true;
  }

  /** Makes a partial copy. A failure must not cost the whole checkpoint, whose warning names the cause. */
  async #copyDirectory(
    plan: SnapshotPlan,
    captures: readonly DirectoryCapture[],
    replication: PartReplication,
  ): Promise<CheckpointRecord["directoryParts"]> {
    try {
      const tree = await this.#merge(plan, captures, { omitsBeside: true });
      return tree === null ? undefined : await replication.replicatePartial(tree.parts, this.#manifests);
    } catch (error) {
      this.#signal.throwIfAborted();
      replication.faults.push(errorMessage(error));
      return undefined;
    }
  }

  /** A stored snapshot has the last save if it was taken after the ranks' end, or if they end without a further change. */
  async #noteIfLast({ seen, isRunning }: SnapshotPlan, copied: AbortSignal): Promise<void> {
    for (let hasRanks = isRunning; hasRanks;) {
      await sleep(lookEveryMs(this.#nodes.length), undefined, { signal: copied });
      if (this.#own.endsAt === null) continue;
      const nodes = await Promise.all(this.#nodes.map((node) => this.#observe(node)));
      if (hasChanged({ nodes, taken: seen })) return;
      hasRanks = nodes.some(({ ranks }) => ranks === "running");
    }
    this.#isLastSaveStored = true;
    this.#stored.resolve();
  }

  /** Asks the leader for the job's checkpoints, and for partners. */
  async #plan(seen: readonly NodeObservation[], decision: Snapshot): Promise<SnapshotPlan> {
    const { entry, noticeAt } = this.#own;
    const at = Date.now();
    const beganMs = performance.now();
    const savedBytes = seen.map((node, index) =>
      Math.max(0, node.savedBytes - (this.#savedBytes[index] ?? 0)),
    );
    const { steps, partners } = await this.#report({ savedBytes });
    this.#saves = steps.filter(isSave);
    const last = findLastSnapshot({ entry, before: steps });
    return {
      entry,
      noticeAt,
      seen,
      decision,
      at,
      beganMs,
      generation: Math.max(last?.snapshot?.generation ?? RESTORED, this.#generation) + 1,
      before: steps,
      isFirstAfterRestore: last === undefined && entry.attempt.from !== undefined,
      isRunning: seen.some(({ ranks }) => ranks === "running"),
      savedBytes,
      partners,
    };
  }

  #openReplication({ generation, partners, savedBytes }: SnapshotPlan): PartReplication {
    return new PartReplication({
      ...this.#mesh,
      attempt: entryKey(this.#own.entry),
      generation,
      nodes: this.#nodes,
      partners,
      savedBytes,
      isUrgent: this.#own.isStopping,
      signal: this.#signal,
    });
  }

  /** Has each node store its directory. Null if the moment has passed. */
  async #captureAll(
    { seen, decision, generation, savedBytes }: SnapshotPlan,
    replication: PartReplication,
  ): Promise<Captured | null> {
    const { at, isForced, declaredBy } = decision;
    const isDeclared = declaredBy !== undefined;
    const requests = this.#nodes.map((node, index) => {
      const { revision = 0, named } = seen[index] ?? {};
      const { version = 0 } = (at[index] === "named" ? named : seen[index]) ?? {};
      return { node, generation, at: at[index] ?? "quiet", version, revision, isDeclared };
    });
    const isAtTouch = at.includes("mark");
    const outcome = needsPin(seen, decision)
      ? await this.#pin.pin(
          requests.map((request) => this.#pinnable(request)),
          this.#own.entry.attempt.sameMachine !== undefined,
        )
      : null;
    // A finished save does not wait for an instant at which the logs stand still.
    if (
      outcome === "saving" ||
      (outcome === "busy" &&
        !isAtTouch &&
        (isForced || (await this.#observeAll()).some(({ hasMaps }) => hasMaps)))
    )
      return null;
    const captures = await Promise.all(
      requests.map((request, index) =>
        this.#capture(request.node, {
          ...request,
          journal: replication.follow(index),
          bytes: savedBytes[index] ?? 0,
          isPinned: outcome === "pinned",
        }),
      ),
    );
    return captures.every((capture) => capture !== null)
      ? {
          captures,
          problem:
            outcome === "busy" && !isAtTouch
              ? INEXACT
              : describeUnreadable(captures) || describeSkipped(captures),
        }
      : null;
  }

  /** Writes the manifests of the parts. Null if the nodes are at different saves. */
  async #merge(
    { decision, generation }: SnapshotPlan,
    captures: readonly DirectoryCapture[],
    { omitsBeside } = { omitsBeside: false },
  ): Promise<MergedTree | null> {
    const { transfers, self } = this.#mesh;
    const context = { signal: this.#signal };
    const name = this.#manifests;
    const nameThere = `${entryKey(this.#own.entry)}.${generation}`;
    const ids = captures.map(({ id }) => id);
    try {
      await Promise.all(
        ids.map((id, index) =>
          transfers.fetch(
            { id, from: this.#nodes.slice(index, index + 1), name, nameThere, manifestOnly: true },
            context,
          ),
        ),
      );
      const marks = decision.at.includes("mark")
        ? { isSaving: captures.some(({ isSaving }) => isSaving) }
        : null;
      return await this.#own.merge({ store: transfers.store, name, ids, marks, omitsBeside });
    } catch (error) {
      throw new Error(`node ${self} cannot collect the checkpoint: ${errorMessage(error)}`, { cause: error });
    }
  }

  #describe(plan: SnapshotPlan, captures: readonly DirectoryCapture[], tree: MergedTree): Description {
    const { entry } = this.#own;
    const { decision, generation, isFirstAfterRestore } = plan;
    const kept = captures.every(({ keepsSave }) => keepsSave) ? labelKeptSave(plan) : undefined;
    const isForced = decision.isForced === true && kept === undefined;
    const undeclared = classifySnapshot(captures, tree.bytes, { isForced, isFirstAfterRestore });
    const kind = decision.at.includes("mark") ? "marked" : decision.declaredBy ? "quiet" : undeclared;
    const isOnlyBeside =
      entry.spec.keepsCopy === true &&
      entry.spec.resumeBucket === undefined &&
      plan.before.every((step) => step.isOnlyBeside) &&
      captures.every((capture) => !capture.isNew || capture.isOnlyBeside);
    const grown = captures.find(({ grownPath }) => grownPath)?.grownPath;
    const { ownPaths } = captures.find((capture) => capture.ownPaths?.length) ?? {};
    const ofFormat11 = (entry.attempt.format ?? 0) >= 11 && defined({ ownPaths, grownLater: kept && grown });
    const files = captures.some(({ newBytes }) => newBytes > 0) ? "files" : "logs";
    const added = captures.some(({ hasNewWeights }) => hasNewWeights) ? "weights" : files;
    const saveNames = decision.declaredBy && tree.isUneven !== true && findSaveNames(captures);
    return {
      at: plan.at,
      name: `${entryKey(entry)}.${generation}`,
      attempt: entry.attempt.number,
      snapshot: { generation, kind },
      ...(kept ?? labelSnapshot(plan, added)),
      ...(saveNames && { saveNames }),
      ...(grown && decision.declaredBy && { grown }),
      ...ofFormat11,
      ...(isOnlyBeside && { isOnlyBeside }),
      ...(isPreparation({ ...plan, spec: entry.spec, captures }) && { isPreparation: true }),
      savedBytes: tree.savedBytes,
      resultBytes: tree.resultBytes,
      ...(hasOldSaves(tree) && { oneSaveBytes: tree.oneSaveBytes }),
      ...(tree.gang.writers > 1 && { gang: tree.gang }),
    };
  }

  /** Returns the parts with their holders. */
  #replicate(
    replication: PartReplication,
    tree: MergedTree,
    description: Description,
  ): Promise<CheckpointRecord["parts"]> {
    const { job } = this.#own.entry;
    return replication.replicate(tree.parts, (parts) =>
      JSON.stringify({ job, step: { ...description, parts } }),
    );
  }

  /** A small save passes on the measurement of the last large one. */
  #measureCopy(
    { before, beganMs }: SnapshotPlan,
    captures: readonly DirectoryCapture[],
  ): CheckpointRecord["copy"] {
    const bytes = Math.max(...captures.map(({ newBytes }) => newBytes));
    return bytes >= LARGE_SAVE_BYTES
      ? { bytes, ms: Math.ceil(performance.now() - beganMs) }
      : before.at(-1)?.copy;
  }

  /** Tells the leader, and releases the copies that no longer count. The next snapshot follows this one. */
  async #commit(
    { before, generation, seen }: SnapshotPlan,
    step: CheckpointRecord,
    problem: string,
  ): Promise<void> {
    const { steps } = await this.#report({ step, problem });
    this.#problem = problem;
    const kept = new Set(steps.flatMap(copiesOfStep).map(({ id, node }) => `${id} ${node}`));
    const copies = [...this.#uncommitted, ...before.flatMap(copiesOfStep)];
    this.#uncommitted = [];
    this.#generation = generation;
    this.#savedBytes = seen.map(({ savedBytes }) => savedBytes);
    this.#release(copies.filter(({ id, node }) => !kept.has(`${id} ${node}`)));
  }

  /** Older saves leave the nodes' separate directories only after a whole one has two copies. */
  #mayPrune({ isRunning }: SnapshotPlan, step: CheckpointRecord, { gang }: MergedTree): boolean {
    const { snapshot, parts } = step;
    const isWhole =
      (snapshot?.kind === "quiet" || snapshot?.kind === "marked") && !isPassedOver(step) && !gang.split;
    const isReplicated = parts.every(({ nodes }) => nodes.length > 1);
    return this.#own.entry.spec.shared === false && isRunning && isWhole && isReplicated;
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
        await callPeer(peers, node, this.#signal, "peer.pruneDirectory", { attempt, generation, folders });
      }),
    );
  }

  /** A node that misses this call finds the copy unused later. */
  #release(copies: readonly TreeCopy[]): void {
    for (const { id, node } of copies)
      callPeer(this.#mesh.peers, node, AbortSignal.timeout(RELEASE_MS_MAX), "peer.releaseTree", { id }).catch(
        () => undefined,
      );
  }

  async #observe(node: string): Promise<NodeObservation> {
    if (node === this.#mesh.self) return this.#own.observe();
    const request = { attempt: entryKey(this.#own.entry) };
    const seen = await callPeer(this.#mesh.peers, node, this.#signal, "peer.observeDirectory", request).catch(
      (error: unknown) => Promise.reject(new NodeSilent(errorMessage(error))),
    );
    if (seen.fault !== "") throw new Error(`node ${node}: ${seen.fault}`);
    return seen as NodeObservation;
  }

  #pinnable({ node, ...request }: Omit<PinRequest, "ranks"> & { readonly node: string }): Pinnable {
    const act = async (action: PinAction): Promise<PinOutcome> => {
      if (node === this.#mesh.self) return this.#own.pin(action, request);
      const asked = { attempt: entryKey(this.#own.entry), ...request, action };
      const reply = await callPeer(this.#mesh.peers, node, this.#signal, "peer.pinDirectory", asked);
      return reply.outcome as PinOutcome;
    };
    return { pin: act, freeze: () => act("freeze"), unpin: () => act("unpin") };
  }

  async #capture(
    node: string,
    request: StoreRequest & { readonly bytes: number },
  ): Promise<DirectoryCapture | null> {
    if (node === this.#mesh.self)
      return this.#own
        .capture(request, { signal: this.#signal })
        .catch((error: unknown) => Promise.reject(new Error(`node ${node}: ${errorMessage(error)}`)));
    const attempt = entryKey(this.#own.entry);
    const reply = await callPeer(this.#mesh.peers, node, this.#signal, "peer.captureDirectory", {
      attempt,
      ...request,
    });
    return reply.id === "" ? null : reply;
  }
}

/** The first node makes at most 25 calls a second. Where a save would then wait for over 2 s, it makes up to 100. */
export function lookEveryMs(nodes: number): number {
  return Math.max(300, Math.min(2_000, nodes * 40), nodes * 10);
}

/** Undefined unless each node has reported its own, and a record can hold them. */
function findSaveNames(captures: readonly DirectoryCapture[]): CheckpointRecord["saveNames"] {
  if (captures.some(({ saveNamesJson }) => saveNamesJson === "")) return undefined;
  const names = mergeSaveNames(captures.map(({ saveNamesJson }) => JSON.parse(saveNamesJson) as SaveName[]));
  return names.length > 0 && names.length <= SAVE_NAMES_MAX ? names : undefined;
}

/** Empty for none. */
function describeUnreadable(captures: readonly DirectoryCapture[]): string {
  const path = captures.find(({ unreadablePath }) => unreadablePath)?.unreadablePath;
  if (path === undefined) return "";
  return `the checkpoint lacks ${path}, which the job's user cannot read: change its owner or mode, or leave it out with --checkpoint-exclude`;
}

/** Empty for none. */
function describeSkipped(captures: readonly DirectoryCapture[]): string {
  const path = captures.find(({ skippedPath }) => skippedPath)?.skippedPath;
  if (path === undefined) return "";
  return `a restart would lose the changes to ${path} beside the checkpoint directory, which is too large or changes too fast: write it to $GPUMESH_JOB_TEMP, or leave it out with --checkpoint-exclude`;
}

/** Two saves are the least that a careful program keeps. */
function hasOldSaves({ savedBytes, oneSaveBytes }: MergedTree): boolean {
  return oneSaveBytes >= LARGE_SAVE_BYTES && savedBytes >= OLD_SAVES_FACTOR * oneSaveBytes;
}

function isSave({ snapshot }: Description): boolean {
  return snapshot?.kind !== "minor";
}

/** One small save may be no more than the settings that a program writes at its start. */
function holdWork(saves: readonly Description[]): boolean {
  return saves.length > 1 || saves.some(({ savedBytes = Infinity }) => savedBytes >= NO_SAVE_BYTES_MAX);
}

/** Empty for none. */
function describeFaults({ faults }: PartReplication): string {
  return faults.length === 0 ? "" : `cannot replicate to any other node: ${[...new Set(faults)].join("; ")}`;
}

function copiesOfStep(step: CheckpointRecord): readonly TreeCopy[] {
  return listStoredParts(step).flatMap(({ id, nodes }) => nodes.map((node) => ({ id, node })));
}
