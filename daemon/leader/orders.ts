import { mayReleaseEarly } from "../../state/early-release.ts";
import { listLiveRecords } from "../../state/components.ts";
import { lastDeclaredAt } from "../../model/job/declared-saves.ts";
import { isOnSharedStorage } from "../../model/job/shared-storage.ts";
import type { Attempt, JobRecord, JobState, Part, PartProgress } from "../../model/job/job.ts";
import { activeAttempt } from "../../model/job/job.ts";
import { hasFailedSince, type PartReport } from "../../model/job/part-report.ts";
import type { JobId, NodeId, Session } from "../../model/ids.ts";
import { LAST_WORD_MS, savesItsWork, stopGraceMs } from "../../model/job/time-limits.ts";
import { withPoolVolumes } from "../../model/job/volume.ts";
import { copyReserveMs, endOf } from "../../model/node/notice.ts";
import { revealForPaths } from "../../model/secrets/hidden-variables.ts";
import { withoutSealed } from "../../model/secrets/secret.ts";
import { isGone } from "../../state/finish.ts";
import type { StateView } from "../../state/state-view.ts";
import type { FromLeader } from "../../proto/gen/gpumesh/v1/FromLeader.ts";
import { secretsOfJob, settingsForNodes } from "../orders/open-secrets.ts";
import { STOP_GRACE_MS } from "./timing.ts";
import { withPoolEnvironment } from "../../model/pool/job-settings.ts";
import { findNodeSettings } from "../../model/pool/node-settings.ts";
import { locatedSpec } from "../../state/artifacts/holders.ts";
import { splitComponents } from "../../model/job/component-specs.ts";

type Terminating = Extract<JobState, { readonly kind: "terminating" }>;

/**
 * An order with a key that identifies it within one session. Each order is built and sent only once on each connection.
 */
export interface KeyedOrder {
  readonly key: string;
  readonly message: () => FromLeader;
  /** Another order takes its place then (Unix ms), even if nothing else changes. */
  readonly until?: number;
}

interface OrderContext {
  readonly term: number;
  /** Unix ms. */
  readonly now: number;
  /**
   * Whether the node reports that all its ranks of this attempt have ended after the order to stop. Their shells still
   * wait for the ranks on other nodes.
   */
  readonly haveRanksEnded?: (node: NodeId, job: JobId, attempt: number) => boolean;
}

/**
 * The orders for what the node should be doing now. They depend only on the state, so a new leader sends the same
 * orders, and so does this one after a reconnect.
 */
export function ordersFor(
  view: StateView,
  node: NodeId,
  session: Session,
  context: OrderContext,
): readonly KeyedOrder[] {
  const orders: KeyedOrder[] = [];
  const record = view.nodes.get(node);
  const settings = record && findNodeSettings(view.mesh?.pools, record);
  if (settings !== undefined) {
    const message = (): FromLeader => ({
      pool: { settingsJson: JSON.stringify(settingsForNodes(view, settings)) },
    });
    orders.push({ key: `pool ${settings.version}`, message });
  }
  for (const allocation of view.allocationsOf(node)) {
    const job = view.liveJob(allocation.job);
    const attempt = job === undefined ? null : activeAttempt(job);
    const part = attempt?.parts.find((candidate) => candidate.node === node && candidate.session === session);
    if (job === undefined || attempt === null || part === undefined) continue;
    const order = orderFor(view, job, attempt, part, context);
    if (order !== null) orders.push(order);
  }
  return orders;
}

function orderFor(
  view: StateView,
  job: JobRecord,
  attempt: Attempt,
  { node: self, progress }: Part,
  { term, now, haveRanksEnded = () => false }: OrderContext,
): KeyedOrder | null {
  const name = `${job.id}.${attempt.number}`;
  const [own] = splitComponents(job.spec, job.id);
  const ofNodes = { ...job, spec: withPoolEnvironment(withPoolVolumes(own, attempt), attempt.pool) };
  const address = { term, jobId: job.id, attempt: attempt.number, fence: attempt.fence };
  if (progress.kind === "stopped" || progress.kind === "lost") return null;
  const start: KeyedOrder = {
    key: `start ${name}`,
    message: () => ({
      start: { ...address, interfacesJson: interfacesOf(attempt), secrets: secretsOfJob(view, ofNodes) },
    }),
  };
  // A part whose tasks have exited may still have servers, which resume only by an order.
  const hasStarted = progress.kind === "started" || progress.kind === "exited";
  switch (job.state.kind) {
    case "starting":
      // A prepared component may wait for long. After a pause, it serves its folder again only by an order.
      if (progress.kind !== "assigned" && own.component === undefined) return null;
      return {
        key: `prepare ${name}`,
        message: () => {
          const secrets = secretsOfJob(view, ofNodes);
          const spec = revealForPaths(locatedSpec(view, ofNodes.spec), secrets?.values ?? {});
          const specJson = JSON.stringify(withoutSealed(spec));
          return {
            prepare: { term, jobId: job.id, specJson, attemptJson: JSON.stringify(attempt), secrets },
          };
        },
      };
    case "running":
      return hasStarted ? start : null;
    case "terminating": {
      const { state } = job;
      const stop = () => ({
        ...address,
        isCurrent: true,
        ...(mayReleaseEarly(view, job, self) && { mayRelease: true }),
      });
      const records = listLiveRecords(view, job);
      const haveSaversEnded = (one: JobRecord): boolean =>
        listPartsLeft(one).every(({ node }) => haveRanksEnded(node, one.id, attempt.number));
      // The grace period of a component that is a server has begun with that of the others.
      const from = own.ready === undefined ? now : Math.min(now, state.since ?? now);
      const until = from + graceMsOf(view, records, state, from);
      const graceMs = Math.max(0, until - now);
      if (
        own.ready !== undefined &&
        hasStarted &&
        graceMs > 0 &&
        !records.filter(mayCallServers).every(haveSaversEnded)
      )
        return { ...start, until };
      if (graceMs > 0 && haveSaversEnded(job))
        return {
          key: `end ${name}`,
          message: () => ({ stop: { ...stop(), graceMs, ranksEnded: true } }),
        };
      if (graceMs > 0 && job.spec.onPreempt !== undefined && isEvicted(state))
        return {
          key: `preempt ${name}`,
          message: () => ({
            stop: { ...stop(), graceMs, runOnPreempt: true, secrets: secretsOfJob(view, ofNodes) },
          }),
        };
      return {
        key: `${graceMs === 0 ? "kill" : "stop"} ${name}`,
        message: () => ({ stop: { ...stop(), graceMs } }),
      };
    }
    case "queued":
    case "succeeded":
    case "failed":
    case "cancelled":
      return null;
  }
}

