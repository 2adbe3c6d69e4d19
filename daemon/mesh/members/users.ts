import type { Access } from "../../../model/users/principal.ts";
import type { UserRecord, UserRole } from "../../../model/users/user.ts";
import type { Identity } from "../../security/identity.ts";

/** Somebody who was given access, as every daemon knows it. */
export interface PersonOfMesh extends Pick<Access, "workspace">, Pick<UserRecord, "isNameReused"> {
  readonly name: string;
  readonly number: number;
  /** Null once the access has ended. */
  readonly role: UserRole | null;
  /** The account of the user's jobs, as `formatAccount` writes it; absent if each node decides. */
  readonly account?: string;
}

export const unknownUsers: readonly PersonOfMesh[] = [];

/** The caller's name, and the number of the user if the certificate has one. A forwarded caller has only a name. */
type Caller = Pick<Identity, "name"> & Partial<Identity>;

/**
 * The caller's access; null if it has ended, undefined while this daemon has not heard of the user yet. A
 * certificate without a user's number is an admin's: see `Credential`.
 */
export function accessOf(
  users: readonly PersonOfMesh[],
  { name, role: certifiedAs, person: userNumber }: Caller,
): Access | null | undefined {
  const known = users.find((one) => one.name === name);
  if (known === undefined) return userNumber === undefined ? { role: "owner" } : undefined;
  if (userNumber !== undefined && known.number < userNumber) return undefined;
  if (known.isNameReused && certifiedAs === "client" && userNumber === undefined) return null;
  const { role, workspace, number } = known;
  if (role === null || (userNumber !== undefined && number !== userNumber)) return null;
  return { role, ...(workspace !== undefined && { workspace }) };
}

/** Why the mesh refuses credentials of a user, as text for that user; null if it does not. */
export function whyNoAccess(users: readonly PersonOfMesh[], identity: Identity): string | null {
  if (identity.role !== "client" || accessOf(users, identity) !== null) return null;
  return `${identity.name}'s access to this mesh has ended; for new credentials, type the login command that an owner gets from: gpumesh user create ${identity.name}`;
}
