/** Some machines open their GPUs or RDMA cards only to a group, in which the user of a job need not be. */
import { lstat, readdir } from "node:fs/promises";
import { join } from "node:path";
import { errorMessage } from "../../runtime/errors.ts";
import { ifExists } from "../../runtime/if-exists.ts";
import type { NodeFault } from "../../model/node/node.ts";
import { findGroupNames, findGroups, type Group } from "./accounts.ts";
import type { User } from "./run-as.ts";

/** They exist for devices. Any other group may own files, or make its members root. */
const DEVICE_GROUPS: ReadonlySet<string> = new Set(["video", "render", "rdma"]);
const GPU_FILE = /^(?:nvidia[^/]*|nvidia-caps-imex-channels\/.*|gdrdrv)$/;
/** Not umad and issm, which manage the fabric. */
const RDMA_FILE = /^infiniband\/(?:uverbs\d+|rdma_cm)$/;
const CUDA_FILE = /^nvidia(?:ctl|-uvm|\d+)$/;
/** Users fill these folders of /dev. */
const USERS_FOLDERS: ReadonlySet<string> = new Set(["shm", "mqueue", "hugepages", "pts"]);
const FOR_GROUP = 0o060;
const FOR_OTHERS = 0o006;

export interface DeviceGrant {
  /** The user's own groups, and those that the job needs. */
  readonly groups: readonly Group[];
  /** The other device files that the added groups open, such as cameras and the screen. */
  readonly unneeded: readonly string[];
}

/** A device file that not everybody may read and write. */
interface RestrictedDevice {
  readonly path: string;
  readonly gid: number;
  readonly mode: number;
}

/** The groups with which a job can open its devices; null if there is none to add to the user's own. */
export async function grantDevices(user: User, hasGpus: boolean, dev = "/dev"): Promise<DeviceGrant | null> {
  const isNeeded = (name: string): boolean => RDMA_FILE.test(name) || (hasGpus && GPU_FILE.test(name));
  const needed = await listRestricted(dev, isNeeded);
  const wanted = await findDeviceGroups(needed);
  if (wanted.length === 0) return null;
  const own = await findGroups(user);
  const added = wanted.filter(({ gid }) => !includes(own, gid));
  if (added.length === 0) return null;
  const others = await listRestricted(dev, (name) => !isNeeded(name));
  const unneeded = others.filter(({ gid }) => includes(added, gid));
  return { groups: [...own, ...added], unneeded: unneeded.map(({ path }) => path) };
}

/** Warns of device files that CUDA or RDMA needs, and that `grantDevices` cannot open to a job. Never rejects. */
export async function checkDeviceAccess(dev = "/dev"): Promise<readonly Omit<NodeFault, "since">[]> {
  // Only root runs jobs as other users.
  if (process.getuid?.() !== 0) return [];
  const reason = await whyClosed(dev).catch(
    (error: unknown) => `cannot check who may open its devices: ${errorMessage(error)}`,
  );
  return reason === null ? [] : [{ kind: "device-access", stopsJobs: false, reason }];
}

async function whyClosed(dev: string): Promise<string | null> {
  const needed = await listRestricted(dev, (name) => CUDA_FILE.test(name) || RDMA_FILE.test(name));
  const groups = await findDeviceGroups(needed);
  const [first, ...more] = needed.filter((device) => !isOpenToGroup(device) || !includes(groups, device.gid));
  if (first === undefined) return null;
  const files = more.length === 0 ? first.path : `${first.path} and ${more.length} more`;
  const options = "for GPUs, with the driver's options NVreg_DeviceFileMode and NVreg_DeviceFileGID";
  return `contributors' jobs cannot open ${files}: set mode 666, or 660 and the group video, render or rdma (${options})`;
}

async function findDeviceGroups(devices: readonly RestrictedDevice[]): Promise<readonly Group[]> {
  const gids = new Set(devices.filter(isOpenToGroup).map(({ gid }) => gid));
  if (gids.size === 0) return [];
  const names = await findGroupNames([...gids]);
  return [...names].map(([gid, name]) => ({ gid, name })).filter(({ name }) => DEVICE_GROUPS.has(name));
}

function isOpenToGroup({ gid, mode }: RestrictedDevice): boolean {
  return gid !== 0 && (mode & FOR_GROUP) === FOR_GROUP;
}

function includes(groups: readonly Group[], gid: number): boolean {
  return groups.some((group) => group.gid === gid);
}

/** @param isWanted gets a path relative to `dev` */
async function listRestricted(
  dev: string,
  isWanted: (name: string) => boolean,
  folder = "",
): Promise<readonly RestrictedDevice[]> {
  const entries = (await ifExists(readdir(join(dev, folder), { withFileTypes: true }))) ?? [];
  const lists = entries.map(async (entry) => {
    const name = join(folder, entry.name);
    if (entry.isDirectory()) return USERS_FOLDERS.has(name) ? [] : listRestricted(dev, isWanted, name);
    if (!isWanted(name)) return [];
    const path = join(dev, name);
    const found = await ifExists(lstat(path));
    if (!found?.isCharacterDevice() || (found.mode & FOR_OTHERS) === FOR_OTHERS) return [];
    return [{ path, gid: found.gid, mode: found.mode }];
  });
  return (await Promise.all(lists)).flat();
}
