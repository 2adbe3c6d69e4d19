import type { ApplyResult } from "../../model/command.ts";
import type { SetFileServer } from "../../model/data/file-server.ts";
import { once } from "../once.ts";
import { APPLIED, refused } from "../refusal.ts";
import type { State } from "../state.ts";

/** They are all in one record. */
const FILE_SERVERS_MAX = 1_000;

/** Jobs that were submitted before keep the folder that they have. */
export function setFileServer(state: State, { requestId, name, place, by, at }: SetFileServer): ApplyResult {
  return once(state, requestId, () => {
    const { mesh } = state;
    if (mesh === null) return refused("not-found", "this mesh is not initialised yet");
    const before = mesh.fileServers ?? [];
    const others = before.filter((server) => server.name !== name);
    if (place === null && others.length === before.length)
      return refused("not-found", `the mesh has no file server ${name}`);
    if (place !== null && others.length >= FILE_SERVERS_MAX)
      return refused("impossible", `the mesh has ${FILE_SERVERS_MAX} file servers, which is the limit`);
    const fileServers = place === null ? others : [...others, { name, ...place, madeBy: by, madeAt: at }];
    state.setMesh({ ...mesh, fileServers: fileServers.toSorted((a, b) => (a.name < b.name ? -1 : 1)) });
    return APPLIED;
  });
}
