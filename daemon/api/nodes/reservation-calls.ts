import { describeStoppedJobs } from "../../../scheduler/explain/planned-stops.ts";
import type { NodeId } from "../../../model/ids.ts";
import type { JobSummary } from "../../../model/job/job.ts";
import { formatInstant } from "../../../model/text/instant.ts";
import { NAME_PATTERN } from "../../../model/text/resource-name.ts";
import type { ListNodesReply } from "../../../proto/gen/gpumesh/v1/ListNodesReply.ts";
import type { ReleaseNodesRequest__Output } from "../../../proto/gen/gpumesh/v1/ReleaseNodesRequest.ts";
import type { ReserveNodesRequest__Output } from "../../../proto/gen/gpumesh/v1/ReserveNodesRequest.ts";
import type { Principal } from "../../../model/users/principal.ts";
import type { ApiContext } from "../api-context.ts";
import { checkRequestId, freshStore, resultOf } from "../api-context.ts";
import type { Store } from "../../state-store/store.ts";
import { asTheyAre, invalid, knownNodes, REASON_LENGTH_MAX } from "./drain-calls.ts";

type StateView = ReturnType<Store["view"]>;

const NAMES_MAX = 100;
const AHEAD_MAX_MS = 366 * 24 * 3_600_000;

export async function reserveNodes(
  context: ApiContext,
  request: ReserveNodesRequest__Output,
  user: Principal,
): Promise<ListNodesReply> {
  const { requestId, reason, fromMs, untilMs: until } = request;
  const at = context.now();
  const from = fromMs === 0 ? at : fromMs;
  checkRequestId(requestId);
  if (reason.length > REASON_LENGTH_MAX)
    throw invalid(`reason has ${reason.length} characters; the limit is ${REASON_LENGTH_MAX}`);
  const forWhom = [...new Set(request.forWhom)].toSorted();
  if (forWhom.length === 0 || forWhom.length > NAMES_MAX)
    throw invalid(`for_whom has ${forWhom.length} names; it must have 1 to ${NAMES_MAX}`);
  const wrong = forWhom.find((name) => !NAME_PATTERN.test(name.replace(/^workspace:/, "")));
  if (wrong !== undefined)
    throw invalid(`for_whom has ${JSON.stringify(wrong.slice(0, 80))}; give a user, or workspace:NAME`);
  if (until <= Math.max(at, from) || until > at + AHEAD_MAX_MS)
    throw invalid(
      `a reservation from ${formatInstant(from)} until ${formatInstant(until)} is not possible; ` +
        "its end must be after its start, in the future, and at most 366 days from now",
    );
  const store = await freshStore(context);
  const nodes = knownNodes(store, request.nodes);
  const reservation = { forWhom, from, until, by: user.name, reason };
  const seen = usersIn(store.view());
  const strangers = forWhom.filter((name) => name !== user.name && !seen.has(name));
  const leavesNone = !hasOpenNode(store.view(), new Set(nodes));
  const stop = { cause: "reservation", at: from, except: forWhom } as const;
  const ofJobs = describeStoppedJobs(store.view(), nodes, stop, at);
  await resultOf(store.propose({ kind: "reserveNodes", at, requestId, nodes, ...reservation }));
  const remarks = [
    ...ofJobs,
    ...(strangers.length === 0 ? [] : [neverSubmitted(strangers)]),
    ...(leavesNone ? ["no unreserved node is left for other users' jobs"] : []),
  ];
  return { nodes: asTheyAre(context, store, nodes), remarks };
}

/** The users and workspaces whose jobs or quotas the mesh knows, written as reservations name them. */
function usersIn(view: StateView): ReadonlySet<string> {
  const users = new Set<string>();
  const see = ({ submittedBy, spec }: Pick<JobSummary, "submittedBy" | "spec">): void => {
    users.add(submittedBy).add(`workspace:${spec.workspace}`);
  };
  for (const job of view.jobs.values()) see(job);
  for (const array of view.arrays()) see(array);
  for (const { workspace, user } of view.quotas.values()) users.add(user ?? `workspace:${workspace}`);
  return users;
}

/** Whether any node outside `taken` accepts jobs of every user. */
function hasOpenNode(view: StateView, taken: ReadonlySet<NodeId>): boolean {
  return view.nodes
    .values()
    .some(
      ({ id, state, drain, reservation }) =>
        !taken.has(id) && state.kind === "ready" && drain === null && reservation === undefined,
    );
}

function neverSubmitted(names: readonly string[]): string {
  const whom = names.map((name) => name.replace(":", " ")).join(", ");
  return `no job has ever been submitted by ${whom}: check the spelling`;
}

export async function releaseNodes(
  context: ApiContext,
  request: ReleaseNodesRequest__Output,
): Promise<ListNodesReply> {
  const { requestId } = request;
  checkRequestId(requestId);
  const store = await freshStore(context);
  const nodes = knownNodes(store, request.nodes);
  await resultOf(store.propose({ kind: "releaseNodes", at: context.now(), requestId, nodes }));
  return { nodes: asTheyAre(context, store, nodes) };
}
