import type { NodeId } from "../../../model/ids.ts";
import { REPLICATING } from "../../../model/job/checkpoint.ts";
import { formatInstant } from "../../../model/text/instant.ts";
import type { Part } from "../../../model/job/job.ts";
import type { Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import type { PartActivity__Output as PartActivity } from "../../../proto/gen/gpumesh/v1/PartActivity.ts";

/** The state of a job that starts, runs or ends. */
interface ActiveState {
  readonly kind: "starting" | "running" | "terminating";
  readonly attempt: { readonly number: number; readonly parts: readonly PlacedPart[] };
}

type PlacedPart = Pick<Part, "node" | "progress">;

/** A part of the gang with the activity that its node reports; null while the node reports none. */
type SaidPart = PlacedPart & { readonly activity: PartActivity | null };

/**
 * Adds what the nodes report about the job now. Before the start, that is the step that takes long. After the start, it
 * is how long a node has been idle. The job hangs only if all its nodes are idle: a few idle nodes may wait for the
 * others. While the job ends, it is what a node still saves.
 */
export function withActivity(
  job: Job,
  { kind, attempt: { number, parts } }: ActiveState,
  activityOf: (node: NodeId) => PartActivity | null,
): Job {
  const said = parts.map((part) => {
    const activity = activityOf(part.node);
    // An activity from before the start says nothing about a running job.
    return { ...part, activity: activity?.hasStarted === (kind !== "starting") ? activity : null };
  });
  const attempts = (job.attempts ?? []).map((attempt) => {
    if (attempt.number !== number) return attempt;
    const activity = (index: number): string => said[index]?.activity?.text ?? "";
    return {
      ...attempt,
      parts: (attempt.parts ?? []).map((part, at) => ({ ...part, activity: activity(at) })),
    };
  });
  if (kind === "starting") return { ...job, reason: startingReason(said), attempts };
  if (kind === "terminating") return { ...job, reason: savingReason(said) ?? job.reason ?? "", attempts };
  const copying = said.filter(({ activity }) => activity?.text.startsWith(REPLICATING));
  const reason = hangingReason(job, said) || (savingReason(copying) ?? "");
  return reason === "" ? { ...job, attempts } : { ...job, reason, attempts };
}

/** Why the nodes of a starting job are not ready yet; empty if no node reports a reason. */
function startingReason(parts: readonly SaidPart[]): string {
  const awaited = parts.filter(({ progress }) => progress.kind === "assigned");
  const busy = awaited.find(({ activity }) => activity !== null);
  if (busy === undefined) return "";
  const others = awaited.length - 1;
  const rest = others === 0 ? "" : `; ${others} more ${others === 1 ? "node is" : "nodes are"} not ready yet`;
  return `node ${busy.node} ${busy.activity?.text}${rest}`;
}

/** What a node still saves after the last rank has ended; null if no node reports anything. */
function savingReason(parts: readonly SaidPart[]): string | null {
  const saving = parts.find(
    ({ activity }) => activity?.text && !activity.stillSinceMs && !activity.rankFailed,
  );
  return saving === undefined ? null : `node ${saving.node} ${saving.activity?.text}`;
}

/**
 * Why a running job may hang; empty if there is no sign of it. A failed rank comes first, then how long all nodes have
 * been idle. If only some nodes are idle, the text names the first of them, because the others may wait for it in a
 * busy loop.
 */
function hangingReason({ id, component }: Job, parts: readonly SaidPart[]): string {
  const stacks = `see gpumesh job stacks ${component?.label ?? Number(id)}`;
  const failed = parts.find(({ activity }) => activity?.rankFailed);
  if (failed !== undefined) return `${failed.activity?.text}; ${stacks}`;
  const since = parts.map(({ activity }) => activity?.stillSinceMs ?? 0);
  if (!since.includes(0)) {
    const instant = formatInstant(Math.max(...since));
    return `has done nothing since ${instant}: no output, checkpoint or computation; ${stacks}`;
  }
  const still = parts.find(
    ({ activity }) => activity !== null && activity.stillSinceMs > 0 && activity.text !== "",
  );
  return still === undefined
    ? ""
    : `${still.activity?.text} on node ${still.node}; other nodes are still active; ${stacks}`;
}
