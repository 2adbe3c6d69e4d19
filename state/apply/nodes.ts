import type {
  ApplyResult,
  ConfirmDead,
  ExpireNode,
  NoteSilence,
  NoteWait,
  RegisterNode,
} from "../../model/command.ts";
import { WHY_OUTDATED } from "../../model/format.ts";
import { session, type NodeId, type Session } from "../../model/ids.ts";
import { whyLeftBehind } from "../../model/node/left-behind.ts";
import { isOffered } from "../../model/node/inventory.ts";
import { illnessOf, type NodeFacts, type NodeRecord, type NodeState } from "../../model/node/node.ts";
import { withChoice } from "../cloud/expected-node.ts";
import { applyMove } from "./node-move.ts";
import { withPoolReadiness } from "./pool.ts";
import { formatOf, raiseFormat } from "../format.ts";
import { withGpuHistory } from "../nodes/gpu-history.ts";
import {
  endWaits,
  loseAddress,
  loseGpus,
  loseParts,
  resumeParts,
  type LossProof,
} from "../nodes/node-loss.ts";
import { releaseIfReported } from "../artifacts/awaited-reports.ts";
import { once } from "../once.ts";
import { APPLIED, refused, stale } from "../refusal.ts";
import type { State } from "../state.ts";
import { withRdmaHistory } from "../nodes/rdma-history.ts";
import { readmitNode } from "./mesh.ts";

/**
 * A node keeps its session if it comes back on the same boot before the session has expired. A new boot id proves
 * that everything of the old session is dead. Its parts are then lost at once, without waiting for the lease.
 */
export function registerNode(state: State, command: RegisterNode, index: number): ApplyResult {
  const { at, readmitAs, absentMs = 0 } = command;
  const reported = withChoice(state, command.facts);
  const isOutdated = (reported.format ?? 0) < formatOf(state);
  if (readmitAs !== undefined && !isOutdated) readmitNode(state, reported, readmitAs, at);
  const stored = state.nodes.get(reported.id);
  if (stored === undefined) {
    return refused(
      "not-found",
      `node ${reported.id} was never admitted to this mesh; join it with a token first`,
    );
  }
  const [node, facts] = applyMove(stored, reported);

  if (node.leftBehindAt !== null) {
    return refused("not-permitted", whyLeftBehind(node.id, node.leftBehindAt));
  }
  if (isOutdated) return refused("not-permitted", WHY_OUTDATED);

  const isSameBoot = node.facts?.bootId === facts.bootId;
  const hasMoved = node.facts?.address !== facts.address;
  const known = withGpuHistory(withRdmaHistory(node, facts, at), facts, at);
  if (node.state.kind === "ready" && isSameBoot) {
    const changed =
      placementFacts(node.facts) !== placementFacts(facts) || node.rdmaLoss?.since !== known.rdmaLoss?.since;
    const placeable = node.placeable + (changed ? 1 : 0);
    const told = withPoolReadiness(state.mesh?.pools, {
      ...known,
      facts,
      placeable,
      state: { ...node.state, silence: null },
    });
    state.putNode(told);
    raiseFormat(state, at);
    if (absentMs > 0) resumeParts(state, told, at, absentMs);
    loseGpus(state, told, at);
    if (hasMoved) loseAddress(state, told, at);
    return { kind: "node", number: node.number, session: node.session };
  }

  const opened = session(index);
  const returned = withPoolReadiness(state.mesh?.pools, {
    ...known,
    facts,
    session: opened,
    placeable: node.placeable + 1,
    state: { kind: "ready", since: at, silence: null },
  });
  if (isSameBoot) resumeParts(state, returned, at, Math.max(absentMs, at - node.state.since));
  else loseParts(state, node, at, "the machine was rebooted", "dead");
  state.putNode(returned);
  // A GPU may have failed while its parts were paused.
  loseGpus(state, returned, at);
  if (hasMoved) loseAddress(state, returned, at);
  raiseFormat(state, at);
  return { kind: "node", number: node.number, session: opened };
}

