import { errorMessage } from "../../../runtime/errors.ts";
import type { Logger } from "../../../runtime/logger.ts";
import type { Code } from "../../../model/job/job.ts";
import { savingNodes, type CheckpointRecord } from "../../../model/job/checkpoint.ts";
import { stopGraceMs } from "../../../model/job/time-limits.ts";
import type { Content__Output } from "../../../proto/gen/gpumesh/v1/Content.ts";
import type { ShareStepRequest__Output } from "../../../proto/gen/gpumesh/v1/ShareStepRequest.ts";
import { chunksOf } from "../../../proto/content-chunks.ts";
import type { LegacyCheckpointFolder, WantedCheckpoint } from "../../agent/part/job-storage.ts";
import { READY, type Readiness } from "../../agent/part/hooks/hook.ts";
import { attemptKey, type AssignedEntry } from "../../agent/ledger.ts";
import { runAs } from "../../executor/run-as.ts";
import { LeaderClient } from "../../mesh/leader-client.ts";
import type { Peers } from "../../mesh/peers.ts";
import type { BlobStore } from "../../artifacts/blobs/blob-store.ts";
import {
  NO_CHOICE,
  CheckpointBoard,
  type CheckpointChoice,
  type HeldCheckpoints,
} from "./checkpoint-board.ts";
import { checkpointName, CheckpointCopier } from "./checkpoint-copier.ts";
import { CheckpointFiles } from "./checkpoint-files.ts";

const CALL_MS_MAX = 15_000;
const LOOK_EVERY_MS = 300;
/** So the first node of a large gang gets at most a hundred calls a second. */
const LOOK_EVERY_MS_A_NODE = 10;

interface StepsOptions {
  readonly blobStore: BlobStore;
  readonly peers: Peers;
  /** The name of the leader; null while this daemon knows none. */
  readonly leaderName: () => string | null;
  readonly log: Logger;
}

/** The steps that the jobs of this node save: copies them to other nodes, and brings them back. */
export class LegacyCheckpoints {
  readonly #options: StepsOptions;
  /** Of the attempts whose first node this is, by job and attempt. */
  readonly #boards = new Map<string, CheckpointBoard>();
  readonly #copiers = new Map<string, CheckpointCopier>();
  readonly #settling = new Set<CheckpointBoard>();

  constructor(options: StepsOptions) {
    this.#options = options;
  }

  /** Puts all parts of a step into the folder where the job saves. */
  async bring({ step, gang, onBytes, ...place }: WantedCheckpoint, signal: AbortSignal): Promise<Readiness> {
    const { blobStore } = this.#options;
    const own = step.parts[place.entry.partIndex];
    // Files with the same name on several nodes are those that this node's ranks had saved.
    const order = [...step.parts.filter((part) => part !== own).toReversed(), ...(own ? [own] : [])];
    try {
      const parts: AsyncIterable<Buffer>[] = [];
      for (const { id, nodes } of order)
        parts.push(await blobStore.bring(id, { holders: nodes, gang }, signal, onBytes));
      await filesOf(place).unpack(parts, signal);
      return READY;
    } catch (error) {
      signal.throwIfAborted();
      return {
        kind: "refused",
        reason: `checkpoint ${step.name} cannot be fetched: ${errorMessage(error)}`,
        outage: "code",
      };
    }
  }

