import type { ApplyResult } from "../../model/command.ts";
import type { JobId } from "../../model/ids.ts";
import {
  holderOfResource,
  type DeleteResource,
  type PutOfResource,
  type PutResource,
} from "../../model/resource.ts";
import { once } from "../once.ts";
import { APPLIED, refused } from "../refusal.ts";
import type { State } from "../state.ts";
import { withoutTrouble } from "./plans.ts";

export function putResource(state: State, { requestId, resource, plan, at }: PutResource): ApplyResult {
  return once(state, requestId, () => {
    const fault = whyNoHolder(state, resource);
    if (fault !== null) return fault;
    const before = state.resources.get(resource.key);
    if (before !== undefined && before.pool !== resource.pool)
      return refused("already-exists", `${resource.id} was just created by another request`);
    if (plan !== undefined) {
      const { dedicated, spot } = plan;
      const known = withoutTrouble(state.cloud.plans.get(plan.pool) ?? plan);
      state.cloud.put({ kind: "plan", plan: { ...known, dedicated, spot } });
    }
    const kept = before === undefined ? {} : { id: before.id, uid: before.uid };
    state.resources.put({ ...resource, ...kept, madeAt: before?.madeAt ?? at, changedAt: at });
    return APPLIED;
  });
}

export function deleteResource(state: State, { requestId, key }: DeleteResource): ApplyResult {
  return once(state, requestId, () => {
    for (const held of state.resources.below(`${key}/`)) state.resources.remove(held.key);
    if (state.resources.get(key) !== undefined) state.resources.remove(key);
    return APPLIED;
  });
}

/** The job of a resource has entered the queue. */
export function nameJob(state: State, resource: PutOfResource, job: JobId, at: number): void {
  state.resources.put({ ...resource, madeAt: at, changedAt: at, job });
}

export function whyNotNew(state: State, resource: PutOfResource): ApplyResult | null {
  if (state.resources.get(resource.key) !== undefined)
    return refused("already-exists", `${resource.id} exists already; delete it, or choose another name`);
  return whyNoHolder(state, resource);
}

function whyNoHolder(state: State, { key, id }: PutOfResource): ApplyResult | null {
  const holder = holderOfResource(key);
  if (holder === null || state.resources.get(holder) !== undefined) return null;
  return refused("not-found", `there is no ${id.split("/").slice(0, -2).join("/")}; create it first`);
}