function listPartsLeft(job: JobRecord): readonly Part[] {
  return activeAttempt(job)?.parts.filter((part) => !isGone(part)) ?? [];
}

/** Such a component may need its job's servers until it has saved. */
function mayCallServers({ spec, state }: JobRecord): boolean {
  return spec.ready === undefined && state.kind === "terminating" && state.startedAt !== null;
}

function interfacesOf({ interfaces }: Attempt): string {
  return interfaces === undefined ? "" : JSON.stringify(interfaces);
}

/**
 * The time between SIGTERM and SIGKILL. It is shortened so that no process of a job is left at the job's deadline, or
 * when a cloud ends one of its machines. Up to half of a notice is left for the copy of the last save.
 *
 * @param records of all components
 */
function graceMsOf(view: StateView, records: readonly JobRecord[], state: Terminating, now: number): number {
  const { outcome, graceMs = savesItsWork(outcome) ? stopGraceMs(records[0]?.spec ?? {}) : STOP_GRACE_MS } =
    state;
  const leftMs = Math.min(...records.map((job) => measureTimeLeft(view, job, now)));
  return Math.min(graceMs, leftMs > 0 ? leftMs : STOP_GRACE_MS);
}

/** In ms, until the processes of this component must have ended. */
function measureTimeLeft(view: StateView, job: JobRecord, now: number): number {
  const ends = listPartsLeft(job).map(({ node }) => endOf(view.nodes.get(node) ?? { facts: null }));
  const noticeMs = Math.min(...ends) - now;
  const copyMs = Math.min(copyReserveMs(job), Math.max(0, Math.floor(noticeMs / 2)));
  return Math.min((job.spec.deadline ?? Infinity) - now, noticeMs - copyMs) - LAST_WORD_MS;
}

/** Whether a running attempt must leave its nodes. A drain and a spot notice are moves. */
function isEvicted({ startedAt, outcome }: Terminating): boolean {
  return (
    startedAt !== null && outcome.kind === "retry" && ["preemption", "move"].includes(outcome.cause.kind)
  );
}

/**
 * Whether the report's entry in the log can start the job too: a gang of one waits for no other node. A job with a
 * deadline is left to the cycle, which ends it instead if it is too late. So is a component, which waits for the others.
 */
export function startsWithReport(view: StateView, job: JobId, report: PartReport): boolean {
  const spec = view.liveJob(job)?.spec;
  return (
    report.kind === "prepared" && spec?.nodeCount === 1 && (spec.deadline ?? spec.component) === undefined
  );
}

const PROGRESS_ORDER = ["assigned", "prepared", "started", "exited", "stopped", "lost"] as const;
const REPORT_RANK = { prepared: 1, refused: 4, exited: 3, stopped: 4 } as const;

/** Whether the report would move the part forward. Reports that the state already contains need no entry in the log. */
export function advancesPart(progress: PartProgress, report: PartReport, job?: JobRecord): boolean {
  if (report.kind === "saved") {
    if (job?.state.kind !== "running") return false;
    const { savedAt, startedAt } = job.state;
    // On shared storage `savedAt` is a guess, which may be later than the mark.
    const knownAt = isOnSharedStorage(job.spec) ? lastDeclaredAt(job) : savedAt;
    return report.at > (knownAt ?? startedAt) || (report.tookMs ?? job.saveMs) !== job.saveMs;
  }
  if (report.kind === "released")
    return job?.state.kind === "terminating" && progress.kind !== "stopped" && progress.kind !== "lost";
  if (report.kind === "exited" && progress.kind === "exited")
    return hasFailedSince(progress.exits, report.exits);
  return REPORT_RANK[report.kind] > PROGRESS_ORDER.indexOf(progress.kind);
}
