import { Experience } from "./estimate.ts";
import type { Task } from "./task.ts";

/** A task in the queue or on its machines. Times are in ms. */
export interface Active {
  readonly task: Task;
  /** What it has run, with what it lost. */
  readonly ranMs: number;
  /** What the policy believes that it runs in all. */
  readonly expectedMs: number;
}

/** How a replica of a known policy chooses. */
export interface Rule {
  /** The task with the lowest rank goes first; the number of its submission decides among equals. */
  readonly rank: (active: Active, now: number) => number;
  /** Whether running tasks are preempted by those that rank before them. */
  readonly preempts: boolean;
  /**
   * What happens behind a task that does not fit: nothing goes ahead of it, all others may, or those may that do not
   * delay it.
   */
  readonly behind: "blocked" | "free" | "backfilled";
  /** Ranks change when a task has had this many GPU-ms. */
  readonly steps?: readonly number[];
  /** Among equals, running tasks go first, and then those that reached this rank first. */
  readonly keepsRunning?: true;
}

/** GPU-ms after which Tiresias puts a job into the next queue (`queue_limit` in simulator/jobs.py of Rivendile/Muri). */
const TIRESIAS_STEPS = [3_250_000, 7_200_000];

export const rules = {
  /** First come, first served. */
  fifo: { rank: ({ task }) => task.job.submitMs, preempts: false, behind: "blocked" },
  /** The shortest job first; nobody is preempted. */
  sjf: { rank: ({ expectedMs }) => expectedMs, preempts: false, behind: "free" },
  /** The shortest remaining service first: GPUs times remaining time. */
  srsf: {
    rank: (active) => leftMs(active) * active.task.job.gpus,
    preempts: true,
    behind: "free",
  },
  /** The least attained service first, in steps. */
  tiresias: {
    rank: ({ task, ranMs }) => TIRESIAS_STEPS.filter((step) => ranMs * task.job.gpus >= step).length,
    preempts: true,
    behind: "free",
    steps: TIRESIAS_STEPS,
    keepsRunning: true,
  },
  /** First the job that is furthest behind what a fair share of the GPUs would have given it. */
  themis: {
    rank: (active, now) => {
      const left = leftMs(active);
      return -(now - active.task.job.submitMs + left) / Math.max(1, active.ranMs + left);
    },
    preempts: true,
    behind: "free",
  },
  /** First come, first served, and jobs that do not delay the first one go ahead. */
  easy: { rank: ({ task }) => task.job.submitMs, preempts: false, behind: "backfilled" },
} as const satisfies Readonly<Record<string, Rule>>;

export type Replica = keyof typeof rules;

/** What the task should still run. One that has outrun its estimate should need as long again. */
function leftMs({ ranMs, expectedMs }: Active): number {
  return expectedMs > ranMs ? expectedMs - ranMs : ranMs;
}

/** What a policy believes of each task. */
export class Beliefs {
  readonly #experience = new Experience();

  expect(task: Task): number {
    return task.limitMs ?? this.#experience.expect(task);
  }

  learn(task: Task): void {
    this.#experience.learn(task);
  }
}
