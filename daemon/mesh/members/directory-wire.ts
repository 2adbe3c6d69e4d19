import { USER_ROLES, type UserRole } from "../../../model/users/user.ts";
import type { Directory as DirectoryMessage } from "../../../proto/gen/gpumesh/v1/Directory.ts";
import type { Directory__Output } from "../../../proto/gen/gpumesh/v1/Directory.ts";
import type { Directory, Member, RaftRole, WitnessSet } from "./directory.ts";
import { RAFT_ROLES } from "./directory.ts";
import type { PersonOfMesh } from "./users.ts";
import type { Removed } from "./removed.ts";

/**
 * The members according to a directory message. An unknown role comes from a newer version and is treated as `client`.
 *
 * @param before the members according to the previous message
 */
export function membersOf(message: Directory__Output, before: readonly Member[] = []): readonly Member[] {
  const named = message.nodes.map((entry): Member => ({
    name: entry.name,
    number: entry.number,
    address: entry.address,
    raftRole: isRaftRole(entry.raftRole) ? entry.raftRole : "client",
  }));
  if (message.changes === null) return named;
  const outdated = new Set([...message.changes.gone, ...named.map(({ number }) => number)]);
  return [...before.filter(({ number }) => !outdated.has(number)), ...named];
}

/** The witnesses in a directory message; undefined if it names none. */
export function witnessesOf({ witnesses }: Directory__Output): WitnessSet | undefined {
  return witnesses ?? undefined;
}

/** The removed nodes in a directory message; undefined if it has no such list. */
export function removedOf({ removed }: Directory__Output): Removed | undefined {
  return removed ?? undefined;
}

/** The users in a directory message; undefined if it has no such list. */
export function usersOf(directory: Directory__Output): readonly PersonOfMesh[] | undefined {
  return directory.people?.people.map(({ name, number, role, workspace, account, isNameReused }) => ({
    name,
    number,
    role: isUserRole(role) ? role : null,
    ...(workspace !== "" && { workspace }),
    ...(account !== undefined && { account }),
    ...(isNameReused && { isNameReused }),
  }));
}

/** @param members those that the message names; by default all */
export function directoryMessage(directory: Directory, members = directory.members()): DirectoryMessage {
  const witnesses = directory.nextWitnesses() ?? directory.witnesses();
  return {
    meshId: directory.meshId,
    nodes: members.map((member) => ({ ...member })),
    witnesses: { ...witnesses, members: [...witnesses.members] },
    removed: { numbers: [...directory.removed().numbers], names: [...directory.removed().names] },
    people: { people: directory.people().map((user) => ({ ...user, role: user.role ?? "" })) },
  };
}

function isUserRole(role: string): role is UserRole {
  return USER_ROLES.some((known) => known === role);
}

function isRaftRole(role: string): role is RaftRole {
  return RAFT_ROLES.some((known) => known === role);
}
