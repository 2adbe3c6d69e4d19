import type { ApplyResult, ChangeWitnesses, RetireWitnesses } from "../../model/command.ts";
import type { NodeRecord } from "../../model/node/node.ts";
import { WITNESSES_MAX } from "../../model/node/witnesses.ts";
import { APPLIED, refused, stale } from "../refusal.ts";
import type { StateView } from "../state-view.ts";
import type { State } from "../state.ts";

/** From now on a node is lost only if half of the present set and half of the next set agree. */
export function changeWitnesses(state: State, { generation, members }: ChangeWitnesses): ApplyResult {
  const { mesh } = state;
  if (mesh === null) return refused("not-found", "this mesh is not initialised yet");
  const { current, next } = mesh.witnesses;
  if (next !== null) return stale(`the change to witness set ${next.generation} is under way`);
  if (generation !== current.generation + 1) {
    return stale(`witness set ${current.generation} stands, so the next is not ${generation}`);
  }
  const unknown = members.find((member) => !state.nodes.has(member));
  if (unknown !== undefined) return refused("not-found", `no node is named ${unknown}`);
  if (members.length > WITNESSES_MAX || new Set(members).size !== members.length) {
    return refused("impossible", `a witness set has up to ${WITNESSES_MAX} nodes, each once`);
  }
  state.setMesh({ ...mesh, witnesses: { current, next: { generation, members } } });
  return APPLIED;
}

/** Nothing runs on a leaving node without allocations, and nothing will. So it does not matter who holds it. */
export function reliesOnWitnesses(view: Pick<StateView, "allocationsOf">, node: NodeRecord): boolean {
  const { id, state, leftBehindAt, leaving } = node;
  const isIdleForGood = leaving !== undefined && view.allocationsOf(id).length === 0;
  return state.kind === "ready" && leftBehindAt === null && !isIdleForGood;
}

/** Refuses as long as a node that is not lost may still rely on the present set. */
export function retireWitnesses(state: State, { generation, reliedOnBy }: RetireWitnesses): ApplyResult {
  const { mesh } = state;
  const next = mesh?.witnesses.next ?? null;
  if (mesh === null || next?.generation !== generation) return stale(`witness set ${generation} is not next`);
  const sessions = new Set(reliedOnBy);
  for (const node of state.nodes.values()) {
    if (reliesOnWitnesses(state, node) && !sessions.has(node.session)) {
      return stale(`node ${node.id} may still rely on witness set ${mesh.witnesses.current.generation}`);
    }
  }
  state.setMesh({ ...mesh, witnesses: { current: next, next: null } });
  return APPLIED;
}