/** The session goes on, but the node takes nothing new until it is in touch again. */
export function noteSilence(state: State, command: NoteSilence): ApplyResult {
  const { at, reason } = command;
  const node = readyNode(state, command);
  if (typeof node === "string") return stale(node);
  const silence = reason === null ? null : { since: node.state.silence?.since ?? at, reason };
  state.putNode({ ...node, placeable: node.placeable + 1, state: { ...node.state, silence } });
  return APPLIED;
}

/** Ends the named session. Nothing that ran under its lease runs now. */
export function expireNode(state: State, command: ExpireNode): ApplyResult {
  const node = readyNode(state, command);
  if (typeof node === "string") return stale(node);
  lose(state, node, command, "fenced");
  return APPLIED;
}

/** Stale once the node is back: its parts have resumed, and only a new expiry proves again that they do not run. */
export function noteWait(state: State, { node: id, session: expired, waitedMs, at }: NoteWait): ApplyResult {
  const node = state.nodes.get(id);
  if (node?.state.kind !== "lost" || node.session !== expired)
    return stale(`node ${id} is not lost in session ${expired}`);
  state.putNode({ ...node, state: { ...node.state, waited: { ms: waitedMs, at } } });
  endWaits(state, node, at, node.state.reason, waitedMs);
  return APPLIED;
}

/**
 * Accepts a user's word that the machine is off. Refuses it for a node that is in touch, because its ranks may
 * still run.
 */
export function confirmDead(state: State, command: ConfirmDead): ApplyResult {
  const { node: id, by, at, requestId } = command;
  return once(state, requestId, () => {
    const node = state.nodes.get(id);
    if (node === undefined) return refused("not-found", `no node is named ${id}`);
    if (node.state.kind === "joining") {
      return refused("impossible", `node ${id} has never registered, so it has no jobs`);
    }
    if (node.state.kind === "ready" && node.state.silence === null) {
      const next = "stop its daemon, or drain it; a machine that is off is declared lost within 10 s";
      return refused("impossible", `node ${id} still renews its lease, so it is not dead: ${next}`);
    }
    lose(state, node, { at, reason: `confirmed dead by ${by}` }, "dead");
    return APPLIED;
  });
}

type ReadyNode = NodeRecord & { readonly state: Extract<NodeState, { kind: "ready" }> };

/** The node if `session` is its present session, else why it is not. */
function readyNode(
  { nodes }: State,
  named: { readonly node: NodeId; readonly session: Session },
): ReadyNode | string {
  const node = nodes.get(named.node);
  if (node === undefined) return `no node is named ${named.node}`;
  const { state, session: current } = node;
  if (state.kind !== "ready") return `node ${node.id} is ${state.kind}, not ready`;
  if (current !== named.session) return `node ${node.id} has session ${current}, not ${named.session}`;
  return { ...node, state };
}

export function lose(
  state: State,
  node: NodeRecord,
  { at, reason }: { readonly at: number; readonly reason: string },
  proof: LossProof,
): void {
  const placeable = node.placeable + 1;
  state.putNode({ ...node, placeable, state: { kind: "lost", since: at, reason, dead: proof === "dead" } });
  loseParts(state, node, at, reason, proof);
  if (node.owesReport) releaseIfReported(state);
}

/** All facts that a placement rests on, as one text that can be compared. It leaves out facts that change with use. */
function placementFacts(facts: NodeFacts): string {
  const { address, pool, labels, inventory, setup } = facts;
  const isWell = illnessOf({ id: facts.id, facts }) === null;
  const gpus = inventory.gpus.map((gpu) => {
    const { uuid, index, name, memoryMiB, mig } = gpu;
    return [uuid, index, name, memoryMiB, mig, isOffered(gpu)];
  });
  return JSON.stringify([isWell, setup, address, pool, labels, inventory.slots, inventory.memoryMiB, gpus]);
}
