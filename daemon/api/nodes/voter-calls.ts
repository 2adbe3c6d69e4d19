import { status } from "@grpc/grpc-js";
import type { ConfigureMesh } from "../../../model/command.ts";
import { defined } from "../../../model/defined.ts";
import { nodeId } from "../../../model/ids.ts";
import type { ConfigureMeshReply } from "../../../proto/gen/gpumesh/v1/ConfigureMeshReply.ts";
import type { ConfigureMeshRequest__Output } from "../../../proto/gen/gpumesh/v1/ConfigureMeshRequest.ts";
import type { ListVotersReply } from "../../../proto/gen/gpumesh/v1/ListVotersReply.ts";
import type { ListVotersRequest__Output } from "../../../proto/gen/gpumesh/v1/ListVotersRequest.ts";
import type { SetVoteReply } from "../../../proto/gen/gpumesh/v1/SetVoteReply.ts";
import type { SetVoteRequest__Output } from "../../../proto/gen/gpumesh/v1/SetVoteRequest.ts";
import type { TransferLeaderReply } from "../../../proto/gen/gpumesh/v1/TransferLeaderReply.ts";
import type { TransferLeaderRequest__Output } from "../../../proto/gen/gpumesh/v1/TransferLeaderRequest.ts";
import type { Voter } from "../../../proto/gen/gpumesh/v1/Voter.ts";
import { Visibility } from "../../../state/visibility.ts";
import { answers, countToleratedFailures, hasCaughtUp } from "../../voters/members.ts";
import { nameOf, nextStep } from "../../voters/next-step.ts";
import type { VotersAtHand, VoterStep } from "../../voters/next-step.ts";
import { wantedVoters } from "../../voters/wanted-voters.ts";
import { whyNotWished } from "../../voters/wish.ts";
import type { ApiContext } from "../api-context.ts";
import { checkRequestId, freshStore, resultOf } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { NODE_TIMEOUT_SECONDS_MAX } from "../../../model/job/pause.ts";
import type { Principal } from "../../../model/users/principal.ts";

const REPLACE_AFTER_MIN_MS = 1_000;
const REPLACE_AFTER_MAX_MS = 30 * 24 * 3_600_000;
const WISHES = ["automatic", "preferred", "barred"] as const;

export async function listVoters(
  context: ApiContext,
  _request: ListVotersRequest__Output,
  user: Principal,
): Promise<ListVotersReply> {
  const at = await votersAtHand(context);
  const { view, members, lastIndex, leader } = at;
  const wanted = wantedVoters({ view, members, leader, now: context.now() });
  const { mesh } = view;
  const visibility = Visibility.forUser(view, user);
  return {
    members: [...members.voters, ...members.learners]
      .toSorted((a, b) => a - b)
      .map((number) => presentVoter(at, number, visibility)),
    wanted: wanted.map((number) => visibility.maskNode(nameOf(at, number))),
    doing: visibility.showsAll ? describeStep(at, nextStep(at, wanted)) : "",
    toleratedFailures: countToleratedFailures(members, (voter) => answers(at.progress.get(voter))),
    lastIndex,
    term: at.term,
    voterReplaceAfterMs: mesh?.voterReplaceAfterMs ?? 0,
    votersMax: mesh?.votersMax ?? 0,
    recoveryEpoch: mesh?.recoveryEpoch ?? 0,
    recoveredAtMs: mesh?.recoveredAt ?? 0,
    leftBehind: [...view.nodes.values()]
      .filter((node) => node.leftBehindAt !== null)
      .map(({ id }) => visibility.maskNode(id)),
  };
}

function presentVoter(
  { view, members, progress, lastIndex, leader }: VotersAtHand,
  number: number,
  visibility: Visibility,
): Voter {
  const node = view.nodeByNumber(number);
  const known = progress.get(number);
  const match = known?.match ?? 0;
  return {
    name: visibility.maskNode(nameOf({ view }, number)),
    number,
    role: members.voters.includes(number) ? "voter" : "learner",
    leader: number === leader,
    wish: node?.vote ?? "automatic",
    failureDomain: node?.facts?.failureDomain ?? "",
    spot: node?.facts?.spot ?? false,
    state: node?.state.kind ?? "",
    match,
    behind: Math.max(0, lastIndex - match),
    silentMs: known?.silentMs ?? -1,
  };
}

/** Refuses an impossible wish before it is proposed. Once committed, such a wish would only make every leader wait. */
export async function setVote(context: ApiContext, request: SetVoteRequest__Output): Promise<SetVoteReply> {
  const { requestId } = request;
  checkRequestId(requestId);
  const wish = WISHES.find((known) => known === request.wish);
  if (wish === undefined)
    throw new CallError(status.INVALID_ARGUMENT, `wish must be one of ${WISHES.join(", ")}`);
  const store = await freshStore(context);
  const at = await votersAtHand(context);
  const node = nodeId(request.node);
  if (at.view.answerTo(requestId) === null) {
    const refusal = whyNotWished(at, node, wish, context.now());
    if (refusal !== null) throw new CallError(status.FAILED_PRECONDITION, refusal);
  }
  await resultOf(store.propose({ kind: "setVote", at: context.now(), requestId, node, vote: wish }));
  return {};
}

