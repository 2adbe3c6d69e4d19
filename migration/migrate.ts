import { inPresentTime } from "../model/clock-jump.ts";
import { poolId } from "../model/ids.ts";
import { activeAttempt, type JobRecord } from "../model/job/job.ts";
import { settle, terminating } from "../state/finish.ts";
import { listPoolNames } from "../state/nodes/pool-names.ts";
import type { StateView } from "../state/state-view.ts";
import type { State } from "../state/state.ts";
import { isFrozen } from "./frozen.ts";

/** Attempts of earlier formats end at the switch. Every voter must replay that entry alike, so this never changes. */
const FIRST_CONTINUED_FORMAT = 9;

/** The entry of the log at which all voters change from the frozen state machine to today's. Older daemons end at it. */
export interface Migrate {
  readonly kind: "migrate";
  /** Unix ms. */
  readonly at: number;
}

/** Whether a leader must commit `migrate` before it does anything else. So nothing else in a leader meets a frozen format. */
export function needsMigration({ mesh }: Pick<StateView, "mesh">): boolean {
  return mesh !== null && isFrozen(mesh);
}

/** In the frozen formats, `preemption: priority` was the default. The pools that had it keep it. */
export function keepPreemption(state: State): void {
  const { mesh } = state;
  if (mesh === null) return;
  const priorityPools = listPoolNames(state)
    .map(poolId)
    .filter((pool) => mesh.pools?.[pool]?.rules?.preemption === undefined);
  state.setMesh({ ...mesh, priorityPools });
}

/** Stops the attempts that today's nodes cannot go on with. Their jobs are queued again, and use no retry. */
export function requeueOldAttempts(state: State, command: { readonly at: number }): void {
  const { at } = inPresentTime(command, state.mesh?.clockJumps?.at(-1));
  const outcome = { kind: "retry", cause: { kind: "move" }, reason: "the mesh was upgraded" } as const;
  for (const job of listOldAttempts(state))
    if (job.state.kind === "starting" || job.state.kind === "running")
      settle(state, job, terminating(job.state, job.state.attempt, outcome), at);
}

function listOldAttempts(view: StateView): readonly JobRecord[] {
  const jobs = [...view.activeJobs()].filter((job) => {
    const attempt = activeAttempt(job);
    return attempt !== null && (attempt.format ?? 0) < FIRST_CONTINUED_FORMAT;
  });
  return jobs.toSorted((a, b) => a.id - b.id);
}
