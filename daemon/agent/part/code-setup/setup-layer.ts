// An attempt finds its user's setups at a mount point of its own. While its setup runs, that shows the cache itself. Then an
// overlay covers it, which takes all that the job writes. The path is the same for each attempt, because programs name it.
// A setup that must not change the cache asks for the overlay earlier (setup-requests.ts).
import { join, relative } from "node:path";
import { listNames } from "../../../../runtime/list-names.ts";
import { runScript } from "../hooks/run-script.ts";

/** In the data folder. It has a folder for each attempt, which only root can change. */
export const LAYERS_FOLDER_NAME = "setup-layers";

/** A peer group of its own passes the overlay on to the attempt's container, and not to the cache (mount_namespaces(7)). */
const OPEN = `umask 066 && mkdir -p "$1/merged" && cd "$1" || exit
mountpoint -q merged || mount --bind --make-private --make-shared "$2" merged`;

/**
 * The paths are relative, because the data folder's may have a comma or colon. With `redirect_dir` (Linux 4.10) a folder of the
 * cache can be renamed. With `volatile` (5.10) the unmount does not sync the whole disk, and a used `work` would refuse the
 * next mount (filesystems/overlayfs.rst). A kernel may refuse either.
 */
const COVER = `cd "$1" || exit
! findmnt --source gpumesh-setup --mountpoint "$(pwd -P)/merged" || exit 0
mkdir -p -m 700 upper && chown --reference="$2" upper || exit
cover() {
  rm -rf work && mkdir -m 700 work && mount -t overlay -o "lowerdir=$1,upperdir=upper,workdir=work$2" gpumesh-setup merged
}
for options in ,redirect_dir=on,volatile ,redirect_dir=on ,volatile; do ! cover "$2" $options 2>/dev/null || exit 0; done
cover "$2"`;

/** rmdir fails on a mount point, so rm never reaches the cache. */
const REMOVE = `while mountpoint -q "$1/merged"; do umount --lazy "$1/merged" || exit; done
[ ! -e "$1/merged" ] || rmdir "$1/merged" || exit
rm -rf "$1"`;

export function mountPointOf(layer: string): string {
  return join(layer, "merged");
}

/** The folder that takes the job's writes. */
export function upperFolderOf(layer: string): string {
  return join(layer, "upper");
}

/** Shows the cache at the mount point. Like the next two, it is safe to repeat, and returns why it failed, or null. */
export function openLayer(layer: string, cache: string): Promise<string | null> {
  return runScript(OPEN, [layer, cache], undefined);
}

export function mountOverlay(layer: string, cache: string): Promise<string | null> {
  return runScript(COVER, [layer, relative(layer, cache)], undefined);
}

export function removeLayer(layer: string): Promise<string | null> {
  return runScript(REMOVE, [layer], undefined);
}

/** Removes the layers that attempts have left behind. */
export async function removeLayers(dataDir: string, isOver: (attempt: string) => boolean): Promise<void> {
  const layers = join(dataDir, LAYERS_FOLDER_NAME);
  const attempts = (await listNames(layers)).filter(isOver);
  const outcomes = await Promise.all(attempts.map((attempt) => removeLayer(join(layers, attempt))));
  const fault = outcomes.find((outcome) => outcome !== null);
  if (fault !== undefined) throw new Error(`cannot clean up ${layers}: ${fault}`);
}
