import type { MeshEvent } from "../../../model/events/mesh-event.ts";
import type { NodeId } from "../../../model/ids.ts";
import type { JobSummary } from "../../../model/job/job.ts";
import type { Finding } from "../../../model/node/finding.ts";
import { keepsFailing } from "../../../model/node/node.ts";
import type { StateView } from "../../../state/state-view.ts";
import type { Visibility } from "../../../state/visibility.ts";
import { count } from "../demand.ts";
import { networkWarning } from "../../../state/network-warning.ts";
import { blamesImage } from "../../../model/job/blame.ts";
import { isSidecar, nameComponent } from "../../../model/job/components.ts";

const RECENT_MS = 86_400_000;
/** Begins each finding about the past. */
export const RECENTLY = "in the last 24 h";
/** Besides the jobs that run. */
const JOBS_READ_MAX = 2_000;
/** Fewer interruptions are bad luck. */
const REPEATED = 3;

/** A mesh as one user sees it at `now` (Unix ms). */
export interface Examined {
  readonly view: StateView;
  readonly visibility: Visibility;
  readonly now: number;
}

/** Findings from the way in which jobs have fared, whatever the cause. */
export function outcomeFindings(mesh: Examined, events: readonly MeshEvent[]): readonly Finding[] {
  const { view, visibility } = mesh;
  const newest = view
    .jobNumbers()
    .take(JOBS_READ_MAX)
    .flatMap((id) => [view.jobs.get(id)].filter((job) => job !== undefined));
  const jobs = [...new Set([...view.activeJobs(), ...newest])].filter(({ spec }) =>
    visibility.showsWorkspace(spec.workspace),
  );
  const incidents = [
    ...jobs.filter((job) => !isSidecar(job)).flatMap(findRestarts),
    ...events.filter(({ workspace }) => visibility.showsWorkspace(workspace)).flatMap(findPause),
  ];
  return [
    ...incidentFindings(mesh, incidents),
    ...failingNodeFindings(mesh, jobs),
    ...jobs.flatMap((job) => networkFindings(view, job)),
  ];
}

interface Incident {
  readonly kind: "restart" | "pause" | "failed start";
  readonly at: number;
  readonly job: number;
  /** Undefined if the cause names none. */
  readonly node: NodeId | undefined;
  readonly cause: string;
}

/** A job's variables and commands are the user's, so their failure says nothing about the node. */
function blamesJob(reason: string): boolean {
  // MPI is the operator's to install.
  const lacksProgram = /: (?!mpi)\S+: not found, PATH is/.test(reason);
  return (
    /uses \$\w+, which is not set|only \$NAME and/.test(reason) ||
    lacksProgram ||
    /(?:job's code|job's preparation) ended with exit code/.test(reason)
  );
}

function findRestarts({ id: job, history, image }: JobSummary): readonly Incident[] {
  return history.flatMap(({ outcome, nodes, startedAt, endedAt: at }) => {
    if ("reason" in outcome && (blamesImage(outcome, image) || blamesJob(outcome.reason))) return [];
    if (outcome.kind === "fail" && startedAt === null)
      return { kind: "failed start", at, job, node: findNamed(nodes, outcome.reason), cause: outcome.reason };
    if (outcome.kind !== "retry" || !["interruption", "outage", "hang"].includes(outcome.cause.kind))
      return [];
    // The node has only reported that a server, which the job names, does not answer.
    const isRemote = outcome.cause.kind === "outage" && ["registry", "storage"].includes(outcome.cause.of);
    const node = isRemote ? undefined : (outcome.node ?? findNamed(nodes, outcome.reason));
    return { kind: startedAt === null ? "failed start" : "restart", at, job, node, cause: outcome.reason };
  });
}

/** A pause without a quorum has only this event, which comes at its end. */
function findPause(
  { kind, at, job, nodes = [], text }: MeshEvent,
  nth: number,
  events: readonly MeshEvent[],
): readonly Incident[] {
  if (kind !== "job.resumed" || job === undefined) return [];
  const before = events.findLast((one, index) => index < nth && one.job === job);
  const cause =
    before?.kind === "job.paused"
      ? before.text.replace(/^.*? because |; it resumes.*/g, "").replace(" is ", " was ")
      : text;
  return [{ kind: "pause", at, job, node: findNamed(nodes, cause), cause }];
}

function findNamed(nodes: readonly NodeId[], text: string): NodeId | undefined {
  const words = new Set(text.split(/[^\w-]+/));
  return nodes.length === 1 ? nodes[0] : nodes.find((node) => words.has(node));
}

function incidentFindings({ view, now }: Examined, incidents: readonly Incident[]): readonly Finding[] {
  const recent = incidents
    .filter(
      ({ at, node }) => at > Math.max(now - RECENT_MS, (node && view.nodes.get(node)?.cleared?.at) || 0),
    )
    .toSorted((a, b) => b.at - a.at);
  const byNode = Map.groupBy(recent, ({ node }) => (node && view.nodes.has(node) ? node : undefined));
  return [...byNode].map(([node, all]) => {
    const kinds = [...Map.groupBy(all, ({ kind }) => kind)].map(
      ([kind, { length, 0: last }]) => `${count(length, kind)} (last: ${last?.cause})`,
    );
    // Spot nodes are expected to go away.
    const isOdd = node !== undefined && view.nodes.get(node)?.facts?.spot === false && all.length >= REPEATED;
    return {
      grade: isOdd ? "warning" : "note",
      what: `${RECENTLY}, jobs${node ? ` on ${node}` : ""} had ${kinds.join("; ")}`,
      why: "these jobs were delayed or failed",
      cure: `gpumesh job show ${all[0]?.job}${isOdd ? `; after a repair: gpumesh node clear ${node} --reason TEXT` : ""}`,
    };
  });
}

/** Only jobs that succeed elsewhere meanwhile point to the node. */
function failingNodeFindings(
  { view, visibility }: Examined,
  jobs: readonly JobSummary[],
): readonly Finding[] {
  return [...view.nodes.values()]
    .filter((node) => keepsFailing(node) && visibility.showsNode(node.id))
    .flatMap(({ id, facts, failedJobs = [] }) => {
      const failed = failedJobs
        .flatMap((job) => view.job(job) ?? [])
        .filter(({ spec }) => visibility.showsWorkspace(spec.workspace));
      const [first, last] = [failed[0]?.state, failed.at(-1)];
      if (first?.kind !== "failed" || last?.state.kind !== "failed") return [];
      const othersWork = jobs.some(
        ({ state, spec }) =>
          state.kind === "succeeded" && state.endedAt > first.endedAt && spec.pool === facts?.pool,
      );
      return {
        grade: othersWork ? "warning" : "note",
        what: `the last ${failedJobs.length} jobs on ${id} failed${othersWork ? ", while jobs succeeded on other nodes" : ""}; job ${nameComponent(last)}: ${last.state.reason}`,
        why: "the node may be faulty, and the scheduler now picks it last",
        cure: `gpumesh logs ${nameComponent(last)}; after a repair: gpumesh node clear ${id} --reason TEXT`,
      };
    });
}

function networkFindings(view: StateView, job: JobSummary): readonly Finding[] {
  const warning = job.state.kind === "running" ? networkWarning(view, job.state.attempt) : undefined;
  if (warning === undefined) return [];
  return [
    {
      grade: "warning",
      what: `job ${nameComponent(job)}: ${warning}`,
      why: "the job may run slowly or hang",
      cure: `gpumesh job show ${nameComponent(job)} --network`,
    },
  ];
}
