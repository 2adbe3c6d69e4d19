import type { UserRole } from "../../../scheduler/model/users/user.ts";
import type { Identity } from "../../security/identity.ts";

/** What somebody may do. */
export interface Access {
  readonly role: UserRole;
  /** The only workspace that the role is for; absent for all. */
  readonly workspace?: string;
}

/** Somebody who was given access, as every daemon knows it. */
export interface PersonOfMesh extends Pick<Access, "workspace"> {
  readonly name: string;
  readonly number: number;
  /** Null once the access has ended. */
  readonly role: UserRole | null;
}

export const unknownUsers: readonly PersonOfMesh[] = [];

/** The caller's name, and the number of the person if the certificate has one. */
export type Caller = Pick<Identity, "name" | "person">;

/**
 * What this caller may do; null for nothing any more, undefined while this daemon has not heard of the person yet. Names that
 * never got a role belong to people who have set up machines of the mesh, and may do everything.
 */
export function accessOf(
  people: readonly PersonOfMesh[],
  { name, person }: Caller,
): Access | null | undefined {
  const known = people.find((one) => one.name === name);
  if (known === undefined) return person === undefined ? { role: "owner" } : undefined;
  if (person !== undefined && known.number < person) return undefined;
  const { role, workspace, number } = known;
  if (role === null || (person !== undefined && number !== person)) return null;
  return { role, ...(workspace !== undefined && { workspace }) };
}

/** Why the mesh refuses credentials of a person, as text for that person; null if it does not. */
export function whyNoAccess(people: readonly PersonOfMesh[], identity: Identity): string | null {
  if (identity.role !== "client" || accessOf(people, identity) !== null) return null;
  return `the access of ${identity.name} to this mesh has ended; an owner can give it again: gpumesh user create ${identity.name}`;
}
