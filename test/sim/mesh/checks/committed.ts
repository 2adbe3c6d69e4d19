import { errorMessage } from "../../../../runtime/errors.ts";
import type { ApplyResult, Command } from "../../../../model/command.ts";
import { activeAttempt, type Attempt, type JobSummary } from "../../../../model/job/job.ts";
import { isGone } from "../../../../state/finish.ts";
import { checkStep } from "../../../../state/testing/check-step.ts";
import { checkInvariants } from "../../../../state/testing/invariants.ts";
import type { StateView } from "../../../../state/state-view.ts";
import type { Verdict } from "../../verdict.ts";
import { nameOf } from "../ground-truth.ts";
import type { GroundTruth, Rank } from "../ground-truth.ts";
import type { Clock } from "../../clock.ts";
import { byAnyClock } from "../../../../daemon/leader/timing.ts";
import { pausedParts } from "../../../../model/job/pause.ts";
import { jobId } from "../../../../model/ids.ts";

/** The leader counts a wait in steps of this size. */
const TICK_MS = 250;

/** Compares each committed command, and its effect on the state, with what really runs. */
export class Committed {
  readonly #verdict: Verdict;
  readonly #truth: GroundTruth;
  readonly #clock: Clock;
  /** When each node was last declared lost, in true ms. */
  readonly #lostAtMs = new Map<string, number>();

  constructor(verdict: Verdict, truth: GroundTruth, clock: Clock) {
    this.#clock = clock;
    this.#verdict = verdict;
    this.#truth = truth;
  }

  check(view: StateView, command: Command, apply: () => ApplyResult): ApplyResult {
    const before = new Map(view.jobs);
    const result = apply();
    try {
      checkInvariants(view);
      checkStep(before, view, command);
    } catch (error) {
      this.#verdict.fail(errorMessage(error), JSON.stringify(command));
    }
    if (command.kind === "expireNode" && result.kind === "applied")
      this.#lostAtMs.set(command.node, this.#clock.now);
    for (const [id, old] of before) {
      const now = view.jobs.get(id);
      if (now === undefined || now === old) continue;
      this.#checkReleases(old, now);
      if (command.kind === "noteWait") this.#checkWait(old, command.node);
      if (command.kind === "reportPart" && id === command.job && !isCurrent(activeAttempt(old), command)) {
        this.#verdict.fail("J8 a stale report changes nothing", JSON.stringify(command));
      }
    }
    return result;
  }

  /** Checks that the state still counts on a rank that runs again. */
  checkThaw(view: StateView, rank: Rank): void {
    const job = view.jobs.get(jobId(rank.job));
    const attempt = job === undefined ? null : activeAttempt(job);
    const part =
      attempt?.number === rank.attempt ? attempt.parts.find(({ node }) => node === rank.node) : undefined;
    if (part === undefined || isGone(part) || part.waitMs !== undefined)
      this.#verdict.fail("only a part of the current attempt resumes", nameOf(rank));
  }

  /** Checks that a part that is given up has had its whole wait. */
  #checkWait(old: JobSummary, node: string): void {
    const { waitMs = 0 } =
      pausedParts(activeAttempt(old) ?? { parts: [] }).find((part) => part.node === node) ?? {};
    const waitedMs = this.#clock.now - (this.#lostAtMs.get(node) ?? 0);
    this.#verdict.mark("paused part given up");
    if (waitedMs + TICK_MS < byAnyClock(waitMs))
      this.#verdict.fail("a paused job gets its wait", `job ${old.id}: ${waitedMs} of ${waitMs} ms`);
  }

  /** Checks that everything that the state has released has really stopped. */
  #checkReleases(old: JobSummary, now: JobSummary): void {
    const before = activeAttempt(old);
    const after = activeAttempt(now);
    if (before === null) return;
    for (const part of before.parts) {
      const still = after?.parts.find(({ node }) => node === part.node);
      if (isGone(part) || (still !== undefined && !isGone(still))) continue;
      const rank = this.#truth.rankOf(part.node, old.id, before.number);
      if (rank === undefined) continue;
      const how = still === undefined ? now.state.kind : still.progress.kind;
      this.#verdict.fail("a released part has stopped", `${nameOf(rank)} runs and counts as ${how}`);
    }
  }
}

function isCurrent(
  attempt: Attempt | null,
  report: { readonly attempt: number; readonly fence: Attempt["fence"] },
): boolean {
  return (
    attempt !== null &&
    attempt.number === report.attempt &&
    attempt.fence.index === report.fence.index &&
    attempt.fence.epoch === report.fence.epoch
  );
}