export async function transferLeader(
  context: ApiContext,
  request: TransferLeaderRequest__Output,
): Promise<TransferLeaderReply> {
  const at = await votersAtHand(context);
  const { members, progress, lastIndex, leader } = at;
  const handedOver = request.term !== 0 && at.term !== request.term;
  const to = request.node === "" ? null : (at.view.nodes.get(nodeId(request.node))?.number ?? 0);
  if (handedOver || to === leader) return { leader: nameOf(at, leader) };
  const refused = (why: string): CallError => new CallError(status.FAILED_PRECONDITION, why);
  const names = members.voters.map((number) => nameOf(at, number)).join(", ");
  if (to !== null && !members.voters.includes(to))
    throw refused(`${request.node} is not a voter, and only a voter can lead; the voters are ${names}`);
  const able = members.voters.filter((number) => {
    const known = progress.get(number);
    return number !== leader && answers(known) && hasCaughtUp(known, lastIndex);
  });
  if (to !== null && !able.includes(to))
    throw refused(
      `${request.node} does not answer, or is far behind in the Raft log: start its daemon, or choose another voter`,
    );
  if (able.length === 0)
    throw refused(
      `cannot transfer leadership: of the voters (${names}), only ${nameOf(at, leader)} can lead now. Start another voter first`,
    );
  const store = await freshStore(context);
  if (!(await store.transferLeader(to ?? undefined)))
    throw new CallError(status.UNAVAILABLE, `no other voter took over as leader; try again`);
  return { leader: nameOf(at, store.leadership().leader ?? to ?? 0) };
}

export async function configureMesh(
  context: ApiContext,
  request: ConfigureMeshRequest__Output,
): Promise<ConfigureMeshReply> {
  checkRequestId(request.requestId);
  const settings = settingsOf(request);
  const store = await freshStore(context);
  const { requestId } = request;
  await resultOf(store.propose({ kind: "configureMesh", at: context.now(), requestId, ...settings }));
  return {};
}

/** The new settings; null for those that stay. Throws a CallError if a value is not allowed or none is given. */
function settingsOf(
  request: ConfigureMeshRequest__Output,
): Pick<
  ConfigureMesh,
  "voterReplaceAfterMs" | "votersMax" | "userIsolation" | "ownJobsOnly" | "nodeTimeoutMs"
> {
  const refused = (why: string): CallError => new CallError(status.INVALID_ARGUMENT, why);
  const voterReplaceAfterMs = request.voterReplaceAfterMs === 0 ? null : request.voterReplaceAfterMs;
  const votersMax = request.votersMax === 0 ? null : request.votersMax;
  const { userIsolation, ownJobsOnly, nodeTimeoutMs } = request;
  if ((voterReplaceAfterMs ?? votersMax ?? userIsolation ?? ownJobsOnly ?? nodeTimeoutMs) === undefined)
    throw refused(
      "the request has no setting; give voter_replace_after_ms, voters_max, user_isolation, own_jobs_only or node_timeout_ms",
    );
  if (nodeTimeoutMs !== undefined && (nodeTimeoutMs < -1 || nodeTimeoutMs > NODE_TIMEOUT_SECONDS_MAX * 1_000))
    throw refused(`node_timeout_ms is ${nodeTimeoutMs} ms; it must be 0 to 1 h`);
  if (
    voterReplaceAfterMs !== null &&
    (voterReplaceAfterMs < REPLACE_AFTER_MIN_MS || voterReplaceAfterMs > REPLACE_AFTER_MAX_MS)
  ) {
    throw refused(`voter_replace_after_ms is ${voterReplaceAfterMs} ms; it must be 1 s to 30 days`);
  }
  if (votersMax !== null && votersMax !== 3 && votersMax !== 5)
    throw refused(`voters_max is ${votersMax}; it must be 3 or 5`);
  return {
    voterReplaceAfterMs,
    votersMax,
    ...defined({ userIsolation, ownJobsOnly }),
    ...(nodeTimeoutMs !== undefined && { nodeTimeoutMs: nodeTimeoutMs < 0 ? null : nodeTimeoutMs }),
  };
}

/** The leader's view of the voters, all taken after one confirmed raft round. */
export async function votersAtHand(context: ApiContext): Promise<VotersAtHand & { readonly term: number }> {
  const store = await freshStore(context);
  const { leads, leader, term } = store.leadership();
  if (!leads || leader === null)
    throw new CallError(status.UNAVAILABLE, "this daemon is no longer the leader; try again shortly");
  return {
    view: store.view(),
    members: store.members(),
    progress: store.memberProgress(),
    lastIndex: store.lastIndex(),
    leader,
    term,
  };
}

export function describeStep(at: VotersAtHand, step: VoterStep): string {
  switch (step.kind) {
    case "change": {
      const words = { addLearner: "receives the Raft log", addVoter: "becomes a voter", remove: "leaves" };
      return step.changes.map(({ kind, member }) => `${nameOf(at, member)} ${words[kind]}`).join(", ");
    }
    case "transferLeader":
      return `${nameOf(at, step.to)} takes over as leader`;
    case "wait":
      return step.reason;
    case "done":
      return "";
  }
}
