import { nextUid } from "../model/users/account.ts";
import type { Mesh } from "./state-view.ts";

/** With user isolation, gives a uid to each user and API token that lacks one. */
export function withUids(mesh: Mesh, at: number): Mesh {
  if (mesh.userIsolation !== true) return mesh;
  let { newestUid } = mesh;
  const assign = <T extends { readonly uid?: number }>(holder: T): T => {
    if (holder.uid !== undefined) return holder;
    newestUid = nextUid(newestUid, at);
    return { ...holder, uid: newestUid };
  };
  const users = mesh.people && { people: mesh.people.map(assign) };
  const tokens = mesh.apiTokens && {
    apiTokens: mesh.apiTokens.map((token) => (token.personal ? token : assign(token))),
  };
  return { ...mesh, ...users, ...tokens, ...(newestUid !== undefined && { newestUid }) };
}
