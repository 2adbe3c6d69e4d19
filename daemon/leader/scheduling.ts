import type { Logger } from "../../runtime/logger.ts";
import { scalingPlanOf } from "../../scheduler/autoscale/scaling-plan.ts";
import type { Command, Preempt } from "../../model/command.ts";
import { cycle, nextDue } from "../../scheduler/cycle.ts";
import type { Decide, PlanScaling } from "../../scheduler/explain/decision.ts";
import type { Store } from "../state-store/store.ts";
import type { JobId, NodeId } from "../../model/ids.ts";
import { stopsOnlyAtMark } from "../../model/job/declared-saves.ts";
import { activeAttempt, type JobRecord } from "../../model/job/job.ts";
import type { StateView } from "../../state/state-view.ts";
import type { MarkStops } from "./mark-stops.ts";

/** What the scheduler would do now, for callers that only want to know. */
export const decide: Decide = (view, now) => cycle(view, now, { token: () => "" });

/** The same for the machines of one pool. */
export const planScaling: PlanScaling = scalingPlanOf;

export { explainStays } from "../../scheduler/autoscale/stays.ts";

export interface SchedulingOptions {
  readonly store: Store;
  readonly now: () => number;
  /** Returns a new secret for an attempt. */
  readonly token: () => string;
  readonly log: Logger;
  /** As `Leases.isInDoubt`; absent if no node ever is. */
  readonly isInDoubt?: (node: NodeId) => boolean;
  /** Absent where no node can be asked. */
  readonly markStops?: Pick<MarkStops, "propose"> | undefined;
}

/** After this many plans in a row without any effect, the next one waits, so that the loop neither spins nor stops. */
const VAIN_PLANS_MAX = 2;
const RETRY_DELAY_MS = 500;
/** The longest wait for a task that is due later, because somebody may set the clock meanwhile. */
const SLEEP_MAX_MS = 60_000;

/**
 * Runs the scheduling cycle whenever the state has changed or something is due. Only one cycle runs at a time, so each
 * one sees the results of the last. If a command is refused, the cycle plans again with the newer state. Returns the
 * stop function.
 */
export function startScheduling(options: SchedulingOptions): () => void {
  const { store, log, markStops } = options;
  let stopped = false;
  let running = false;
  /** The queued job for which a stop at a mark is under way. */
  let stoppingAtMarkFor: JobId | null = null;
  let plannedVersion = -1;
  let plannedAt = 0;
  let timer: NodeJS.Timeout | undefined;

  /** A pause does not count against a time limit, and the leader learns of it only from the node, or by its expiry. */
  const mayBePaused = (command: Command): boolean => {
    const job = command.kind === "endOverdue" ? store.view().jobs.get(command.job) : undefined;
    const parts = job === undefined ? [] : (activeAttempt(job)?.parts ?? []);
    return parts.some(({ node }) => options.isInDoubt?.(node) === true);
  };

  const propose = async (command: Command): Promise<boolean> => {
    if (mayBePaused(command)) return false;
    const result = await store.propose(command);
    if (result.kind !== "refused") return true;
    if (result.code !== "stale") log(`scheduling: ${command.kind} was refused: ${result.reason}`, "warn");
    return false;
  };

  /** Runs beside the cycles, one at a time, because it waits for nodes and their storage. */
  const stopAtMark = async (command: Preempt): Promise<void> => {
    stoppingAtMarkFor = command.job;
    await markStops?.propose(command, victimsAtMark(store.view(), command)).catch((error: unknown) => {
      if (!stopped) log(`scheduling: a stop at a mark failed: ${String(error)}`, "warn");
      return new Promise((resolve) => setTimeout(resolve, RETRY_DELAY_MS));
    });
    stoppingAtMarkFor = null;
    plannedVersion = -1;
    wake();
  };

  /** A newer plan may choose other victims for the same job. If it went ahead, both sets of victims would be stopped. */
  const waitsForMark = (command: Preempt): boolean =>
    command.job === stoppingAtMarkFor || victimsAtMark(store.view(), command).length > 0;

  /** Begins the plan's first stop at a mark, and returns the commands that need not wait for it. */
  const divertStopAtMark = (commands: readonly Command[]): readonly Command[] => {
    const stop = markStops && commands.filter((command) => command.kind === "makeRoom").find(waitsForMark);
    if (stop === undefined) return commands;
    if (stoppingAtMarkFor === null) void stopAtMark(stop);
    const stopIndex = commands.indexOf(stop);
    return commands.filter((command, index) => index < stopIndex || takesOnlyFreeCapacity(command));
  };

  /** Plans and proposes. Returns false if no proposal had an effect. */
  const runOnce = async (): Promise<boolean> => {
    plannedVersion = store.view().version;
    plannedAt = options.now();
    const commands = cycle(store.view(), plannedAt, { token: options.token });
    const results = await Promise.allSettled(divertStopAtMark(commands).map(propose));
    const failed = results.find((result) => result.status === "rejected");
    if (failed !== undefined && !stopped)
      log(`scheduling: a proposal failed: ${String(failed.reason)}`, "warn");
    return results.length === 0 || results.some((result) => result.status === "fulfilled" && result.value);
  };

  const run = async (): Promise<void> => {
    let vain = 0;
    while (!stopped && (vain > 0 || plannedVersion !== store.view().version)) {
      vain = (await runOnce()) ? 0 : vain + 1;
      if (vain === VAIN_PLANS_MAX) return pause();
    }
    running = false;
    if (!stopped) sleep();
  };

  const pause = (): void => {
    plannedVersion = -1;
    if (!stopped) timer = setTimeout(start, RETRY_DELAY_MS);
  };

  /** `nextDue` starts from the time of the last plan, so that it also finds what has become due since then. */
  const sleep = (): void => {
    const due = nextDue(store.view(), plannedAt);
    if (due === null) return;
    timer = setTimeout(
      () => {
        plannedVersion = -1;
        wake();
      },
      Math.min(due - options.now(), SLEEP_MAX_MS),
    );
  };

  const start = (): void => {
    run().catch((error: unknown) => {
      log(`scheduling: the cycle failed: ${String(error)}`, "error");
      pause();
    });
  };

  const wake = (): void => {
    if (running || stopped) return;
    running = true;
    clearTimeout(timer);
    setImmediate(start);
  };

  const unwatch = store.watch(wake);
  wake();
  return () => {
    stopped = true;
    clearTimeout(timer);
    unwatch();
  };
}

/** The jobs that this command may stop only at a mark. */
function victimsAtMark(view: StateView, command: Preempt): readonly JobRecord[] {
  const job = view.liveJob(command.job);
  return command.victims.flatMap((asked) => {
    const victim = view.liveJob(asked.job);
    if (job === undefined || victim?.state.kind !== "running") return [];
    return stopsOnlyAtMark(victim.spec) && asked.rule !== undefined ? [victim] : [];
  });
}

function takesOnlyFreeCapacity(command: Command): boolean {
  return command.kind === "placeGang" && command.backfills === undefined;
}