  /** Copies what the job saves, until `finish`. */
  copy(source: LegacyCheckpointFolder): void {
    const { entry, mark } = source;
    const { job, attempt, partIndex, spec } = entry;
    const saving = spec.checkpoint === undefined ? 0 : savingNodes(spec.checkpoint, attempt.parts.length);
    const key = keyOf(entry);
    if (partIndex >= saving || this.#copiers.has(key)) return;
    const { blobStore, log } = this.#options;
    if (partIndex === 0) this.#boards.set(key, new CheckpointBoard(saving));
    const copier = new CheckpointCopier({
      files: filesOf(source),
      mark,
      isAlone: saving === 1,
      store: (data) => blobStore.store(chunksOf(data)),
      forget: (old) => blobStore.forget(old),
      exchange: (offer) => (partIndex === 0 ? this.#lead(entry, offer) : this.#ask(entry, offer)),
      everyMs: Math.max(LOOK_EVERY_MS, saving * LOOK_EVERY_MS_A_NODE),
      log: (line) => log(`cannot replicate the checkpoints of job ${job}: ${line}`, "warn"),
    });
    this.#copiers.set(key, copier);
    copier.start();
  }

  async finish(entry: AssignedEntry, isDone: boolean): Promise<void> {
    const key = keyOf(entry);
    await this.#copiers.get(key)?.finish(isDone, stopGraceMs(entry.spec));
    this.#copiers.delete(key);
    // The other nodes have yet to hear that the step is complete.
    if (this.#boards.has(key)) setTimeout(() => this.#boards.delete(key), CALL_MS_MAX).unref();
  }

  /** Another node of a gang says what it has copied. */
  answer({ jobId, attempt, part, step, content, held, isBusy }: ShareStepRequest__Output): CheckpointChoice {
    const board = this.#boards.get(`${jobId}.${attempt}`);
    if (board === undefined) return NO_CHOICE;
    const choice = board.take(part, { held, step, isBusy, content: content && codeOf(content) });
    // If this fails, this node's own copier tries again.
    this.#settle(board, jobId, attempt).catch(() => undefined);
    return choice;
  }

  async #lead(entry: AssignedEntry, offer: HeldCheckpoints): Promise<CheckpointChoice> {
    const board = this.#boards.get(keyOf(entry));
    if (board === undefined) return NO_CHOICE;
    board.take(0, offer);
    await this.#settle(board, entry.job, entry.attempt.number);
    return board.choice;
  }

  /** Tells the leader when the chosen step is complete. */
  async #settle(board: CheckpointBoard, job: number, attempt: number): Promise<void> {
    const { parts, choice } = board;
    if (parts === null || this.#settling.has(board)) return;
    this.#settling.add(board);
    try {
      await this.#report(job, { name: checkpointName(choice.step), at: Date.now(), attempt, parts });
      board.completed(choice.step);
    } finally {
      this.#settling.delete(board);
    }
  }

  #ask({ job, attempt, partIndex }: AssignedEntry, offer: HeldCheckpoints): Promise<CheckpointChoice> {
    const head = attempt.parts[0]?.node ?? "";
    const line = this.#options.peers.connection(head);
    if (line === null) return Promise.reject(new Error(`the address of ${head} is not known`));
    const content = offer.content && { ...offer.content, nodes: [...offer.content.nodes] };
    const request = { jobId: job, attempt: attempt.number, part: partIndex, ...offer, content };
    return new Promise((resolve, reject) => {
      line.peer.shareStep(request, { deadline: Date.now() + CALL_MS_MAX }, (error, reply) => {
        if (error === null && reply !== undefined) resolve(reply);
        else reject(error ?? new Error(`${head} sent an empty reply`));
      });
    });
  }

  async #report(jobId: number, step: CheckpointRecord): Promise<void> {
    const leader = new LeaderClient(this.#options.peers, this.#options.leaderName);
    const request = { jobId, stepJson: JSON.stringify(step) };
    await leader.call(CALL_MS_MAX, "api.noteCheckpoint", request);
  }
}

function keyOf({ job, attempt }: AssignedEntry): string {
  return attemptKey(job, attempt.number);
}

function filesOf({
  folder,
  held,
  user,
}: Pick<LegacyCheckpointFolder, "folder" | "held" | "user">): CheckpointFiles {
  const as = runAs(user);
  if (as.kind === "refused") throw new Error(as.reason);
  return new CheckpointFiles(folder, held, as.kind === "user" ? as.user : null);
}

function codeOf({ id, bytes, nodes }: Content__Output): Code {
  return { id, bytes, nodes };
}
