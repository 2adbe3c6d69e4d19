import { status } from "@grpc/grpc-js";
import { declarationOf, type CallName, type ScopeFields } from "../../../proto/api-calls.ts";
import {
  listForeign,
  thingOfPool,
  workspaceOfJob,
  type Thing,
} from "../../../scheduler/admission/workspaces.ts";
import { jobId } from "../../../model/ids.ts";
import type { Principal } from "../../../model/users/principal.ts";
import type { Store } from "../../state-store/store.ts";
import { freshStore, storeOf, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { authorizeChange } from "./ownership.ts";

type StateView = ReturnType<Store["view"]>;

/** Throws a CallError if the request names a thing of another workspace than the user's, or changes a job that it may not. */
export async function authorizeRequest(
  context: Pick<ApiContext, "store">,
  user: Principal,
  call: CallName,
  request: object,
): Promise<void> {
  const { scope, changesJobs } = declarationOf(call);
  const { mesh } = storeOf(context).view();
  const checksOwner = changesJobs === true && mesh?.ownJobsOnly === true;
  if (typeof scope !== "object" || (user.workspace === undefined && !checksOwner)) return;
  const view = (await freshStore(context)).view();
  const jobs = valuesIn(request, scope, "job").map(Number);
  mustBeOwn(view, user, [
    ...jobs.map((id): Thing => [`job ${id}`, workspaceOfJob(view, jobId(id))]),
    ...valuesIn(request, scope, "pool").map((name) => thingOfPool(view, String(name))),
  ]);
  if (checksOwner) authorizeChange(view, user, jobs);
}

export function mustBeOwn(view: StateView, user: Principal, things: Iterable<Thing>): void {
  const [why] = listForeign(view, user, things);
  if (why !== undefined) throw new CallError(status.PERMISSION_DENIED, why);
}

/** An unset field is 0 or empty. */
function valuesIn(request: object, fields: ScopeFields, kind: "job" | "pool"): readonly unknown[] {
  const values = request as Readonly<Record<string, unknown>>;
  return Object.keys(fields)
    .flatMap((field) => (fields[field] === kind ? values[field] : []))
    .filter(Boolean);
}
