import { status } from "@grpc/grpc-js";
import type { BeginCaRotationRequest__Output } from "../../../proto/gen/gpumesh/v1/BeginCaRotationRequest.ts";
import type { CaRotation__Output as CaRotation } from "../../../proto/gen/gpumesh/v1/CaRotation.ts";
import type { FinishCaRotationRequest__Output } from "../../../proto/gen/gpumesh/v1/FinishCaRotationRequest.ts";
import type { Principal } from "../../../model/users/principal.ts";
import {
  certifiedUsers,
  pendingInRotation,
  pendingNodes,
  uncertifiedNodes,
  type Pending,
} from "../../../state/ca-rotation.ts";
import { createSuccessor } from "../../security/ca.ts";
import { answers } from "../../voters/members.ts";
import { nameOf } from "../../voters/next-step.ts";
import { freshStore, resultOf, storeOf, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { votersAtHand } from "../nodes/voter-calls.ts";
import { resealSecrets } from "./reseal.ts";

export async function getCaRotation(
  context: ApiContext,
  _request: object,
  caller: Principal,
): Promise<CaRotation> {
  const view = (await freshStore(context)).view();
  const { number = 0, stage } = view.mesh?.rotation ?? {};
  const lockedOut = new Set<string>(
    stage?.kind === "retired" ? uncertifiedNodes(view).map(({ id }) => id) : [],
  );
  const ready = new Set<string>(
    pendingNodes(view).flatMap(({ id, state }) => (state.kind === "ready" ? id : [])),
  );
  const pending = pendingInRotation(view, caller.name, context.now()).map(({ kind, name }) => {
    const automatic = kind === "node" && ready.has(name) && !lockedOut.has(name);
    const situation = automatic ? "ready" : lockedOut.has(name) ? "locked-out" : kind;
    return { kind, name, automatic, advice: adviceFor(situation, name) };
  });
  return {
    number,
    stage: stage?.kind ?? "none",
    sinceMs: stage?.since ?? 0,
    pending,
    certifiedUsers: certifiedUsers(view).toSorted(),
  };
}

export async function beginCaRotation(
  context: ApiContext,
  { number }: BeginCaRotationRequest__Output,
  caller: Principal,
): Promise<CaRotation> {
  const { view, members, progress } = await votersAtHand(context);
  const { mesh } = view;
  if (mesh !== null && number !== mesh.rotation?.number) {
    const down = members.voters.find((voter) => !answers(progress.get(voter)));
    if (down !== undefined) throw refusal(nameOf({ view }, down), "is a voter and does not answer");
    // The state is about to forget the previous key.
    await resealSecrets(context);
    const at = context.now();
    const authority = await createSuccessor(mesh.id, mesh.authority, new Date(at));
    await resultOf(storeOf(context).propose({ kind: "beginCaRotation", at, number, authority }));
  }
  return getCaRotation(context, {}, caller);
}

export async function finishCaRotation(
  context: ApiContext,
  { number, force }: FinishCaRotationRequest__Output,
  by: Principal,
): Promise<CaRotation> {
  const { view, members } = await votersAtHand(context);
  if (view.mesh?.rotation?.stage.kind === "rotating") {
    for (const node of pendingNodes(view)) {
      if (members.voters.includes(node.number))
        throw refusal(node.id, "is a voter and has no new certificate yet");
      if (node.state.kind === "ready")
        throw refusal(node.id, "may be running jobs and has no new certificate yet");
    }
    await resealSecrets(context);
  }
  await resultOf(
    storeOf(context).propose({ kind: "retireCa", at: context.now(), number, by: by.name, force }),
  );
  return getCaRotation(context, {}, by);
}

function adviceFor(situation: Pending["kind"] | "ready" | "locked-out", name: string): string {
  switch (situation) {
    case "ready":
      return "wait; if this takes long, see the leader's log";
    case "node":
      return `start its daemon, or: gpumesh node remove ${name}`;
    case "locked-out":
      return `the node is locked out; run gpumesh node remove ${name}, then join it again`;
    case "machine":
      return "wait until it has joined its pool";
    case "user":
      return `have ${name} run a command, such as: gpumesh status`;
    case "api-token":
      return `create a new token, then: gpumesh api-token revoke ${name}; a service token's sweeps need its name, so hold them and create it again`;
  }
}

function refusal(node: string, why: string): CallError {
  return new CallError(
    status.FAILED_PRECONDITION,
    `${node} ${why}, so nothing was changed. Try again once its daemon runs, or remove it: gpumesh node remove ${node}`,
  );
}
