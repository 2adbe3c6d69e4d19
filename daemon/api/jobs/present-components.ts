import { defined } from "../../../model/defined.ts";
import { isSidecar, mainId, nameComponent, inComponent } from "../../../model/job/components.ts";
import { activeAttempt, isWholeJob, type JobSummary } from "../../../model/job/job.ts";
import { serverAddress, serverPort } from "../../../model/job/server.ts";
import { allTasksDone } from "../../../model/job/tasks-done.ts";
import { sumGoodput, type Goodput } from "../../../model/metrics/goodput.ts";
import type { Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import type { JobComponent } from "../../../proto/gen/gpumesh/v1/JobComponent.ts";
import { listRecords } from "../../../state/components.ts";
import type { StateView } from "../../../state/state-view.ts";
import { describeUnready } from "./present-job.ts";
import { presentWarnings } from "./present-warnings.ts";
import { countAllGpus } from "./idle-jobs.ts";

interface Shown {
  readonly record: JobSummary;
  readonly job: Job;
  readonly component: JobComponent;
}

/**
 * The job as `present` shows its record. A main component is shown as the whole job, and a sidecar says whose it is.
 */
export function presentComponents(
  view: StateView,
  found: JobSummary,
  present: (record: JobSummary) => Job,
): Job {
  if (found.spec.component === undefined) return present(found);
  // Of an ended job only `found` has its details.
  const sidecars = isWholeJob(found) ? (found.spec.sidecars ?? []) : [];
  const servers = new Set(sidecars.flatMap(({ name, ready }) => (ready === undefined ? [] : name)));
  const show = (record: JobSummary): Shown => {
    const job = present(record);
    const hasCheck = isWholeJob(record) && record.spec.ready !== undefined;
    const component = presentComponent(record, job);
    return {
      record,
      job,
      component: { ...component, isServer: hasCheck || servers.has(component.name ?? "") },
    };
  };
  const own = show(found);
  // The checkpoint is that of the whole.
  if (isSidecar(found)) return { ...own.job, checkpoint: null, component: own.component };
  const { gpus: _, ...whole } = presentWhole(own, listRecords(view, found).slice(1).map(show));
  return { ...whole, ...defined({ gpus: countAllGpus(view, found) }) };
}

function presentComponent(record: JobSummary, job: Job): JobComponent {
  const { id, spec, state } = record;
  const attempt = activeAttempt(record);
  const parts = state.kind === "queued" ? [] : (job.attempts?.at(-1)?.parts ?? []);
  return {
    name: spec.component?.name ?? "",
    label: nameComponent(record),
    id,
    mainId: mainId(record),
    pool: spec.pool,
    nodeCount: spec.nodeCount,
    ...defined({ gpus: job.gpus }),
    state: hasEndedAlone(record) ? "ended" : state.kind,
    nodes: parts.flatMap(({ node }) => node ?? []),
    ...(attempt && { address: serverAddress(attempt), port: serverPort(attempt) }),
    readyAtMs: job.server?.readyAtMs ?? 0,
    command: job.invocation?.command ?? "",
  };
}

/** Its tasks have succeeded, and it keeps its nodes while other components work on. */
function hasEndedAlone(record: JobSummary): boolean {
  return isWholeJob(record) && record.state.kind === "running" && allTasksDone(record, record.state.attempt);
}

/** Empty unless a component has ended before the others. A server that lacks `ready` would be awaited for ever. */
function describeEnd(components: readonly JobComponent[], id: number): string {
  const { ended = [], running = [] } = Object.groupBy(
    components.filter(({ isServer }) => !isServer),
    ({ state = "" }) => state,
  );
  if (ended.length === 0 || running.length === 0) return "";
  const names = (some: readonly JobComponent[]): string => some.map(({ name }) => name).join(", ");
  const have = ({ length }: readonly JobComponent[]): string => (length === 1 ? "has" : "have");
  return `${names(ended)} ${have(ended)} ended; waits for ${names(running)}, which ${have(running)} no ready; to end the job: gpumesh job cancel ${id}`;
}

function presentWhole(main: Shown, sidecars: readonly Shown[]): Job {
  const all = [main, ...sidecars];
  const components = all.map(({ component }) => component);
  const { job } = main;
  const nodes = new Set(components.flatMap((component) => component.nodes ?? []));
  const ofSidecars = (read: (job: Job) => string | undefined): string[] =>
    sidecars.flatMap((one) =>
      (read(one.job)?.split("\n") ?? []).map((line) => inComponent(one.record, line)),
    );
  const paused = all.find((one) => one.job.pause)?.job;
  const [idleWarning] = [
    ...(job.idleWarning ? [job.idleWarning] : []),
    ...ofSidecars((one) => one.idleWarning),
  ];
  const lost = [job.lostFiles, ...ofSidecars((one) => one.lostFiles)].filter(Boolean);
  const reasons = [describeEnd(components, main.record.id), idleWarning ?? job.reason];
  return {
    ...job,
    components,
    nodeCount: nodes.size || components.reduce((sum, { nodeCount = 0 }) => sum + nodeCount, 0),
    startedAtMs: findStart(all),
    reason:
      paused?.reason ?? (job.state === "starting" ? describeStart(all) : reasons.filter(Boolean).join("; ")),
    secrets: [...new Set(all.flatMap((one) => one.job.secrets ?? []))],
    ...defined({
      pause: paused?.pause,
      displayState: paused?.displayState,
      idleWarning,
      lostFiles: lost.join("\n") || undefined,
    }),
    ...presentWarnings(job.warning, ...ofSidecars((one) => one.warning)),
    ...(job.goodput && { goodput: { ...job.goodput, ...sumCosts(all) } }),
  };
}

function sumCosts(all: readonly Shown[]): Pick<Goodput, "cost" | "usefulCost"> {
  const { cost = 0, usefulCost = 0 } =
    sumGoodput(...all.map(({ job }) => job.goodput as Goodput | undefined)).goodput ?? {};
  return { cost, usefulCost };
}

/** When the first component started, in the newest attempt in which one did; 0 if none ever has. */
function findStart(all: readonly Shown[]): number {
  const [newest] = all
    .flatMap(({ job }) => job.attempts?.findLast(({ startedAtMs }) => startedAtMs) ?? [])
    .toSorted((a, b) => (b.number ?? 0) - (a.number ?? 0) || Number(a.startedAtMs) - Number(b.startedAtMs));
  return Number(newest?.startedAtMs ?? 0);
}

/** The servers that are not ready, or else the first component whose nodes report a slow step. */
function describeStart(all: readonly Shown[]): string {
  const awaited = all.filter(({ job }) => job.server && !job.server.readyAtMs);
  const [first] = awaited;
  if (first !== undefined && isWholeJob(first.record)) {
    const names = awaited.map(({ component }) => component.name).join(", ");
    return `waits for ${names} to be ready: ${describeUnready(first.record)}`;
  }
  const busy = all.find(({ job }) => job.state === "starting" && job.reason);
  return busy === undefined ? "" : inComponent(busy.record, busy.job.reason ?? "");
}
