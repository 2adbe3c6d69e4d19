import { status } from "@grpc/grpc-js";
import { nameLosses } from "../../../scheduler/explain/storage.ts";
import { unknownName } from "../../../jobfile/nearest-name.ts";
import { nodeId } from "../../../model/ids.ts";
import type { NodeRecord } from "../../../model/node/node.ts";
import type { Machine } from "../../../model/pool/machine.ts";
import type { RemoveNodeReply } from "../../../proto/gen/gpumesh/v1/RemoveNodeReply.ts";
import type { RemoveNodeRequest__Output } from "../../../proto/gen/gpumesh/v1/RemoveNodeRequest.ts";
import type { Principal } from "../../../model/users/principal.ts";
import type { Verdict } from "../../../model/verdict.ts";
import { decideDeletion } from "../../../state/artifacts/gate.ts";
import { CatalogueLookup } from "../../../state/artifacts/lookup.ts";
import { isServing } from "../../../state/artifacts/placement.ts";
import { nextStep, type VotersAtHand } from "../../voters/next-step.ts";
import { stageOfRemoval, whyNotRemoved } from "../../voters/removal.ts";
import { wantedVoters } from "../../voters/wanted-voters.ts";
import type { ApiContext } from "../api-context.ts";
import { checkRequestId, resultOf, storeOf } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { describeStep, votersAtHand } from "./voter-calls.ts";
import { catalogue, type Artifact } from "../../../state/artifacts/catalogue.ts";
import { lastCopies } from "../../../state/artifacts/plan.ts";
import { listWholeJobs } from "../../../scheduler/explain/components.ts";

/** Begins the removal of a node, or reports how far it has come. */
export async function removeNode(
  context: ApiContext,
  { requestId, node: name, atOnce }: RemoveNodeRequest__Output,
  by: Principal,
): Promise<RemoveNodeReply> {
  checkRequestId(requestId);
  const at = await votersAtHand(context);
  const id = nodeId(name);
  const known = at.view.nodes.get(id);
  const hasBegun = at.view.answerTo(requestId) !== null;
  // The mesh has forgotten the node since the last call. Another machine may have joined under its name.
  if (hasBegun && known?.leaving === undefined) return { done: true };
  const machine = at.view.cloud.machines.get(id);
  if (known === undefined && machine?.state.kind === "unwanted")
    return forgetMachine(context, machine, atOnce);
  if (known === undefined)
    throw new CallError(status.NOT_FOUND, unknownName("node", name, [...at.view.nodes.keys()].toSorted()));
  const decide = (): Verdict =>
    decideDeletion(new CatalogueLookup(at.view, context.now()), id, { kind: "removal" });
  const lost: Artifact[] = [];
  if (!hasBegun) {
    const refused = (why: string): CallError => new CallError(status.FAILED_PRECONDITION, why);
    const why = whyNotRemoved(at, known, context.now());
    if (why !== null) throw refused(why);
    const isAway = !isServing(known);
    if (atOnce || isAway)
      lost.push(...lastCopies(at.view, catalogue(at.view, context.now(), [id]).values(), id));
    const verdict = !atOnce && isAway ? decide() : null;
    if (verdict?.kind === "keep")
      throw refused(
        `cannot remove ${id}: it does not answer, and ${verdict.why}. Start the node, or add --now to accept the loss`,
      );
    const command = { kind: "removeNode", at: context.now(), requestId, node: id, by: by.name } as const;
    await resultOf(storeOf(context).propose(atOnce ? { ...command, atOnce } : command));
  }
  const record = at.view.nodes.get(id);
  const stage = record === undefined ? null : stageOfRemoval(at.view, storeOf(context).members(), record);
  const done = stage !== "moving";
  const isMember = at.members.voters.includes(known.number) || at.members.learners.includes(known.number);
  return {
    done,
    doing:
      done || record === undefined
        ? ""
        : ((isMember ? null : whatMoves(at, record, decide)) ?? whatItWaitsFor(at, record, context.now())),
    lost: nameLosses(lost),
    holdsKey: isMember || known.facts?.holdsKey === true,
    ...(machine && { pool: machine.pool }),
  };
}

/** For a machine whose deletion the provider can no longer confirm. */
async function forgetMachine(
  context: ApiContext,
  { name, pool }: Machine,
  atOnce: boolean,
): Promise<RemoveNodeReply> {
  if (!atOnce)
    throw new CallError(
      status.FAILED_PRECONDITION,
      `the provider has yet to confirm the deletion of ${name}. Check with the cloud's own tools that it is gone, then add --now to forget it`,
    );
  await resultOf(storeOf(context).propose({ kind: "forgetMachine", at: context.now(), machine: name }));
  return { done: true, pool };
}

/** Null unless the removal waits for artifacts. */
function whatMoves({ view }: VotersAtHand, node: NodeRecord, decide: () => Verdict): string | null {
  if (node.leaving?.holdsArtifacts !== true || view.allocationsOf(node.id).length > 0) return null;
  const verdict = decide();
  if (verdict.kind !== "keep") return null;
  const how = node.state.kind === "ready" ? "copying from" : "waiting for";
  return `${how} ${node.id}, which ${verdict.why}; --now would lose this data`;
}

function whatItWaitsFor(at: VotersAtHand, node: NodeRecord, now: number): string {
  const { view, members, leader } = at;
  const { id, number, state } = node;
  const jobs = listWholeJobs(
    view,
    view.allocationsOf(id).map(({ job }) => job),
  );
  if (jobs.length > 0 && node.leaving?.atOnce !== true) {
    const which = jobs.length === 1 ? `job ${jobs[0]}` : `${jobs.length} jobs`;
    const isHeard = state.kind === "ready" && state.silence === null;
    if (isHeard) return `${which} on ${id} ${jobs.length === 1 ? "gets" : "get"} a grace period`;
    return `${which} may still run on ${id}, which does not answer; if the machine is off: gpumesh node confirm-dead ${id}`;
  }
  if (members.voters.includes(number) || members.learners.includes(number)) {
    const step = describeStep(at, nextStep(at, wantedVoters({ view, members, leader, now })));
    return `${id} is being demoted from voter${step === "" ? "" : `: ${step}`}`;
  }
  return members.joint ? "the set of voters is changing" : `${id} is being removed from the replica lists`;
}
