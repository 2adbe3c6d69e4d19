import type { Fault } from "../../model/fault.ts";
import { fileServerOf } from "../../model/data/file-server.ts";
import type { JobSpec } from "../../model/job/job.ts";
import type { StateView } from "../../state/state-view.ts";

/** A fault for each volume on a file server that the mesh does not have, or outside the server's folder. */
export function faultsOfFileServers(
  { mesh }: Pick<StateView, "mesh">,
  { volumes = [] }: Pick<JobSpec, "volumes">,
): readonly Fault[] {
  const known = mesh?.fileServers?.map(({ name }) => name) ?? [];
  return volumes.flatMap((volume) => {
    const server = fileServerOf(volume);
    if (server === null) return [];
    const path = `volumes.${volume.path}`;
    if (known.includes(server.name)) {
      const allowed = `a folder inside file server ${server.name}`;
      return leavesItsStart(server.folder) ? [{ path, found: server.folder, allowed }] : [];
    }
    if (server.mayBeHost) return [];
    const others = known.length === 0 ? "" : `one of ${known.join(", ")}, or `;
    const allowed = `${others}a file server that you create first: gpumesh fileserver create ${server.name} --node NODE --path FOLDER`;
    return [{ path, found: `no file server ${server.name}`, allowed }];
  });
}

function leavesItsStart(folder: string): boolean {
  let depth = 0;
  for (const name of folder.split("/")) {
    if (name === "..") depth -= 1;
    else if (name !== "" && name !== ".") depth += 1;
    if (depth < 0) return true;
  }
  return false;
}
