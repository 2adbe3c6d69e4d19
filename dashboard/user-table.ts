import type { ComponentChild } from "preact";
import type { ListPeopleReply__Output as UserList } from "../proto/gen/gpumesh/v1/ListPeopleReply.ts";
import { ago } from "./amounts.ts";
import { call } from "./calls.ts";
import { userLink } from "./links.ts";
import { tableSection, type Column } from "./table.ts";

export type User = UserList["people"][number];

const COLUMNS: readonly Column<User>[] = [
  { title: "User", of: ({ name }) => userLink(name) },
  { title: "Role", of: ({ role }) => role },
  { title: "Workspace", of: ({ workspace }) => workspace || "all workspaces" },
  { title: "Added", of: ({ sinceMs, addedBy }) => [ago(sinceMs), addedBy && ` by ${addedBy}`], look: "fact" },
];

export async function readUsers(): Promise<readonly User[]> {
  return (await call<UserList>("ListPeople")).people;
}

export function userTable(users: readonly User[]): ComponentChild {
  return tableSection("Users", COLUMNS, users);
}
