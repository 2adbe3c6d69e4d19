/** The rights of work that names its submitter, but has no credential. They follow from the mesh's users and tokens. */
import type { JobSpec } from "../job/job.ts";
import type { Account } from "./account.ts";
import { confine, type Confinement } from "./confinement.ts";
import { isConfined, type KnownUsers } from "./principal.ts";

export function confineByName(mesh: KnownUsers | null, spec: JobSpec, name: string): JobSpec {
  return spec.credential === undefined ? confine(spec, confinementByName(mesh, name)) : spec;
}

export function confinementByName(mesh: KnownUsers | null, name: string): Confinement {
  const account = accountByName(mesh, name);
  return { ...(isConfinedName(mesh, name) && { confined: true }), ...(account && { account }) };
}

export function isConfinedName(mesh: KnownUsers | null, name: string): boolean {
  const user = mesh?.people?.find((one) => one.name === name);
  if (user !== undefined) return user.removed !== undefined || isConfined(user);
  const token = mesh?.apiTokens?.find((one) => one.name === name);
  if (token === undefined) return false;
  return isConfined(token) || (token.by !== name && isConfinedName(mesh, token.by));
}

function accountByName(mesh: KnownUsers | null, name: string): Account | undefined {
  const user = mesh?.people?.find((one) => one.name === name);
  if (user?.account !== undefined) return user.account;
  const token = user === undefined ? mesh?.apiTokens?.find((one) => one.name === name) : undefined;
  if (token !== undefined && isConfinedName(mesh, name) === isConfinedName(mesh, token.by))
    return token.by === name ? undefined : accountByName(mesh, token.by);
  const uid = (user ?? token)?.uid;
  const isOwn = mesh?.userIsolation === true && uid !== undefined && isConfinedName(mesh, name);
  return isOwn ? { kind: "mesh", name, uid } : undefined;
}
