import type { Visibility } from "../../state/visibility.ts";
import type { JobRecord, SpecSummary } from "../../model/job/job.ts";
import type { StateView } from "../../state/state-view.ts";
import { count } from "./demand.ts";
import { listComponents } from "../../model/job/components.ts";
import { lagsAt, needIn, penaltiesAt, reservedCreditMs } from "../../state/queue-order.ts";

const SOURCES = {
  limit: "based on its time limit and its user's recent jobs",
  history: "based on its user's recent jobs",
  run: "based on its run time so far",
  default: "assumed, because no job of its user has ended yet",
};

/** Smaller terms are not named. */
const TERM_MS_MIN = 60_000;

interface Question {
  readonly view: StateView;
  readonly job: JobRecord;
  /** Unix ms. */
  readonly now: number;
  readonly visibility: Visibility;
}

/** The terms of a queued job's penalty; null if it has none, and for those who may not see its user's usage. */
export function describePenalty({ view, job, now, visibility }: Question): string | null {
  const lagMs = lagsAt(view, now)(job);
  if (lagMs < TERM_MS_MIN || !visibility.showsUsageOf(job.submittedBy)) return null;
  const { spec, submittedBy } = job;
  const penalty = penaltiesAt(view, now)(job);
  const { runMs, from } = needIn(view, job);
  const size = listComponents(spec).map(describeSize).join(" + ");
  const terms = [
    [penalty.sizeMs, `its size (${size} for ${durationText(runMs)}, ${SOURCES[from]})`],
    [penalty.heldMs, `the share of the pool that ${submittedBy} holds`],
    [penalty.userUseMs, `the recent usage of ${submittedBy}`],
    [penalty.workspaceUseMs, `the recent usage of workspace ${spec.workspace}`],
  ] as const;
  const named = terms
    .filter(([ms]) => ms >= TERM_MS_MIN)
    .map(([ms, what]) => `${durationText(ms)} for ${what}`);
  if (named.length === 0) return null;
  const creditMs = reservedCreditMs(view, job);
  const credit =
    creditMs < TERM_MS_MIN ? "" : `, less ${durationText(creditMs)} for the idle part of its reservation`;
  return `it is queued as if submitted ${durationText(lagMs)} later, from penalties of ${named.join(", ")}${credit}`;
}

export function describeSize({ nodeCount, shape }: Pick<SpecSummary, "nodeCount" | "shape">): string {
  if (shape.kind === "wholeNode") return count(nodeCount, "whole node");
  if (shape.gpus > 0) return shape.part ? "a part of a GPU" : count(nodeCount * shape.gpus, "GPU");
  return shape.slots > 0 ? count(nodeCount * shape.slots, "CPU slot") : "only memory";
}

export function durationText(ms: number): string {
  const minutes = Math.max(1, Math.round(ms / 60_000));
  return minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
}
