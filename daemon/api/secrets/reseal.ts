import { setImmediate as nextTurn } from "node:timers/promises";
import { isLive } from "../../../model/job/job.ts";
import { listAllSecrets } from "../../../model/secrets/secret.ts";
import type { StateView } from "../../../state/state-view.ts";
import {
  KEPT_OWNER,
  ownerOfJob,
  seal,
  SUBSCRIPTION_OWNER,
  unseal,
  type Label,
} from "../../security/sealing.ts";
import { COMMAND_BYTES_MAX } from "../../state-store/store.ts";
import { resultOf, storeOf, type ApiContext } from "../api-context.ts";

/** A command has each value twice. */
const BATCH_CHARACTERS_MAX = COMMAND_BYTES_MAX / 4;
const VALUES_A_TURN = 200;

/** Seals every value of the previous key with the present one. After an interruption, another call does the rest. */
export async function resealSecrets(context: ApiContext): Promise<void> {
  const store = storeOf(context);
  const { mesh } = store.view();
  if (mesh?.rotation === undefined) return;
  const batch: [string, string][] = [];
  let characters = 0;
  const commit = async (): Promise<void> => {
    characters = 0;
    if (batch.length > 0)
      await resultOf(store.propose({ kind: "resealSecrets", at: context.now(), values: batch.splice(0) }));
  };
  for (const [nth, [sealed, label]] of [...sealedValues(store.view())].entries()) {
    if (nth % VALUES_A_TURN === 0) await nextTurn();
    const text = unseal(mesh.rotation.previous.privateKeyPem, label, sealed);
    if (text === null) continue;
    if (characters + sealed.length > BATCH_CHARACTERS_MAX) await commit();
    batch.push([sealed, seal(mesh.authority.privateKeyPem, label, text)]);
    characters += sealed.length;
  }
  await commit();
}

/** Ended jobs keep their values, see `formerKeys`. Pools, providers and file servers only name kept secrets. */
function sealedValues(view: StateView): ReadonlyMap<string, Label> {
  const labels = new Map<string, Label>();
  for (const { name, sealed } of view.mesh?.secrets ?? []) labels.set(sealed, { owner: KEPT_OWNER, name });
  for (const { name, sealed } of view.mesh?.subscriptions ?? [])
    labels.set(sealed, { owner: SUBSCRIPTION_OWNER, name });
  for (const { requestId, spec } of [...view.jobs.values().filter(isLive), ...view.arrays()])
    for (const secret of listAllSecrets(spec))
      if ("sealed" in secret) labels.set(secret.sealed, { owner: ownerOfJob(requestId), name: secret.name });
  for (const { requestId, secrets = [] } of view.sweeps.values())
    for (const { name, sealed } of secrets) labels.set(sealed, { owner: ownerOfJob(requestId), name });
  return labels;
}
