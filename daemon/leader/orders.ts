import { mayReleaseEarly } from "../../state/early-release.ts";
import { isOnSharedStorage, lastDeclaredAt } from "../../model/job/declared-saves.ts";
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

type Terminating = Extract<JobState, { readonly kind: "terminating" }>;

/**
 * An order with a key that identifies it within one session. Each order is built and sent only once on each connection.
 */
export interface KeyedOrder {
  readonly key: string;
  readonly message: () => FromLeader;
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
  const ofNodes = { ...job, spec: withPoolEnvironment(withPoolVolumes(job.spec, attempt), attempt.pool) };
  const address = { term, jobId: job.id, attempt: attempt.number, fence: attempt.fence };
  if (progress.kind === "stopped" || progress.kind === "lost") return null;
  switch (job.state.kind) {
    case "starting":
      if (progress.kind !== "assigned") return null;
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
      // A part whose tasks have exited may still have servers, which resume only by an order.
      return progress.kind === "started" || progress.kind === "exited"
        ? {
            key: `start ${name}`,
            message: () => ({
              start: {
                ...address,
                interfacesJson: interfacesOf(attempt),
                secrets: secretsOfJob(view, ofNodes),
              },
            }),
          }
        : null;
    case "terminating": {
      const { state } = job;
      const stop = () => ({
        ...address,
        isCurrent: true,
        ...(mayReleaseEarly(view, job, self) && { mayRelease: true }),
      });
      const graceMs = graceMsOf(view, job, state, now);
      const left = attempt.parts.filter((other) => !isGone(other));
      if (graceMs > 0 && left.every(({ node }) => haveRanksEnded(node, job.id, attempt.number)))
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

function interfacesOf({ interfaces }: Attempt): string {
  return interfaces === undefined ? "" : JSON.stringify(interfaces);
}

/**
 * The time between SIGTERM and SIGKILL. It is shortened so that no process of a job is left at the job's deadline, or
 * when a cloud ends one of its machines. Up to half of a notice is left for the copy of the last save.
 */
function graceMsOf(view: StateView, job: JobRecord, state: Terminating, now: number): number {
  const { spec } = job;
  const { outcome, graceMs = savesItsWork(outcome) ? stopGraceMs(spec) : STOP_GRACE_MS } = state;
  const ends = state.attempt.parts
    .filter((part) => !isGone(part))
    .map(({ node }) => endOf(view.nodes.get(node) ?? { facts: null }));
  const noticeMs = Math.min(...ends) - now;
  const copyMs = Math.min(copyReserveMs(job), Math.max(0, Math.floor(noticeMs / 2)));
  const leftMs = Math.min((spec.deadline ?? Infinity) - now, noticeMs - copyMs) - LAST_WORD_MS;
  return Math.min(graceMs, leftMs > 0 ? leftMs : STOP_GRACE_MS);
}

/** Whether a running attempt must leave its nodes. A drain and a spot notice are moves. */
function isEvicted({ startedAt, outcome }: Terminating): boolean {
  return (
    startedAt !== null && outcome.kind === "retry" && ["preemption", "move"].includes(outcome.cause.kind)
  );
}

/**
 * Whether the report's entry in the log can start the job too: a gang of one waits for no other node. A job with a
 * deadline is left to the cycle, which ends it instead if it is too late.
 */
export function startsWithReport(view: StateView, job: JobId, report: PartReport): boolean {
  const spec = view.liveJob(job)?.spec;
  return report.kind === "prepared" && spec?.nodeCount === 1 && spec.deadline === undefined;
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
