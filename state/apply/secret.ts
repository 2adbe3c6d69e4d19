import type { ApplyResult, SetSecret } from "../../model/command.ts";
import type { PoolSettings, PoolsSettings } from "../../model/pool/pool.ts";
import { replaceSecrets } from "../../model/secrets/former-secrets.ts";
import { isPersonal, nameHolder, splitSecretName } from "../../model/secrets/personal.ts";
import type { KeptSecret } from "../../model/secrets/secret.ts";
import { putPools, secretsOfPool } from "./pool.ts";
import { once } from "../once.ts";
import { APPLIED, refused } from "../refusal.ts";
import type { State } from "../state.ts";
import type { Mesh } from "../state-view.ts";

/** The most characters that the mesh's sealed secrets may have together, because they are in one record. */
const KEPT_LENGTH_MAX = 1_048_576;
/** The same for all personal secrets, which thus never take the place of the mesh's. */
const ALL_PERSONAL_LENGTH_MAX = 524_288;
/** The same for one user. Sealing makes four characters of three bytes. */
const PERSONAL_LENGTH_MAX = 16_384;
export const PERSONAL_SECRETS_MAX = 20;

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
      const missing = isPersonal(name)
        ? `${setBy} has no personal secret ${splitSecretName(name).name}; see gpumesh secret list`
        : `the mesh has no secret ${name}`;
      if (others.length === before.length) return refused("not-found", missing);
      const pools = Object.entries(mesh.pools ?? {});
      const [pool] = pools.find(([, settings]) => settings && secretsOfPool(settings).includes(name)) ?? [];
      if (pool !== undefined)
        return refused(
          "impossible",
          `cannot remove the secret ${name}: pool ${pool} uses it; change the pool's settings first`,
        );
      state.setMesh({ ...mesh, ...replaceSecrets(mesh, others) });
      return APPLIED;
    }
    const secrets = [...others, { name, sealed, ...(workspace && { workspace }), setBy, setAt }];
    const why = whyNotStored(mesh, secrets, command);
    if (why !== null) return refused("impossible", why);
    const pools = Object.entries(mesh.pools ?? {}).map(([pool, settings]) => [
      pool,
      settings && renewed(settings, name, index),
    ]);
    putPools(state, {
      ...mesh,
      ...replaceSecrets(
        mesh,
        secrets.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
      ),
      ...(mesh.pools && { pools: Object.fromEntries(pools) as PoolsSettings }),
    });
    return APPLIED;
  });
}

/** @param secrets with the command's */
function whyNotStored(mesh: Mesh, secrets: readonly KeptSecret[], { name, by }: SetSecret): string | null {
  const { holder } = splitSecretName(name);
  const alike = secrets.filter((secret) => isPersonal(secret.name) === isPersonal(name));
  if (holder === undefined)
    return sumLengths(alike) > KEPT_LENGTH_MAX
      ? "the mesh's secret storage is full: remove a secret first"
      : null;
  if (holder !== nameHolder(mesh, by) || mesh.people?.some((user) => user.name === by && user.removed))
    return `${by} no longer has access to this mesh`;
  const own = alike.filter((secret) => splitSecretName(secret.name).holder === holder);
  if (own.length > PERSONAL_SECRETS_MAX || sumLengths(own) > PERSONAL_LENGTH_MAX)
    return `a user has at most ${PERSONAL_SECRETS_MAX} personal secrets, of about 12 kB in all: remove one first; see gpumesh secret list`;
  return sumLengths(alike) > ALL_PERSONAL_LENGTH_MAX
    ? "the mesh's storage for personal secrets is full: remove one, or give the value with each job: gpumesh run --secret NAME"
    : null;
}

function sumLengths(secrets: readonly KeptSecret[]): number {
  return secrets.reduce((length, { sealed }) => length + sealed.length, 0);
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
