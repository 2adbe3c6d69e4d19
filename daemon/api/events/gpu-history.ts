import type { GpuAllocation__Output as GpuAllocation } from "../../../proto/gen/gpumesh/v1/GpuAllocation.ts";
import type { GpuHistory__Output as GpuHistory } from "../../../proto/gen/gpumesh/v1/GpuHistory.ts";
import type { MeshEvent } from "../../../model/events/mesh-event.ts";
import type { NodeId } from "../../../model/ids.ts";
import { activeAttempt } from "../../../model/job/job.ts";
import { gpuIndexesOn } from "../../../state/nodes/held-gpus.ts";
import type { StateView } from "../../../state/state-view.ts";
import { mainId } from "../../../model/job/components.ts";
import { publicName } from "../../../model/job/default-name.ts";
import { given } from "../../../model/defined.ts";
import { toPublicEvent } from "../../../state/events/public-event.ts";

const ALLOCATIONS_MAX = 2_000;

interface Query extends Pick<GpuHistory, "fromMs" | "untilMs"> {
  readonly nodes: ReadonlySet<NodeId>;
  readonly isSeen: (workspace: string | undefined) => boolean;
}

/** Present allocations come from the state, and past ones from the events that ended them. */
export function gpuHistory(view: StateView, events: readonly MeshEvent[], query: Query): GpuHistory {
  const newest = [...present(view, query), ...past(view, events, query).take(ALLOCATIONS_MAX + 1)];
  const others: Query = { ...query, isSeen: (workspace) => !query.isSeen(workspace) };
  const hidden = [...present(view, others).take(1), ...past(view, events, others).take(1)];
  return {
    ...(hidden.length > 0 && { hasHiddenJobs: true }),
    fromMs: newest[ALLOCATIONS_MAX]?.untilMs || query.fromMs,
    untilMs: query.untilMs,
    allocations: newest.slice(0, ALLOCATIONS_MAX).toSorted((a, b) => a.fromMs - b.fromMs),
  };
}

function* present(view: StateView, { nodes, isSeen }: Query): Generator<GpuAllocation> {
  for (const node of nodes)
    for (const { job: jobId, gpus } of view.allocationsOf(node)) {
      const job = view.jobs.get(jobId);
      if (job === undefined || gpus.length === 0 || !isSeen(job.spec.workspace)) continue;
      const gpuIndexes = gpuIndexesOn(view.nodes.get(node), gpus);
      const fromMs = activeAttempt(job)?.placedAt ?? 0;
      yield {
        jobId: mainId(job),
        name: publicName(job.spec),
        user: job.submittedBy,
        node,
        gpuIndexes,
        fromMs,
        untilMs: 0,
      };
    }
}

function* past(view: StateView, events: readonly MeshEvent[], query: Query): Generator<GpuAllocation> {
  for (const event of events.toReversed()) {
    const { at, job: jobId, user = "", workspace, nodes = [], released } = event;
    if (jobId === undefined || released === undefined || at < query.fromMs || !query.isSeen(workspace))
      continue;
    const name = given(view.jobs.get(jobId)?.spec, publicName) ?? "";
    const ending = released.outcome && { outcome: released.outcome, reason: toPublicEvent(view, event).text };
    for (const [place, node] of nodes.entries())
      if (query.nodes.has(node)) {
        const gpuIndexes = [...(released.gpus[place] ?? [])];
        yield { jobId, name, user, node, gpuIndexes, fromMs: released.placedAt, untilMs: at, ...ending };
      }
  }
}
