import { alternativesOf } from "../../model/job/alternatives.ts";
import { findDiskShortage, mayFitNewMachine, type FailForSpace } from "../../model/job/disk-shortage.ts";
import type { JobRecord } from "../../model/job/job.ts";
import { memoize } from "../../model/memoize.ts";
import { possibleNodes } from "../../state/cloud/expected-node.ts";
import { representatives } from "../../state/indexes/order-index.ts";
import { byDomain } from "../../state/nodes/domains.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import { emptyNode } from "./draft.ts";
import { environment } from "./filters/environment.ts";
import { kind } from "./filters/kind.ts";
import { pool } from "./filters/pool.ts";
import { shape } from "./filters/shape.ts";

const whenEmpty = memoize(emptyNode);

/** Fails the jobs that too few disks can hold, whichever jobs end, nodes return and machines come. */
export function failOversizedJobs(view: PlanView, now: number): readonly FailForSpace[] {
  return representatives(view.indexedQueue())
    .filter(({ diskShortages }) => diskShortages?.some(({ isFinal }) => isFinal))
    .flatMap(({ id }) => view.liveJob(id) ?? [])
    .filter((job) => !alternativesOf(job).some((way) => couldEverFit(view, way)))
    .map(({ id, attempts }) => ({ kind: "failForSpace", at: now, job: id, attempt: attempts }));
}

function couldEverFit(view: PlanView, job: JobRecord): boolean {
  const { spec } = job;
  const plan = mayFitNewMachine(job) ? view.cloud.plans.get(spec.pool) : undefined;
  const present = [...view.freeCapacities().nodes()].map(({ record }) => record);
  const nodes = [...present, ...(plan === undefined ? [] : possibleNodes(plan, view))]
    .filter(({ id }) => findDiskShortage(job, id)?.isFinal === undefined)
    .map(whenEmpty)
    .filter(({ traits }) => [pool, kind, environment, shape].every((filter) => filter.check(traits, job)));
  return byDomain(nodes, spec.sameLabel).some(({ length }) => length >= spec.nodeCount);
}
