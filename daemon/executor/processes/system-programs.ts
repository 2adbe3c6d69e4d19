import { existsSync } from "node:fs";

const SYSTEM_FOLDERS = ["/usr/bin", "/bin", "/usr/sbin", "/sbin"] as const;

/** Drivers and packages put `nvidia-smi` and `mpirun` here, and leave the search path to a login shell or an image. */
const VENDOR_FOLDERS = [
  // WSL 2 (gpustack/gpustack#1297), and NVIDIA's container images.
  "/usr/lib/wsl/lib",
  "/usr/local/nvidia/bin",
  // Fedora and RHEL (open-mpi/ompi#12813), and SUSE.
  "/usr/lib64/openmpi/bin",
  "/usr/lib64/mpich/bin",
  "/usr/lib64/mpi/gcc/openmpi4/bin",
];

/** The search path for programs that the daemon runs for itself, whatever its own path is. */
export const systemPath = SYSTEM_FOLDERS.join(":");

/** The search path for commands that users run on the machine through the daemon. */
export const adminPath = withVendorFolders(`/usr/local/sbin:/usr/local/bin:${systemPath}`);

/** The search path of jobs without a container. It changes when a package brings a new folder. */
export function readJobPath(): string {
  return withVendorFolders("/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
}

/** Adds those that this machine has to the end of a search path. */
export function withVendorFolders(path: string, folders: readonly string[] = VENDOR_FOLDERS): string {
  const present = folders.filter((folder) => existsSync(folder));
  return [...new Set([...path.split(":"), ...present])].join(":");
}

/** The absolute path of one of the system's programs, or null. */
export function findProgram(program: string, searchPath = systemPath): string | null {
  return (
    searchPath
      .split(":")
      .map((folder) => `${folder}/${program}`)
      .find((path) => existsSync(path)) ?? null
  );
}

/** @throws if it is missing. `from` names the packages that have it. */
export function needProgram(program: string, from: string): string {
  const path = findProgram(program);
  if (path !== null) return path;
  throw new Error(`${program} is not in ${SYSTEM_FOLDERS.join(", ")}: install ${from}`);
}
