import { errorMessage } from "../../../runtime/errors.ts";
import { cycle } from "../../cycle.ts";
import type { Command } from "../../../model/command.ts";
import { apply } from "../../../state/apply.ts";
import { canonicalJson } from "../../../state/digest.ts";
import { createState } from "../../../state/state.ts";
import type { StateView } from "../../../state/state-view.ts";
import { TraceFault } from "../traces/trace-fault.ts";
import type { RecordedCommand } from "./recorded-run.ts";

/** The commands that only the scheduler's cycle gives. All others come from users, nodes and clouds. */
const DECISION_KINDS: ReadonlySet<Command["kind"]> = new Set([
  "turnReservation",
  "leaveSpot",
  "endOverdue",
  "moveGang",
  "startGang",
  "cancelLate",
  "failForSpace",
  "beginDue",
  "placeGang",
  "makeRoom",
  "askMachine",
]);

/** A decision that the scheduler does not take any more. */
export interface OtherDecision {
  readonly index: number;
  readonly recorded: Command;
  /** What it does first instead; null for nothing. */
  readonly now: Command | null;
}

export interface ReplayedRun {
  readonly jobs: number;
  readonly decisions: number;
  readonly others: readonly OtherDecision[];
}

interface Decision {
  readonly command: Command;
  readonly text: string;
}

/**
 * Applies the commands of a recorded run one after the other, and compares each decision in it with what the scheduler
 * decides in the same state at the same time. After another decision it goes on with the recorded one.
 *
 * Between the scheduler's look at the state and its first command, others may have come in. So the decisions are
 * compared with those of each state since the last one, and the state that explains most of them counts.
 */
export function replayRun(run: readonly RecordedCommand[]): ReplayedRun {
  const state = createState();
  const recorded = run.flatMap(({ command }) => (isDecision(command) ? [decisionOf(command)] : []));
  const others: OtherDecision[] = [];
  let taken = 0;
  let planned: readonly Decision[] = [];
  let isBegun = false;

  const explained = (plan: readonly Decision[]): number => {
    const wrong = plan.findIndex(({ text }, nth) => text !== recorded[taken + nth]?.text);
    return wrong < 0 ? plan.length : wrong;
  };

  for (const [at, { index, command }] of run.entries()) {
    const next = recorded[taken];
    if (next !== undefined && (!isBegun || explained(planned) === 0)) {
      const plan = decisionsIn(state, next.command.at);
      if (isBegun || explained(plan) >= explained(planned)) planned = plan;
      isBegun = false;
    }
    if (next !== undefined && isDecision(command)) {
      const [first] = planned;
      const isSame = first?.text === next.text;
      if (!isSame) others.push({ index, recorded: command, now: first?.command ?? null });
      planned = isSame ? planned.slice(1) : [];
      isBegun = true;
      taken++;
    }
    try {
      apply(state, command, index);
    } catch (error) {
      const reason = errorMessage(error);
      throw new TraceFault(at + 1, 1, `${command.kind} cannot be carried out: ${reason}`);
    }
  }
  return { jobs: state.jobs.size, decisions: recorded.length, others };
}

function isDecision({ kind }: Command): boolean {
  return DECISION_KINDS.has(kind);
}

function decisionsIn(view: StateView, now: number): readonly Decision[] {
  return cycle(view, now, { token: () => "" })
    .filter(isDecision)
    .map(decisionOf);
}

function decisionOf(command: Command): Decision {
  return { command, text: canonicalJson(command) };
}
