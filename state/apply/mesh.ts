import type { AddJoinToken, AdmitNode, ApplyResult, InitialiseMesh } from "../../model/command.ts";
import { session } from "../../model/ids.ts";
import { machineNumber } from "../../model/pool/machine.ts";
import { contains, lastOf } from "../../model/index-set.ts";
import { whyNotValid, whyUsedUp } from "../../model/tokens/join-token.ts";
import type { RevokeJoinToken } from "../../model/node/membership-command.ts";
import type { NodeFacts, NodeRecord } from "../../model/node/node.ts";
import { NO_WITNESSES } from "../../model/node/witnesses.ts";
import { VOTER_REPLACE_AFTER_MS_DEFAULT } from "./voting.ts";
import { APPLIED, refused } from "../refusal.ts";
import type { State } from "../state.ts";

/** At most this many join tokens are kept; expired ones are dropped first. */
export const JOIN_TOKENS_MAX = 1000;

/** Happens only once in the life of a mesh. The bootstrap node becomes node number 1. */
export function initialiseMesh(state: State, command: InitialiseMesh): ApplyResult {
  if (state.mesh !== null)
    return refused("already-exists", `this mesh is already initialised as ${state.mesh.id}`);
  const { meshId: id, authority } = command;
  state.setMesh({
    id,
    authority,
    founder: command.founder,
    format: command.format,
    userIsolation: true,
    priorityPools: [],
    ...(command.ownJobsOnly && { ownJobsOnly: true }),
    recoveryEpoch: 0,
    recoveredAt: null,
    jobFloor: 0,
    voterReplaceAfterMs: VOTER_REPLACE_AFTER_MS_DEFAULT,
    votersMax: 5,
    witnesses: { current: NO_WITNESSES, next: null },
  });
  return admit(state, { node: command.founder, requestId: null, at: command.at });
}

/** A token's id can be used only once. The same token again changes nothing, not even its expiry. */
export function addJoinToken(state: State, command: AddJoinToken): ApplyResult {
  const { id, secretHash, expiresAt, terms } = command;
  const known = state.tokens.get(id);
  if (known !== undefined) {
    return known.secretHash === secretHash
      ? APPLIED
      : refused("already-exists", `join token ${id} already exists; make a token with another id`);
  }
  if (state.tokens.size >= JOIN_TOKENS_MAX) {
    const expired = [...state.tokens.values()].filter(
      (token) => command.at >= token.expiresAt || token.revoked !== undefined || whyUsedUp(token) !== null,
    );
    if (expired.length === 0) {
      return refused(
        "impossible",
        `the limit of ${JOIN_TOKENS_MAX} valid join tokens is reached; use an existing token`,
      );
    }
    for (const token of expired) state.removeToken(token.id);
  }
  state.putToken({ id, secretHash, expiresAt, ...terms });
  return APPLIED;
}

/** Keeps the token, so that machines that still come with it are told why they cannot join. */
export function revokeJoinToken(state: State, { id, by, at }: RevokeJoinToken): ApplyResult {
  const token = state.tokens.get(id);
  if (token === undefined) return refused("not-found", `the mesh has no join token ${id}`);
  if (token.revoked === undefined) state.putToken({ ...token, revoked: { at, by } });
  return APPLIED;
}

/** Checks the token first, even for a known request, because a repeated request must show the secret again. */
export function admitNode(state: State, command: AdmitNode): ApplyResult {
  const { node, tokenId, secretHash, requestId, at } = command;
  const forbidden = (why: string): ApplyResult =>
    refused("not-permitted", `node ${node} may not join: ${why}`);
  const token = state.tokens.get(tokenId);
  if (token === undefined)
    return forbidden(`join token ${tokenId} is unknown; make one on a node of the mesh`);
  if (token.secretHash !== secretHash)
    return forbidden(`the secret does not belong to join token ${tokenId}`);
  const fault = whyNotValid(token, node, at);
  if (fault !== null) return forbidden(fault);

  if (state.cloud.machines.get(node)?.state.kind === "unwanted")
    return forbidden("this machine is no longer needed by its pool, and will be deleted");
  const known = state.nodes.get(node);
  if (known?.leaving !== undefined)
    return refused("already-exists", `node ${node} is still leaving the mesh; try again in a minute`);
  if (known !== undefined && state.admissions.get(node) === requestId) return nodeResult(known);
  if (known !== undefined)
    return refused(
      "already-exists",
      `the mesh already has a node named ${node} (number ${known.number}); join under another node name`,
    );
  const usedUp = whyUsedUp(token);
  if (usedUp !== null) return forbidden(usedUp);
  state.putToken({ ...token, used: (token.used ?? 0) + 1 });
  return admit(state, command);
}

/**
 * Takes back a node that joined after the backup from which the mesh was restored. Its certificate proves its name and
 * number. A pool's machine gets its record back, so that scale-down spares its last copies. If the backup lacks its pool,
 * it neither votes nor takes jobs.
 */
export function readmitNode(state: State, { id, pool, spot }: NodeFacts, number: number, at: number): void {
  const { mesh, cloud } = state;
  if (mesh?.restoreEpoch === undefined || state.nodes.has(id)) return;
  if (state.nodeByNumber(number) !== null || contains(mesh.removed?.numbers ?? [], number)) return;
  const drain = { since: at, by: "gpumesh", reason: "its pool bought it after the backup", deadline: null };
  const isBought = machineNumber(mesh.id, id) !== null;
  const rejoinsPool = isBought && cloud.plans.has(pool);
  if (rejoinsPool)
    cloud.put({
      kind: "machine",
      machine: { name: id, pool, spot, state: { kind: "joined", since: at }, idleSince: null },
    });
  admit(
    state,
    { node: id, requestId: null, at, numbered: true },
    {
      number,
      ...(isBought && !rejoinsPool && { vote: "barred", drain }),
      owesReport: true,
    },
  );
}

function admit(
  state: State,
  admission: Pick<AdmitNode, "node" | "at" | "numbered"> & { readonly requestId: string | null },
  known: Partial<NodeRecord> = {},
): ApplyResult {
  const { node: id, requestId, at, numbered } = admission;
  const node: NodeRecord = {
    id,
    number: nextNumber(state),
    session: session(0),
    placeable: 0,
    // A machine that the mesh makes may be taken away, so it votes only where users promote it.
    vote: state.cloud.machines.has(id) ? "barred" : "automatic",
    drain: null,
    leftBehindAt: null,
    state: { kind: "joining", since: at },
    facts: null,
    ...(numbered && { numbered }),
    ...known,
  };
  state.putNode(node);
  state.putAdmission(id, requestId);
  return nodeResult(node);
}

/** Numbers are never used again, because they identify members of raft. */
function nextNumber({ nodes, mesh }: State): number {
  let last = lastOf(mesh?.removed?.numbers ?? []);
  for (const { number } of nodes.values()) last = Math.max(last, number);
  return Math.max(last, mesh?.restoreEpoch ?? 0) + 1;
}

function nodeResult(node: NodeRecord): ApplyResult {
  return { kind: "node", number: node.number, session: node.session };
}
