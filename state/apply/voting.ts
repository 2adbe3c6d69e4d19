import type { ApplyResult, ConfigureMesh, RecoverMesh, SetVote } from "../../model/command.ts";
import { defined } from "../../model/defined.ts";
import { jobFloorOfRecovery, machineFloorOfRecovery } from "../numbering.ts";
import { once } from "../once.ts";
import { APPLIED, refused } from "../refusal.ts";
import type { State } from "../state.ts";
import { withUids } from "../uids.ts";
import { resumeFromBackup } from "./backups.ts";

/** Long enough for a voter to reboot or upgrade. Short enough that a second voter is rarely lost in this time. */
export const VOTER_REPLACE_AFTER_MS_DEFAULT = 5 * 60_000;

export function configureMesh(state: State, command: ConfigureMesh): ApplyResult {
  return once(state, command.requestId, () => {
    if (state.mesh === null) return refused("not-found", "this mesh is not initialised yet");
    const { nodeTimeoutMs: present = null, ...others } = state.mesh;
    const { voterReplaceAfterMs, votersMax } = others;
    const { userIsolation, ownJobsOnly, at, nodeTimeoutMs = present } = command;
    const mesh = {
      ...others,
      ...(nodeTimeoutMs !== null && { nodeTimeoutMs }),
      voterReplaceAfterMs: command.voterReplaceAfterMs ?? voterReplaceAfterMs,
      votersMax: command.votersMax ?? votersMax,
      ...defined({ userIsolation, ownJobsOnly }),
    };
    state.setMesh(withUids(mesh, at));
    return APPLIED;
  });
}

export function setVote(state: State, command: SetVote): ApplyResult {
  return once(state, command.requestId, () => {
    const node = state.nodes.get(command.node);
    if (node === undefined) return refused("not-found", `no node is named ${command.node}`);
    if (node.leftBehindAt !== null) {
      return refused(
        "impossible",
        `node ${node.id} was left behind when the mesh was recovered: it cannot vote`,
      );
    }
    if (node.leaving !== undefined)
      return refused("impossible", `node ${node.id} is leaving the mesh for good: it cannot vote`);
    state.putNode({ ...node, vote: command.vote });
    return APPLIED;
  });
}

/**
 * Begins a new recovery epoch. The excluded members stay in the list of nodes, but are never admitted again. They may
 * hold data that this mesh has given up, and could elect each other.
 */
export function recoverMesh(state: State, command: RecoverMesh): ApplyResult {
  const { mesh } = state;
  if (mesh === null) return refused("not-found", "this mesh is not initialised yet");
  const recovered = {
    ...mesh,
    recoveryEpoch: mesh.recoveryEpoch + 1,
    recoveredAt: command.at,
    jobFloor: jobFloorOfRecovery(state),
    ...machineFloorOfRecovery(mesh),
  };
  if (command.restoreEpoch === undefined) state.setMesh(recovered);
  else resumeFromBackup(state, recovered, command.restoreEpoch, command.at);
  for (const number of command.leftBehind) {
    const node = state.nodeByNumber(number);
    if (node !== null) state.putNode({ ...node, leftBehindAt: command.at, vote: "barred" });
  }
  const survivor = state.nodes.get(command.survivor);
  const isWiped = command.restoreEpoch !== undefined;
  if (survivor !== undefined) state.putNode({ ...survivor, vote: "automatic", ...(isWiped && { isWiped }) });
  return APPLIED;
}
