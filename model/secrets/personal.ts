/**
 * A personal secret is stored like any other, under the name `HOLDER/NAME`. No file or request can spell such a name, so only
 * admission puts it into a job.
 */
import type { JobSpec } from "../job/job.ts";
import { findPrincipal, type KnownUsers, type Principal } from "../users/principal.ts";
import { findRequiredNumber } from "../users/user.ts";
import { withValues, type KeptSecret } from "./secret.ts";

type MeshSecrets = KnownUsers & { readonly secrets?: readonly KeptSecret[] };

/** Stands for one user of this name, and for no later one. */
export function nameHolder(mesh: KnownUsers | null, user: string): string {
  const number = findRequiredNumber(mesh?.people, user);
  return number === undefined ? user : `${user}#${number}`;
}

/** Whose personal secrets the caller has; undefined for a service, a daemon, and a token with a lower role than its user's. */
export function findHolder(
  mesh: KnownUsers | null,
  { name, role, credential }: Principal,
): string | undefined {
  const { kind } = credential;
  if (kind !== "user" && kind !== "admin") return undefined;
  const user = findPrincipal(mesh, { name, credential: { kind } }, 0);
  return user?.role === role ? nameHolder(mesh, name) : undefined;
}

export function joinSecretName(holder: string, name: string): string {
  return `${holder}/${name}`;
}

/** The parts of the name under which a secret is stored. Only a personal one has a holder. */
export function splitSecretName(stored: string): { readonly holder?: string; readonly name: string } {
  const at = stored.lastIndexOf("/");
  return at < 0 ? { name: stored } : { holder: stored.slice(0, at), name: stored.slice(at + 1) };
}

export function isPersonal(stored: string): boolean {
  return splitSecretName(stored).holder !== undefined;
}

/** The holder's personal secret of this name. */
export function findPersonalSecret(
  mesh: MeshSecrets | null,
  holder: string | undefined,
  name: string,
): KeptSecret | undefined {
  if (holder === undefined) return undefined;
  const stored = joinSecretName(holder, name);
  return mesh?.secrets?.find((secret) => secret.name === stored);
}

/** The spec with the holder's personal secrets in place of the mesh's, and of those of an earlier job's user. */
export function withPersonalSecrets(
  mesh: MeshSecrets | null,
  holder: string | undefined,
  spec: JobSpec,
): JobSpec {
  return withValues(spec, (secret) => {
    if ("sealed" in secret) return { sealed: secret.sealed };
    const { name } = splitSecretName(secret.kept);
    return { kept: findPersonalSecret(mesh, holder, name)?.name ?? name };
  });
}
