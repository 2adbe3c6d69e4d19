import type { ApplyResult, SetSecret } from "../../model/command.ts";
import type { PoolSettings, PoolsSettings } from "../../model/pool/pool.ts";
import { putPools, secretsOfPool } from "./pool.ts";
import { once } from "../once.ts";
import { APPLIED, refused } from "../refusal.ts";
import type { State } from "../state.ts";

/** The most characters that all sealed secrets may have together, because they are in one record. */
const KEPT_LENGTH_MAX = 1_048_576;

/** Jobs get the new value from their next attempt on. Set-up tasks that use the secret run again. */
export function setSecret(state: State, command: SetSecret, index: number): ApplyResult {
  return once(state, command.requestId, () => {
    const { mesh } = state;
    if (mesh === null) return refused("not-found", "this mesh is not initialised yet");
    const { name, sealed, by: setBy, at: setAt } = command;
    const before = mesh.secrets ?? [];
    const workspace = command.workspace ?? before.find((secret) => secret.name === name)?.workspace;
    const others = before.filter((secret) => secret.name !== name);
    if (sealed === null) {
      if (others.length === before.length) return refused("not-found", `the mesh has no secret ${name}`);
      const pools = Object.entries(mesh.pools ?? {});
      const [pool] = pools.find(([, settings]) => settings && secretsOfPool(settings).includes(name)) ?? [];
      if (pool !== undefined)
        return refused(
          "impossible",
          `cannot remove the secret ${name}: pool ${pool} uses it; change the pool's settings first`,
        );
      state.setMesh({ ...mesh, secrets: others });
      return APPLIED;
    }
    const secrets = [...others, { name, sealed, ...(workspace && { workspace }), setBy, setAt }];
    if (secrets.reduce((length, secret) => length + secret.sealed.length, 0) > KEPT_LENGTH_MAX)
      return refused("impossible", "the mesh's secret storage is full: remove a secret first");
    const pools = Object.entries(mesh.pools ?? {}).map(([pool, settings]) => [
      pool,
      settings && renewed(settings, name, index),
    ]);
    putPools(state, {
      ...mesh,
      secrets: secrets.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
      ...(mesh.pools && { pools: Object.fromEntries(pools) as PoolsSettings }),
    });
    return APPLIED;
  });
}

function uses({ setupTask }: PoolSettings, secret: string): boolean {
  return setupTask?.secrets?.some(({ kept }) => kept === secret) === true;
}

/** The settings with a new version of the set-up task, if that uses the secret. */
function renewed(settings: PoolSettings, secret: string, version: number): PoolSettings {
  const { setupTask } = settings;
  if (setupTask === null || !uses(settings, secret)) return settings;
  return { ...settings, version, setupTask: { ...setupTask, version } };
}
