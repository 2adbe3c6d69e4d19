import type { MarkObservation } from "../../../proto/gen/gpumesh/v1/MarkObservation.ts";
import type { MarkRequest__Output } from "../../../proto/gen/gpumesh/v1/MarkRequest.ts";
import type { Command } from "../../../model/command.ts";
import { nodeId } from "../../../model/ids.ts";
import type { CheckpointRecord } from "../../../model/job/checkpoint.ts";
import type { JobAttempt } from "../../../model/job/preemption.ts";
import { saveEveryMs, writesInPlace } from "./programs.ts";
import type { Mesh } from "./simulation.ts";
import type { Users } from "./users.ts";
import type { Run, Work } from "./work.ts";
import { findMarking } from "../../../model/job/declared-saves.ts";

/** As in daemon/node/mark-calls.ts. */
const FROZEN_MS_MAX = 60_000;

/** Simulated ranks write no files, so this reports what their first node would see: writes and marks, but not what they hold. */
export class Saves {
  readonly #world: Mesh;
  readonly #users: Users;
  readonly #work: Work;
  /** By the node's clock (Unix ms). */
  readonly #markedAt = new Map<Run, number>();
  readonly #changedAt = new Map<Run, number>();
  /** The newest stop for which each was frozen. */
  readonly #stopIds = new Map<Run, string>();
  /** The reports that are not answered yet. They are sent in order. */
  readonly #unanswered = new Map<Run, (() => void)[]>();

  constructor(world: Mesh, users: Users, work: Work) {
    this.#world = world;
    this.#users = users;
    this.#work = work;
  }

  begun(run: Run): void {
    const { job, attempt, program } = run;
    if (program.kind !== "never loads" || attempt.from === undefined) return;
    const change = { kind: "unread", attempt: attempt.number } as const;
    this.#send(run, (at) => ({ kind: "noteCheckpoint", at, job, change }));
  }

  written(run: Run, isSave: boolean): void {
    const { program } = run;
    const isMark = isSave && program.declares === "marks";
    const at = this.#wallMs(run.node);
    this.#changedAt.set(run, at);
    if (isMark) this.#markedAt.set(run, at);
    const isBusy = (this.#unanswered.get(run)?.length ?? 0) > 0;
    if (isBusy || program.kind === "appends to its output") return;
    if (isMark && writesInPlace(program)) this.#reportMark(run, at);
    else if (isMark) this.#reportStep(run, "marked", { declaredAt: at });
    // The first mark switches the guesses off.
    else if (!this.#markedAt.has(run)) this.#reportStep(run, "quiet", {});
  }

  /** The attempt's ranks on the node have ended. Calls `done` once the leader has their save at SIGTERM, if there is one. */
  finish(node: string, attempt: JobAttempt, done: () => void): void {
    const run = this.#work.find(attempt);
    if (run?.node !== node || !run.hasSavedOnNotice) return done();
    this.#reportStep(run, "quiet", { declaredAt: this.#wallMs(node), onNotice: true }, done);
  }

  freeze(node: string, { jobId: job, attempt, stopId }: MarkRequest__Output): MarkObservation {
    const run = this.#work.find({ job, attempt });
    const times = { askedAt: this.#wallMs(node), frozenAt: this.#wallMs(node) };
    if (run?.node !== node) return times;
    run.frozenUntilMs = this.#world.clock.now + FROZEN_MS_MAX;
    this.#stopIds.set(run, stopId);
    const gapMs = saveEveryMs(run.program);
    const markedAt = this.#markedAt.get(run) ?? 0;
    const changedAt = this.#changedAt.get(run) ?? 0;
    return {
      ...times,
      markedAt,
      gapMs,
      hasMarkedBefore: run.workMs - run.skippedMs >= 2 * gapMs,
      changedAt,
      changedPath: changedAt > markedAt ? "model.pt" : "",
    };
  }

  thaw(node: string, { jobId: job, attempt, stopId }: MarkRequest__Output): void {
    const run = this.#work.find({ job, attempt });
    if (run?.node === node && this.#stopIds.get(run) === stopId) run.frozenUntilMs = 0;
  }

  #reportMark(run: Run, markedAt: number): void {
    const { job, attempt, node } = run;
    const part = { job, attempt: attempt.number, fence: attempt.fence, node: nodeId(node) };
    this.#send(run, (at) => ({ kind: "reportPart", at, ...part, report: { kind: "saved", at: markedAt } }));
  }

  #reportStep(run: Run, kind: "quiet" | "marked", more: Partial<CheckpointRecord>, done?: () => void): void {
    const generation = this.#work.snapshot(run);
    const marking = findMarking(this.#world.consensus.view.job(run.job)?.steps);
    const step = {
      name: String(generation),
      at: this.#wallMs(run.node),
      attempt: run.attempt.number,
      parts: [],
      ...(!writesInPlace(run.program) && { snapshot: { generation, kind }, ...(marking && { marking }) }),
      ...more,
    };
    this.#send(run, (at) => ({ kind: "noteCheckpoint", at, job: run.job, step }), done);
  }

  #send(run: Run, command: (at: number) => Command, done?: () => void): void {
    const queue = this.#unanswered.get(run) ?? [];
    this.#unanswered.set(run, queue);
    const onAnswer = (): void => {
      queue.shift();
      queue[0]?.();
      done?.();
    };
    queue.push(() => this.#users.ask(command, onAnswer));
    if (queue.length === 1) queue[0]?.();
  }

  #wallMs(name: string): number {
    const node = this.#world.nodes.find((one) => one.name === name);
    if (node === undefined) throw new Error(`there is no node ${name}`);
    return node.machine.wallMs();
  }
}
