import type { Fault } from "../model/fault.ts";
import { fileServerOf } from "../model/data/file-server.ts";
import type { JobSpec } from "../model/job/job.ts";
import type { StateView } from "../state/state-view.ts";

/** A fault for each file server of the volumes that the mesh does not have. */
export function missingFileServers(
  { mesh }: Pick<StateView, "mesh">,
  { volumes = [] }: Pick<JobSpec, "volumes">,
): readonly Fault[] {
  const known = mesh?.fileServers?.map(({ name }) => name) ?? [];
  return volumes.flatMap((volume) => {
    const server = fileServerOf(volume);
    if (server === null || server.mayBeHost || known.includes(server.name)) return [];
    const others = known.length === 0 ? "" : `one of ${known.join(", ")}, or `;
    const allowed = `${others}a file server that you create first: gpumesh fileserver create ${server.name} --node NODE --path FOLDER`;
    return [{ path: `volumes.${volume.path}`, found: `no file server ${server.name}`, allowed }];
  });
}
