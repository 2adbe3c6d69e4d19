import { status } from "@grpc/grpc-js";
import { asSubmitted, type PlanScaling } from "../../../scheduler/explain/decision.ts";
import { describeTrouble } from "../../../scheduler/explain/supply.ts";
import { defined } from "../../../model/defined.ts";
import { sumMachinePrices } from "../../../model/pool/choice.ts";
import { jobId } from "../../../model/ids.ts";
import { countIndexes } from "../../../model/index-set.ts";
import { alternativesOf } from "../../../model/job/alternatives.ts";
import type { JobRecord } from "../../../model/job/job.ts";
import type { PlanPoolReply } from "../../../proto/gen/gpumesh/v1/PlanPoolReply.ts";
import type { PlanPoolRequest__Output } from "../../../proto/gen/gpumesh/v1/PlanPoolRequest.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { Visibility } from "../../../state/visibility.ts";
import { freshStore, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { validateJob } from "../jobs/submit-calls.ts";
import { planNamed } from "./plan-calls.ts";
import { listComponents } from "../../../model/job/components.ts";

/** Of a longer array, only the first jobs count. */
const MEMBERS_MAX = 1_000;

export const planPoolBy =
  (planScaling: PlanScaling) =>
  async (context: ApiContext, request: PlanPoolRequest__Output, user: Principal): Promise<PlanPoolReply> => {
    const store = await freshStore(context);
    const plan = planNamed(store, request.pool, Visibility.forUser(store.view(), user));
    const now = context.now();
    const verdict = request.job === null ? null : await validateJob(context, request.job, user);
    if (verdict?.kind === "faults") return { faults: [...verdict.faults] };
    const view = store.view();
    const supposed: JobRecord[] = [];
    if (verdict !== null) {
      const { array, spec } = verdict;
      const first = asSubmitted(view, spec, user.name, now);
      if (
        !alternativesOf(first)
          .flatMap((job) => listComponents(job.spec))
          .some(({ pool }) => pool === plan.pool)
      )
        throw new CallError(
          status.INVALID_ARGUMENT,
          `the job is for pool ${spec.pool}, not ${plan.pool}: set "pool: ${plan.pool}" in the job file, or run gpumesh pool plan ${spec.pool}`,
        );
      const count =
        array === null ? 1 : Math.min(countIndexes(array.indexes), array.atOnce ?? Infinity, MEMBERS_MAX);
      for (let nth = 0; nth < count; nth += 1) supposed.push({ ...first, id: jobId(first.id + nth) });
    }
    const { machines = [], unserved = [] } = planScaling(view, plan.pool, now, supposed) ?? {};
    const { pricePerHour } = plan.machine;
    const staying = machines
      .filter(({ action, at }) => action !== "delete" || at !== null)
      .map(({ name, spot }) => (name && view.cloud.machines.get(name)) || { spot });
    return {
      ...defined({ costPerHour: sumMachinePrices(plan, staying) }),
      machines: machines.map(({ name, at, ...rest }) => ({ ...rest, name: name ?? "", atMs: at ?? 0 })),
      trouble: describeTrouble(plan, now),
      unserved: unserved.map((id) => (supposed.some((job) => job.id === id) ? 0 : id)),
      ...(pricePerHour === null ? {} : { pricePerHour }),
    };
  };
