import { status } from "@grpc/grpc-js";
import { unknownName } from "../../../scheduler/jobfile/nearest-name.ts";
import { nodeId } from "../../../scheduler/model/ids.ts";
import type { NodeRecord } from "../../../scheduler/model/node/node.ts";
import type { RemoveNodeReply } from "../../../proto/gen/gpumesh/v1/RemoveNodeReply.ts";
import type { RemoveNodeRequest__Output } from "../../../proto/gen/gpumesh/v1/RemoveNodeRequest.ts";
import { nextStep, type VotersAtHand } from "../../voters/next-step.ts";
import { stageOfRemoval, whyNotRemoved } from "../../voters/removal.ts";
import { wantedVoters } from "../../voters/wanted-voters.ts";
import type { ApiContext } from "../api-context.ts";
import { checkRequestId, resultOf, storeOf } from "../api-context.ts";
import { CallError } from "../call-error.ts";
import { describeStep, votersAtHand } from "./voter-calls.ts";

/** Voters of an older format do not know this command. */
const REMOVES_FROM_FORMAT = 2;

/** Begins the removal of a node, or reports how far it has come. */
export async function removeNode(
  context: ApiContext,
  { requestId, node: name, atOnce }: RemoveNodeRequest__Output,
  by: string,
): Promise<RemoveNodeReply> {
  checkRequestId(requestId);
  const at = await votersAtHand(context);
  const id = nodeId(name);
  const known = at.view.nodes.get(id);
  const hasBegun = at.view.answerTo(requestId) !== null;
  // The mesh has forgotten the node since the last call. Another machine may have joined under its name.
  if (hasBegun && known?.leaving === undefined) return { done: true };
  if (known === undefined)
    throw new CallError(status.NOT_FOUND, unknownName("node", name, [...at.view.nodes.keys()].toSorted()));
  if (!hasBegun) {
    const refused = (why: string): CallError => new CallError(status.FAILED_PRECONDITION, why);
    if ((at.view.mesh?.format ?? 0) < REMOVES_FROM_FORMAT)
      throw refused(`${id} cannot be removed before all nodes have this version of gpumesh`);
    const why = whyNotRemoved(at, known, context.now());
    if (why !== null) throw refused(why);
    const command = { kind: "removeNode", at: context.now(), requestId, node: id, by } as const;
    await resultOf(storeOf(context).propose(atOnce ? { ...command, atOnce } : command));
  }
  const record = at.view.nodes.get(id);
  const stage = record === undefined ? null : stageOfRemoval(at.view, storeOf(context).members(), record);
  const done = stage !== "moving";
  const isMember = at.members.voters.includes(known.number) || at.members.learners.includes(known.number);
  return {
    done,
    doing: done || record === undefined ? "" : whatItWaitsFor(at, record, context.now()),
    holdsKey: isMember || known.facts?.holdsKey === true,
  };
}

function whatItWaitsFor(at: VotersAtHand, node: NodeRecord, now: number): string {
  const { view, members, leader } = at;
  const { id, number, state } = node;
  const jobs = view.allocationsOf(id).map(({ job }) => job);
  if (jobs.length > 0 && node.leaving?.atOnce !== true) {
    const which = jobs.length === 1 ? `job ${jobs[0]}` : `${jobs.length} jobs`;
    const isHeard = state.kind === "ready" && state.silence === null;
    if (isHeard) return `${which} on ${id} ${jobs.length === 1 ? "gets" : "get"} a grace period`;
    return `${which} may still run on ${id}, which does not answer; if the machine is off: gpumesh node confirm-dead ${id}`;
  }
  if (members.voters.includes(number) || members.learners.includes(number)) {
    const step = describeStep(at, nextStep(at, wantedVoters({ view, members, leader, now })));
    return `${id} gives up its vote${step === "" ? "" : `: ${step}`}`;
  }
  return `the voters change`;
}
