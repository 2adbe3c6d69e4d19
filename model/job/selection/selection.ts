import { isFilterWord, parseJobWord, whyNotWhole } from "./job-word.ts";

export const UNENDED = ["queued", "starting", "running", "terminating"] as const;
export const ENDED = ["succeeded", "failed", "cancelled"] as const;
export const STATES = [...UNENDED, ...ENDED] as const;

export interface Purpose {
  /** The states of the jobs that ranges, patterns and filters take. */
  readonly states: readonly string[];
  /** The same for a selection that has only a user, if they differ. */
  readonly statesOfUser?: readonly string[];
  /** A sweep stands for its trials, also for those that it has yet to submit. */
  readonly takesSweeps?: true;
  /** What `12+gen` means: that component, or its job. Without this it is refused. */
  readonly component?: "itself" | "job";
  /** A range takes only the caller's jobs. */
  readonly isOwn?: true;
  /** A range takes a sweep only if it has all its trials too. */
  readonly staysInRange?: true;
  /**
   * Which of the caller's jobs and sweeps a name means. `newest` notes the older ones that have not ended. `only unended`
   * refuses several, and takes the newest for none.
   */
  readonly name: "newest" | "newest job" | "only unended";
}

/** What the caller will do with the jobs. */
export const PURPOSES = {
  read: { states: STATES, component: "itself", name: "newest job" },
  logs: { states: STATES, component: "itself", takesSweeps: true, name: "newest job" },
  wait: { states: STATES, component: "job", takesSweeps: true, name: "newest" },
  change: { states: UNENDED, takesSweeps: true, isOwn: true, name: "only unended" },
  requeue: { states: STATES, statesOfUser: UNENDED, isOwn: true, name: "only unended" },
  remove: { states: ENDED, takesSweeps: true, isOwn: true, staysInRange: true, name: "newest job" },
} as const satisfies Record<string, Purpose>;

/** As `SelectJobsRequest` in job-search.proto describes it. */
export interface Selection {
  readonly words?: readonly string[] | undefined;
  readonly states?: readonly string[] | undefined;
  readonly user?: string | undefined;
  readonly purpose?: keyof typeof PURPOSES | undefined;
}

export interface Selected {
  readonly id: number;
  /** As users write it: `12`, `12_7` or `12+gen`. */
  readonly label: string;
  readonly isSweep: boolean;
}

export interface SelectedJobs {
  readonly jobs: readonly Selected[];
  /** Lines for the user on what the selection leaves out. */
  readonly notes: readonly string[];
}

/** Why no mesh could answer this selection; null if it is well-formed. */
export function findSelectionFault({
  words = [],
  states = [],
  user,
  purpose = "read",
}: Selection): string | null {
  const parsed = words.map(parseJobWord);
  const fault = parsed.find((word) => word.kind === "fault");
  if (fault !== undefined) return fault.message;
  if (!Object.hasOwn(PURPOSES, purpose)) return `purpose: give one of ${Object.keys(PURPOSES).join(", ")}`;
  const [partial] = "component" in PURPOSES[purpose] ? [] : parsed.flatMap((word) => whyNotWhole(word) ?? []);
  if (partial !== undefined) return partial;
  if (!new Set(states).isSubsetOf(new Set(STATES))) return `states: give some of ${STATES.join(", ")}`;
  if (user === "") return "--user is empty: give a name, me or all";
  if (states.length === 0 && user === undefined)
    return words.length > 0
      ? null
      : "which job? Give its number or name, several such as 20-25, or --state queued. To list jobs: gpumesh ps";
  if (parsed.every(isFilterWord)) return null;
  return `cannot combine job ${words.join(" ")} with --state or --user: give either jobs or filters`;
}
