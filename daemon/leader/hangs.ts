import type { Logger } from "../../runtime/logger.ts";
import { every } from "../../runtime/periodic.ts";
import { isNewHang, type NoteHang } from "../../model/job/hang.ts";
import type { JobSpec, Part } from "../../model/job/job.ts";
import { partHasTasks } from "../../model/job/ranks.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Store } from "../state-store/store.ts";
import type { Sessions } from "./sessions.ts";

const CHECK_INTERVAL_MS = 2_000;

interface HangsOptions {
  readonly store: Store;
  readonly sessions: Pick<Sessions, "activityOf">;
  readonly now: () => number;
  readonly log: Logger;
}

/** Commits each hang once, while this daemon leads. Returns the stop function. */
export function startHangs({ store, sessions, now, log }: HangsOptions): () => void {
  const check = async (): Promise<void> => {
    if (!store.leadership().leads) return;
    for (const hang of findHangs(store.view(), sessions, now())) await store.propose(hang);
  };
  return every(CHECK_INTERVAL_MS, check, {
    onError: (error) => log(`cannot record a hung job: ${String(error)}`, "warn"),
  });
}

/** A job hangs only if all of its nodes say so: an idle node may wait for one that works, or is out of reach. */
export function findHangs(
  view: StateView,
  sessions: HangsOptions["sessions"],
  at: number,
): readonly NoteHang[] {
  return [...view.activeJobs()].flatMap((job) => {
    if (job.state.kind !== "running") return [];
    const { number: attempt, parts } = job.state.attempt;
    // Such a component is done, and waits for the others.
    if (job.spec.component && haveTasksEnded(job.spec, parts)) return [];
    const since = parts.map(({ node }) => sessions.activityOf(node, job.id, attempt)?.stillSinceMs ?? 0);
    if (since.includes(0)) return [];
    const hang = { kind: "noteHang", at, job: job.id, attempt, since: Math.max(...since) } as const;
    return isNewHang(job, hang) ? [hang] : [];
  });
}

function haveTasksEnded(spec: JobSpec, parts: readonly Part[]): boolean {
  return parts.every(({ progress }, index) => progress.kind !== "started" || !partHasTasks(spec, index));
}
