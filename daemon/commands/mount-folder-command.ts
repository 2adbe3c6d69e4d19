import { spawn } from "node:child_process";
import { once } from "node:events";
import { Duplex } from "node:stream";
import { status, type ServiceError } from "@grpc/grpc-js";
import { Command } from "commander";
import { loadMesh } from "../../proto/load.ts";
import { openChannel, unusedCredentials } from "../mesh/tls/channels.ts";
import { joinStream } from "../mesh/relay.ts";
import { DataFolder, SetupError } from "../setup/data-folder.ts";
import { readOwnDaemon } from "../setup/own-daemon.ts";

/** The changes of other nodes are seen at once. */
const OPTIONS = "passive,dir_cache=no,attr_timeout=0,entry_timeout=0,negative_timeout=0";
const isRoot = process.getuid?.() === 0;

interface MountedFolder {
  /** The data folder of this node's daemon. */
  readonly data: string;
  /** `NODE:/PATH`, or `NODE:12.1/shared` for the folder that the nodes of an attempt share. */
  readonly source: string;
  readonly target: string;
  /** The job's user, by name; empty for the one that the other node gives to such jobs. */
  readonly user: string;
  readonly readOnly: boolean;
  /**
   * Shared mappings, such as `numpy.memmap`, fail without the page cache (`fuse_file_mmap` in Linux). Each open drops
   * it. But it splits writes at pages, so lines that two nodes append to one file at once may be torn.
   */
  readonly pageCache: boolean;
}

/** `gpumeshd mount-folder`, which daemons run for the volumes of jobs. */
export function mountFolderCommand(): Command {
  return new Command("mount-folder")
    .description("mount a folder of another node; daemons run this")
    .requiredOption("--data <dir>", "data folder of this node's daemon")
    .requiredOption("--source <node:path>", "the folder")
    .requiredOption("--target <dir>", "where to mount it")
    .option("--user <name>", "whose rights it has on the other node", "")
    .option("--read-only", "only for reading", false)
    .option("--page-cache", "let programs map its files", false)
    .action(async (options: MountedFolder) => {
      process.exit(await mountFolder(options));
    });
}

/** Mounts a folder of another node, and serves it over a stream of the mesh until it is unmounted. Returns the exit code. */
async function mountFolder({
  data,
  source,
  target,
  user,
  readOnly,
  pageCache,
}: MountedFolder): Promise<number> {
  const folder = new DataFolder(data);
  const { credentials } = await readOwnDaemon(folder);
  const colon = source.indexOf(":");
  const [node, path] = [source.slice(0, colon), source.slice(colon + 1)];
  const address = folder.readDirectory()?.byName(node)?.address ?? "";
  if (address === "") throw new SetupError(`this mesh has no node ${node} with a known address`);
  const channel = openChannel({ address, peerName: node, identity: credentials });
  const call = new (loadMesh().Peer)(address, unusedCredentials, { channelOverride: channel }).shareFolder();
  let cause = "";
  call.on("error", ({ code, details }: ServiceError) => {
    const isRefusal = code === status.FAILED_PRECONDITION || code === status.UNIMPLEMENTED;
    cause = `${node}${isRefusal ? "" : " does not answer"}: ${details}\n`;
  });
  call.write({ open: { user, shared: path.startsWith("/") ? "" : path } });
  const more = [...(isRoot ? ["allow_other", "default_permissions"] : []), ...(readOnly ? ["ro"] : [])];
  if (!pageCache) more.push("direct_io");
  const words = ["-f", "-o", [OPTIONS, ...more].join(","), `mesh:${path}`, target];
  const sshfs = spawn("sshfs", words, { stdio: ["pipe", "pipe", "inherit"] });
  joinStream(Duplex.from({ readable: sshfs.stdout, writable: sshfs.stdin }), call, (bytes) => ({
    data: bytes,
  }));
  const [code] = (await once(sshfs, "exit")) as [number | null];
  // The daemon takes the last line for the cause. That of sshfs says only "remote host has disconnected".
  process.stderr.write(cause);
  channel.close();
  return code ?? 1;
}
