import { constants, existsSync, readFileSync, statSync } from "node:fs";
import { release } from "node:os";
import { join } from "node:path";
import { installAdvice } from "../../runtime/system-packages.ts";
import { EXPORT_KIND } from "../../model/job/export.ts";
import { SHARED_KIND, VOLUME_KINDS, type Volume, type VolumeKind } from "../../model/job/volume.ts";
import type { VolumeSupport } from "../../model/node/node.ts";
import { defined } from "../../model/defined.ts";
import { whyNoRclone } from "../buckets/rclone-version.ts";
import { canMount } from "../executor/processes/own-mounts.ts";
import { adminPath } from "../executor/processes/system-programs.ts";
import { bucketByRclone } from "./bucket.ts";
import { ownCommand } from "./command.ts";
import { folderOfNode } from "./folder.ts";
import { folderOfOtherNode } from "./other-node.ts";
import { nfsByKernel } from "./nfs.ts";
import { rcloneRemote } from "./rclone.ts";
import { smbByKernel, smbByRclone } from "./smb.ts";
import type { Tool } from "./tool.ts";

/** What mounts each kind, the best tool first. */
const TOOLS: Readonly<Record<VolumeKind, readonly Tool[]>> = {
  s3: [bucketByRclone],
  gcs: [bucketByRclone],
  azureBlob: [bucketByRclone],
  smb: [smbByKernel, smbByRclone],
  nfs: [nfsByKernel],
  folder: [folderOfNode],
  node: [folderOfOtherNode],
  rclone: [rcloneRemote],
  command: [ownCommand],
};

/** The best tool that this node has for the volume; else what is missing, as in `VolumeSupport`. */
export function toolFor(volume: Volume): Tool | { readonly missing: string } {
  const tools = TOOLS[volume.kind].filter(({ suits }) => suits?.(volume) !== false);
  return tools.find(isHere) ?? { missing: lackOf(tools) };
}

/** What this node can mount now. */
export function mountableKinds(): readonly VolumeSupport[] {
  const volumes = VOLUME_KINDS.map((kind) => {
    const tools = TOOLS[kind];
    return tools.some(isHere) ? { kind } : { kind, missing: lackOf(tools) };
  });
  return [...volumes, sharingSupport(), { kind: EXPORT_KIND, ...defined({ missing: whyNoRclone() }) }];
}

/** Any node of a gang may become the first, so each must be able to serve the folder and to mount it. */
function sharingSupport(): VolumeSupport {
  const kind = SHARED_KIND;
  if (!hasSharingPrograms()) return { kind, missing: installAdvice(SHARING_PACKAGES) };
  return hasFuse() ? { kind } : { kind, missing: "it needs /dev/fuse, and permission to mount" };
}

export const SHARING_PACKAGES = ["sshfs", "openssh-sftp-server"] as const;

export function hasSharingPrograms(): boolean {
  return isOnPath("sshfs") && findSftpServer() !== undefined;
}

export function hasFuse(): boolean {
  const device = statSync("/dev/fuse", { throwIfNoEntry: false });
  if (device === undefined || !kernelHas("fuse")) return false;
  return process.getuid?.() === 0 ? canMount() : (device.mode & constants.S_IWOTH) !== 0;
}

/** Looks where Debian, Fedora, Arch, Alpine and others put it. */
export function findSftpServer(): string | undefined {
  return ["/usr/lib/openssh", "/usr/libexec/openssh", "/usr/lib/ssh", "/usr/libexec/ssh"]
    .map((folder) => `${folder}/sftp-server`)
    .find((path) => existsSync(path));
}

/** What is missing for the last of the tools, which needs the least. */
function lackOf(tools: readonly Tool[]): string {
  const { programs = [], packages = [], fileSystem = "" } = tools.at(-1) ?? {};
  if (!programs.every(isOnPath)) return installAdvice(packages);
  return whyUnusable(programs) ?? `its kernel has no ${fileSystem}`;
}

function whyUnusable(programs: readonly string[]): string | undefined {
  return programs.includes("rclone") ? whyNoRclone() : undefined;
}

function isHere({ programs, fileSystem }: Tool): boolean {
  const hasPrograms = programs.every(isOnPath) && whyUnusable(programs) === undefined;
  return hasPrograms && (fileSystem === "" || kernelHas(fileSystem));
}

function isOnPath(program: string): boolean {
  return adminPath.split(":").some((folder) => existsSync(join(folder, program)));
}

/** The kernel loads the module of a file system when something is mounted with it. */
function kernelHas(fileSystem: string): boolean {
  const known = readText("/proc/filesystems").split("\n");
  if (known.some((line) => line.split("\t").at(-1) === fileSystem)) return true;
  return readText(`/lib/modules/${release()}/modules.dep`).includes(`/${fileSystem}.ko`);
}

function readText(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}
