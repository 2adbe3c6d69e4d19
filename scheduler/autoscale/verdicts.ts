import { isLive } from "../../model/job/job.ts";
import { findPlan } from "../../model/pool/choice.ts";
import type { NoteMachine } from "../../model/pool/cloud-command.ts";
import { PROBATION_MS, type Machine } from "../../model/pool/machine.ts";
import type { JobId } from "../../model/ids.ts";
import { isReady } from "../../model/node/node.ts";
import { expectedGpus, GPU_START_MS, workingGpus } from "../../state/cloud/probation.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import { isDeferred } from "../../model/job/job-change.ts";
import { describeMissingTools, findMissingTools, type MissingTool } from "../../model/job/needed-tools.ts";
import { outageOf } from "../../state/interruption.ts";
import { kindOf } from "../../state/nodes/node-kind.ts";
import { given } from "../../model/defined.ts";
import { findEngineOutage } from "../../state/cloud/engine-outage.ts";
import { listComponents, listPools } from "../../model/job/components.ts";
import { listPlanned, packOnDraft } from "../placement/components.ts";
import { Draft } from "../placement/draft.ts";

/** The machines on probation that have just failed or passed it. */
export function* verdicts(view: PlanView, now: number): Generator<NoteMachine> {
  for (const machine of view.cloud.machines.values()) {
    const { name, state, probation } = machine;
    if (probation === undefined || state.kind === "unwanted") continue;
    if (view.cloud.plans.get(machine.pool)?.paused === true) continue;
    const note = { kind: "noteMachine", at: now, machine: name } as const;
    const [node, cause] = [view.nodes.get(name), findDefect(view, machine, now)];
    const missingTools = findLackedTools(view, machine);
    if (cause !== null) {
      if (probation.failure === undefined) yield { ...note, is: "failed", cause };
    } else if (missingTools.length > 0 && probation.failure === undefined) {
      const lack = `it ${describeMissingTools(missingTools)}`;
      const isOfImage = isCommonLack(view, machine, missingTools);
      yield { ...note, is: "failed", cause: lack, ...(isOfImage && { missingTools }) };
    } else if (state.kind === "joined" && now - state.since >= PROBATION_MS) {
      const isHealthy = node !== undefined && isReady(node) && !isEngineInDoubt(view, machine, now);
      if (isHealthy && unservedJob(view, machine) === null) yield { ...note, is: "proven" };
    }
  }
}

/** Why the node of a machine on probation is of no use now; null if nothing speaks against it. */
export function findDefect({ nodes, cloud }: PlanView, machine: Machine, now: number): string | null {
  const [node, plan] = [nodes.get(machine.name), findPlan(cloud.plans, machine)];
  if (machine.probation === undefined || plan === undefined || !node?.facts) return null;
  if (node.state.kind === "lost" && !machine.spot) return `its node was lost: ${node.state.reason}`;
  const { faults = [] } = node.facts;
  const fault = faults.find(({ stopsJobs, notice }) => stopsJobs && notice === undefined);
  if (fault !== undefined) return fault.reason;
  // The set-up task may install the driver, or the programs that mount volumes.
  if (node.awaitsSetup === true) return null;
  const gpus = workingGpus(node.facts);
  if (gpus < expectedGpus(plan) && now - machine.state.since < GPU_START_MS) return null;
  return gpus < expectedGpus(plan)
    ? `it has ${gpus} of ${expectedGpus(plan)} working GPUs; check the image's NVIDIA driver and the pool's --gpus`
    : (node.lacksVolumes ?? null);
}

/** The tools that a machine lacks after its setup task, and that the job for which it was ordered needs. */
function findLackedTools({ nodes, jobs }: PlanView, { name, probation }: Machine): readonly MissingTool[] {
  const node = nodes.get(name);
  const job = given(probation?.job, (id) => jobs.get(id));
  if (!node?.facts || !isReady(node) || !isLive(job) || job.state.kind !== "queued") return [];
  return findMissingTools(kindOf(node.facts).missing, job.spec);
}

/**
 * Whether further machines of the choice would lack these tools too. One failed installation may be a mirror's fault, so
 * that takes a second round of machines, and no new one that has the tools or may still get them.
 */
function isCommonLack({ cloud, nodes }: PlanView, machine: Machine, tools: readonly MissingTool[]): boolean {
  const alike = [...cloud.machines.values()]
    .filter(({ pool, choice }) => pool === machine.pool && choice === machine.choice)
    .filter(({ probation, state }) => probation !== undefined && state.kind !== "unwanted");
  const lacksThem = ({ name }: Machine): boolean => {
    const node = nodes.get(name);
    const missing = node?.facts && isReady(node) ? kindOf(node.facts).missing : null;
    return tools.every(({ kind }) => missing?.has(kind));
  };
  const failures = findPlan(cloud.plans, machine)?.failures;
  if (failures === undefined) return false;
  const isLaterRound = failures.rounds > 1 || (machine.askedAt ?? 0) > failures.at;
  return isLaterRound && alike.every(lacksThem);
}

/** Whether its container engine may be down. The first refusal ends a gang's attempt, so its other nodes may not have said so. */
function isEngineInDoubt({ jobs }: PlanView, machine: Machine, now: number): boolean {
  const job = given(machine.probation?.job, (id) => jobs.get(id));
  // `unservedJob` covers a job that is queued.
  const isPlaced = job?.state.kind === "starting" || job?.state.kind === "terminating";
  const isRetrying = isPlaced && outageOf(job.history.at(-1))?.of === "engine";
  return findEngineOutage(machine, now) !== undefined || isRetrying;
}

/** The job for which a machine on probation was ordered, if it has not been placed since and the provider is not the cause. */
export function unservedJob(view: PlanView, { probation, pool, askedAt = 0 }: Machine): JobId | null {
  const { jobs, cloud } = view;
  const job = probation?.job === undefined ? undefined : jobs.get(probation.job);
  const plan = cloud.plans.get(pool);
  if (
    !isLive(job) ||
    job.state.kind !== "queued" ||
    isDeferred(job) ||
    [plan, ...(plan?.choices ?? [])].some((one) => one?.trouble)
  )
    return null;
  // An update may have moved the job to another pool.
  if (!(job.spec.alternatives ?? listComponents(job.spec)).some((way) => way.pool === pool)) return null;
  // The cause lies in the pool of another component.
  const own = listPlanned(view, job).filter(({ spec }) => spec.pool === pool);
  if (listPools(job.spec).length > 1 && packOnDraft(new Draft(view), own) !== null) return null;
  // A machine whose container engine does not answer has not served the job.
  const wasServed = job.history.some((past) => past.placedAt >= askedAt && outageOf(past)?.of !== "engine");
  return wasServed ? null : job.id;
}
