import type { Volume } from "../job/volume.ts";

/** A folder of one node that jobs on all nodes mount by its name. */
export interface FileServer {
  readonly name: string;
  readonly node: string;
  /** The folder on that node. */
  readonly path: string;
  readonly madeBy: string;
  /** Unix ms. */
  readonly madeAt: number;
}

/** Makes or changes a file server. */
export interface SetFileServer {
  readonly kind: "setFileServer";
  readonly at: number;
  readonly requestId: string;
  readonly name: string;
  /** Null removes the file server, and leaves its files where they are. */
  readonly place: Pick<FileServer, "node" | "path"> | null;
  readonly by: string;
}

/** Where Batch AI's file servers had their disks. */
export const FILE_SERVER_FOLDER = "/mnt/data";

/**
 * The file server that the volume names, and the folder below it; null for other volumes. Batch AI's jobs name theirs as
 * a host, which may also be a server outside the mesh.
 */
export function fileServerOf({ kind, source }: Pick<Volume, "kind" | "source">): {
  readonly name: string;
  readonly folder: string;
  readonly mayBeHost: boolean;
} | null {
  const pattern =
    kind === "nfs"
      ? new RegExp(`^(?<name>[^/:]+):${FILE_SERVER_FOLDER}(?<folder>/.*)?$`)
      : /^(?<name>[^/:]+)(?<folder>\/.*)?$/;
  const { name, folder = "" } =
    (kind === "nfs" || kind === "node" ? pattern.exec(source)?.groups : null) ?? {};
  return name === undefined ? null : { name, folder, mayBeHost: kind === "nfs" };
}

/** The volumes, where those on file servers of the mesh are folders of their nodes. */
export function onFileServers(
  volumes: readonly Volume[],
  servers: readonly FileServer[] = [],
): readonly Volume[] {
  return volumes.map((volume) => {
    const named = fileServerOf(volume);
    const server = servers.find(({ name }) => name === named?.name);
    if (named === null || server === undefined) return volume;
    const { options: _, ...others } = volume;
    return { ...others, kind: "node", source: `${server.node}:${server.path}${named.folder}` };
  });
}
