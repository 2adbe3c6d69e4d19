import { alternativesOf } from "../../model/job/alternatives.ts";
import { findDiskShortage, mayFitNewMachine, type FailForSpace } from "../../model/job/disk-shortage.ts";
import type { JobRecord } from "../../model/job/job.ts";
import { memoize } from "../../model/memoize.ts";
import { possibleNodes } from "../../state/cloud/expected-node.ts";
import { representatives } from "../../state/indexes/order-index.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import { emptyNode } from "./draft.ts";
import { environment } from "./filters/environment.ts";
import { kind } from "./filters/kind.ts";
import { pool } from "./filters/pool.ts";
import { shape } from "./filters/shape.ts";
import { listPlanned, sortHardestFirst } from "./components.ts";
import { packComponents } from "./packing.ts";
import type { Traits } from "../../state/planning/free-capacity.ts";

const whenEmpty = memoize(emptyNode);

/** Fails the jobs that too few disks can hold, whichever jobs end, nodes return and machines come. */
export function failOversizedJobs(view: PlanView, now: number): readonly FailForSpace[] {
  return representatives(view.indexedQueue())
    .filter(
      (job) =>
        job.attempts > 0 &&
        listPlanned(view, job).some(({ diskShortages }) => diskShortages?.some(({ isFinal }) => isFinal)),
    )
    .flatMap(({ id }) => view.liveJob(id) ?? [])
    .filter((job) => !alternativesOf(job).some((way) => couldEverFit(view, listPlanned(view, way))))
    .map(({ id, attempts }) => ({ kind: "failForSpace", at: now, job: id, attempt: attempts }));
}

/** Whether the job, or these components together, would fit if nothing else ran, and their pools had all machines. */
function couldEverFit(view: PlanView, components: readonly JobRecord[]): boolean {
  const rentable = components.filter(mayFitNewMachine).map(({ spec }) => spec.pool);
  const plans = [...new Set(rentable)].flatMap((name) => view.cloud.plans.get(name) ?? []);
  const present = [...view.freeCapacities().nodes()].map(({ record }) => record);
  const nodes = [...present, ...plans.flatMap((plan) => possibleNodes(plan, view))].map(whenEmpty);
  const takes = (traits: Traits, job: JobRecord): boolean =>
    findDiskShortage(job, traits.name)?.isFinal === undefined &&
    (mayFitNewMachine(job) || (traits.name !== null && view.nodes.get(traits.name) !== undefined)) &&
    [pool, kind, environment, shape].every((filter) => filter.check(traits, job));
  return packComponents(sortHardestFirst(components), nodes, takes) !== null;
}
