import type { ApplyResult } from "../../model/command.ts";
import { isLive, type JobSpec } from "../../model/job/job.ts";
import {
  formerKeys,
  type BeginCaRotation,
  type CaRotationCommand,
  type NoteCertified,
  type ResealSecrets,
  type RetireCa,
} from "../../model/secrets/ca-rotation.ts";
import { listAllSecrets, withValues } from "../../model/secrets/secret.ts";
import { pendingInRotation } from "../ca-rotation.ts";
import { APPLIED, refused, stale } from "../refusal.ts";
import type { Mesh } from "../state-view.ts";
import type { State } from "../state.ts";
import { revokeJoinToken } from "./mesh.ts";

export function applyCaRotation(state: State, command: CaRotationCommand): ApplyResult {
  const { mesh } = state;
  if (mesh === null) return refused("not-found", "this mesh is not initialised yet");
  switch (command.kind) {
    case "beginCaRotation":
      return begin(state, mesh, command);
    case "noteCertified":
      return noteCertified(state, mesh, command);
    case "resealSecrets":
      return reseal(state, mesh, command);
    case "retireCa":
      return retire(state, mesh, command);
  }
}

function begin(state: State, mesh: Mesh, { at, number, authority }: BeginCaRotation): ApplyResult {
  const newest = mesh.rotation?.number ?? 0;
  if (number === mesh.rotation?.number) return APPLIED;
  if (mesh.rotation?.stage.kind === "rotating")
    return refused("impossible", `rotation ${newest} is under way; finish it first: gpumesh mesh rotate-ca`);
  if (number !== newest + 1) return stale(`the next rotation has the number ${newest + 1}, not ${number}`);
  const oldTokens = [...state.tokens.values(), ...(mesh.apiTokens ?? [])].map(({ id }) => id).toSorted();
  const stage = { kind: "rotating", since: at, oldTokens } as const;
  const rotation = { number, previous: mesh.authority, olderKeys: formerKeys(mesh), certified: [], stage };
  state.setMesh({ ...mesh, authority, rotation });
  return APPLIED;
}

function noteCertified(state: State, mesh: Mesh, command: NoteCertified): ApplyResult {
  const { rotation } = mesh;
  if (rotation?.number !== command.number || rotation.stage.kind !== command.stage)
    return stale("the CA key rotation has moved to another stage; try again");
  const { stage } = rotation;
  const byDigest = new Map(
    [...rotation.certified, ...command.holders].map((holder) => [holder.digest, holder]),
  );
  const told = new Set(command.holders.flatMap((holder) => ("node" in holder ? holder.node : [])));
  const next =
    stage.kind === "retired" ? { ...stage, untold: stage.untold.filter((node) => !told.has(node)) } : stage;
  state.setMesh({ ...mesh, rotation: { ...rotation, certified: [...byDigest.values()], stage: next } });
  return APPLIED;
}

/** The clear values stay the same, so no version rises and no set-up task runs again. */
function reseal(state: State, mesh: Mesh, command: ResealSecrets): ApplyResult {
  const values = new Map(command.values);
  const replaced = <Value extends { readonly sealed: string }>(value: Value): Value => ({
    ...value,
    sealed: values.get(value.sealed) ?? value.sealed,
  });
  const changed = <Owner extends { readonly spec: JobSpec }>(owners: Iterable<Owner>): Owner[] =>
    [...owners]
      .filter(({ spec }) =>
        listAllSecrets(spec).some((secret) => "sealed" in secret && values.has(secret.sealed)),
      )
      .map((owner) => ({
        ...owner,
        spec: withValues(owner.spec, (secret) =>
          "kept" in secret ? { kept: secret.kept } : replaced({ sealed: secret.sealed }),
        ),
      }));
  // An ended job's values are on the disk, and open with `formerKeys`.
  const live = state.jobs.values().filter(isLive);
  for (const job of changed(live)) state.putJob(job);
  for (const array of changed(state.arrays())) state.putArray(array);
  for (const sweep of state.sweeps.values())
    if (sweep.secrets) state.putSweep({ ...sweep, secrets: sweep.secrets.map(replaced) });
  state.setMesh({
    ...mesh,
    ...(mesh.secrets && { secrets: mesh.secrets.map(replaced) }),
    ...(mesh.subscriptions && { subscriptions: mesh.subscriptions.map(replaced) }),
  });
  return APPLIED;
}

/** Old tokens end too: their secrets follow from the old key and from request ids that the same disk holds. */
function retire(state: State, mesh: Mesh, { at, number, by, force }: RetireCa): ApplyResult {
  const { rotation, apiTokens } = mesh;
  if (rotation?.number !== number)
    return refused("not-found", `no rotation ${number} is under way; see gpumesh mesh rotate-ca --status`);
  if (rotation.stage.kind === "retired") return APPLIED;
  const [first] = force ? [] : pendingInRotation(state, by, at);
  if (first !== undefined)
    return refused(
      "impossible",
      `${first.kind} ${first.name} still depends on the old key; to continue: gpumesh mesh rotate-ca`,
    );
  const { oldTokens } = rotation.stage;
  for (const id of oldTokens) revokeJoinToken(state, { kind: "revokeJoinToken", at, id, by });
  const untold = [...state.nodes.values()].map((node) => node.number).toSorted((a, b) => a - b);
  state.setMesh({
    ...mesh,
    ...(apiTokens && { apiTokens: apiTokens.filter(({ id }) => !oldTokens.includes(id)) }),
    rotation: { ...rotation, stage: { kind: "retired", since: at, untold } },
  });
  return APPLIED;
}
