import { spawnSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import type { Need } from "./runner/suite.ts";
import { PREPARED_DATA } from "./scripts/data-sources.ts";

export const REGISTRY = "/var/cache/gpumesh-tests/registry/usr/bin/docker-registry";

export const repositoryRoot = join(import.meta.dirname, "..");

/** The real inputs that some suites read; not part of the repository. */
export const sharedData = join(repositoryRoot, "../shared/data");

/** Where test/set-up.sh puts the servers that come from npm. */
export const storageServers = join(repositoryRoot, "node_modules/.servers/node_modules");

/** The conda environment that test/set-up.sh makes from test/journeys/environment.yml. */
export const FRAMEWORKS_PREFIX = "/var/cache/gpumesh-tests/frameworks";

/** The conda environment that test/set-up.sh makes from test/hosts/environment.yml. */
export const OPEN_MPI_5_PREFIX = "/var/cache/gpumesh-tests/open-mpi-5";

/** The conda environment that test/set-up.sh makes from test/tools/environment.yml. */
export const TOOLS_PREFIX = "/var/cache/gpumesh-tests/tools";

/** The conda environment that test/set-up.sh makes from test/slurm/tools/environment.yml. */
export const SLURM_TOOLS_PREFIX = "/var/cache/gpumesh-tests/slurm-tools";

/** The conda environment that test/set-up.sh makes from test/buckets/environment.yml. */
export const BUCKETS_PREFIX = "/var/cache/gpumesh-tests/buckets";

/** Where test/set-up.sh puts rclone 1.53 of Debian 11, the version that Ubuntu 22.04 has too. */
export const OLD_RCLONE = "/var/cache/gpumesh-tests/old-rclone/usr/bin/rclone";

/** Where test/set-up.sh unpacks the Docker, containerd and rclone of Debian unstable. */
export const DEBIAN_UNSTABLE = "/var/cache/gpumesh-tests/unstable";

/** Where test/set-up.sh puts the nvidia-smi, NVML and NCCL of Debian 13. */
export const NVIDIA_STACK = "/var/cache/gpumesh-tests/nvidia";

/** The conda environment that test/set-up.sh makes from test/nvidia/environment.yml. */
export const CUDA_TORCH_PREFIX = "/var/cache/gpumesh-tests/cuda-torch";

/** As `NVIDIA_STACK`, from Debian unstable, whose NCCL is new enough for that PyTorch. */
export const CUDA_TORCH_STACK = "/var/cache/gpumesh-tests/nvidia-torch";

const compatibilityLists = join(repositoryRoot, "test/compatibility/environments");

/** The conda environments that test/set-up.sh makes from those lists, by name. */
export const COMPATIBILITY_PREFIXES = new Map(
  readdirSync(compatibilityLists)
    .map((file) => basename(file, ".yml"))
    .map((name) => [name, `/var/cache/gpumesh-tests/${name}`]),
);

/** The commit of each released version. Programs written against it, and data stored with it, have to go on working. */
export const RELEASED_COMMITS = {
  "0.1.0": "bacafc76290bd7fbea2a7c8936ac3cd6edb4273e",
  "0.2.0": "3c444b59223a7cdb3ba0aba0ef6937d099d001a5",
  // The release of format 3 calls itself 0.2.0 too.
  "0.2.0-format-3": "1d44af630906ab52167dda02568d4f38e880f748",
  "0.3.0": "2572ad10341c76f834241d57f8bc60a572e20e42",
  "0.4.0": "b647df82875a0cb83543c7b278d6eb438eba0e88",
  "0.5.0": "d699d639096d03f6af2e60268e8b88db1b460e7d",
  "0.6.0": "5c61e856c03aa53a8b75cc81f50977aa59b132a6",
  "0.7.0": "51e38e5d932f1762d4ee61ef0880060984aa8f01",
  "0.8.0": "71918d886bdcc82d5eabddf4e7fd292ef69185a6",
  "0.9.0": "cda283ecd282743862650859548ac43a142d1e46",
};

/** The distribution's Python, which has its mpi4py and numpy; another python3 may stand before it on PATH. */
export const SYSTEM_PYTHON = "/usr/bin/python3";

/** Why this machine does not meet `need`, as a phrase that says what to do; undefined when it does. */
export function whyNot(need: Need): string | undefined {
  if (!answers.has(need)) answers.set(need, probes[need]());
  return answers.get(need);
}

export function isNeed(name: string): name is Need {
  return Object.hasOwn(probes, name);
}

const answers = new Map<Need, string | undefined>();

const probes: Readonly<Record<Need, () => string | undefined>> = {
  root: () => (process.getuid?.() === 0 ? undefined : "not root (run it with sudo)"),
  "network namespaces": () => {
    if (!works("ip", ["-V"])) return "no ip command (install iproute2)";
    if (!works("iptables", ["-V"])) return "no iptables command (install iptables)";
    return works("unshare", ["--net", "true"]) ? undefined : "network namespaces are not permitted here";
  },
  "loop devices": () => {
    if (!works("sh", ["-c", 'test -b "$(losetup --find)"']))
      return "no loop devices for the disks of test hosts (modprobe loop, or use a VM instead of a container)";
    if (!works("mkfs.ext4", ["-V"])) return "no mkfs.ext4 command (install e2fsprogs)";
    return works("unshare", ["--time", "true"]) ? undefined : "no time namespaces (use Linux 5.6 or newer)";
  },
  xfs: () => {
    if (!works("mkfs.xfs", ["-V"])) return "no mkfs.xfs command (install xfsprogs)";
    const isInKernel = works("grep", ["-w", "xfs", "/proc/filesystems"]) || works("modinfo", ["xfs"]);
    return isInKernel ? undefined : "this kernel has no XFS";
  },
  python: () => (works(SYSTEM_PYTHON, ["-V"]) ? undefined : `no ${SYSTEM_PYTHON} (install python3)`),
  mpi: () => {
    if (!works("mpirun.openmpi", ["--version"])) return "no Open MPI (install openmpi-bin)";
    if (!works("mpicc.mpich", ["-v"])) return "no MPICH to compile with (install mpich libmpich-dev gcc)";
    const hasModules = works(SYSTEM_PYTHON, ["-c", "import mpi4py, numpy"]);
    return hasModules
      ? undefined
      : `${SYSTEM_PYTHON} lacks mpi4py or numpy (install python3-mpi4py python3-numpy)`;
  },
  "open mpi 5": () =>
    isInstalled("test/hosts", OPEN_MPI_5_PREFIX)
      ? undefined
      : "Open MPI 5 is missing or outdated (test/set-up.sh all installs it with micromamba)",
  torch: () =>
    works(SYSTEM_PYTHON, ["-c", "import torch"])
      ? undefined
      : `${SYSTEM_PYTHON} lacks torch (install python3-torch)`,
  nvidia: () => {
    if (works("grep", ["-E", "^(195|509|510) ", "/proc/devices"]))
      return "a real driver has the device numbers of the stand-in for NVIDIA's (use a machine without GPUs)";
    return isInstalled("test/nvidia", NVIDIA_STACK, "install.sh")
      ? undefined
      : "nvidia-smi and NCCL are missing or outdated (test/set-up.sh all gets them on Debian for x86-64)";
  },
  "cuda torch": () =>
    isInstalled("test/nvidia", CUDA_TORCH_PREFIX) &&
    isInstalled("test/nvidia", CUDA_TORCH_STACK, "install.sh")
      ? undefined
      : "PyTorch for CUDA or its NCCL is missing or outdated (test/set-up.sh long installs them, with micromamba)",
  frameworks: () => {
    if (!works("micromamba", ["--version"]))
      return "no micromamba to install the training frameworks with (install micromamba)";
    return isInstalled("test/journeys", FRAMEWORKS_PREFIX)
      ? undefined
      : "the training frameworks are missing or outdated (test/set-up.sh all installs them)";
  },
  compatibility: () =>
    [...COMPATIBILITY_PREFIXES].every(([name, prefix]) =>
      works("cmp", [join(compatibilityLists, `${name}.yml`), join(prefix, "environment.yml")]),
    )
      ? undefined
      : "the frameworks of test/compatibility are missing or outdated (test/set-up.sh long installs them with micromamba)",
  tools: () =>
    isInstalled("test/tools", TOOLS_PREFIX)
      ? undefined
      : "the programs of test/tools are missing or outdated (test/set-up.sh long installs them with micromamba)",
  linters: () =>
    isInstalled("test/scripts", "node_modules/.linters")
      ? undefined
      : "the linters are missing or outdated (test/set-up.sh all installs them with micromamba)",
  site: () =>
    works("npm", ["ls", "--prefix", join(repositoryRoot, "site")])
      ? undefined
      : "the site's packages are missing or outdated (npm ci --prefix site)",
  strace: () => (works("strace", ["-V"]) ? undefined : "no strace command (install strace)"),
  prometheus: () =>
    works("prometheus", ["--version"]) && works("promtool", ["--version"])
      ? undefined
      : "no prometheus and promtool (install prometheus)",
  slurm: () =>
    ["slurmctld", "slurmd", "munged"].every((daemon) => works(daemon, ["-V"])) &&
    existsSync("/usr/bin/sbatch")
      ? undefined
      : "no Slurm (install slurmctld slurmd slurm-client munge)",
  "slurm tools": () =>
    isInstalled("test/slurm/tools", SLURM_TOOLS_PREFIX) && existsSync("/usr/bin/snakemake")
      ? undefined
      : "the programs of test/slurm/tools are missing or outdated (test/set-up.sh long installs them)",
  tmux: () => (works("tmux", ["-V"]) ? undefined : "no tmux command (install tmux)"),
  chromium: () => (works("chromium", ["--version"]) ? undefined : "no chromium command (install chromium)"),
  "storage servers": () => {
    if (!existsSync(join(storageServers, "azurite")))
      return "no azurite and s3rver (test/set-up.sh all gets them)";
    if (!works("smbd", ["--version"])) return "no smbd command (install samba)";
    return works("rclone", ["version"]) && works("fusermount3", ["-V"])
      ? undefined
      : "nothing to mount volumes with (install rclone fuse3)";
  },
  minio: () =>
    isInstalled("test/buckets", BUCKETS_PREFIX)
      ? undefined
      : "MinIO is missing or outdated (test/set-up.sh all installs it with micromamba)",
  "old rclone": () =>
    existsSync(OLD_RCLONE) ? undefined : "no rclone 1.53 (test/set-up.sh long gets it on Debian)",
  "debian unstable": () =>
    existsSync(DEBIAN_UNSTABLE)
      ? undefined
      : "no Docker and rclone of Debian unstable (test/set-up.sh long gets them on Debian)",
  registry: () =>
    existsSync(REGISTRY) ? undefined : "no docker-registry (test/set-up.sh long gets it on Debian)",
  gcc: () => (works("gcc", ["--version"]) ? undefined : "no gcc command (install gcc)"),
  docker: () => {
    if (!works("dockerd", ["--version"])) return "no dockerd (install docker.io)";
    if (!works("debootstrap", ["--version"])) return "nothing to make an image with (install debootstrap)";
    return whyNoBusybox();
  },
  debootstrap: () =>
    works("debootstrap", ["--version"])
      ? undefined
      : "nothing to make a clean system with (install debootstrap)",
  qemu: () => {
    if (process.arch !== "x64") return "the emulated machine is for x86-64";
    if (!works("qemu-system-x86_64", ["--version"])) return "no qemu-system-x86_64 (install qemu-system-x86)";
    return whyNoBusybox();
  },
  "shared data": () =>
    existsSync(sharedData) ? undefined : "no public test data in ../shared/data (npm run fetch-data)",
  "prepared data": () =>
    PREPARED_DATA.every((part) => existsSync(join(sharedData, part)))
      ? undefined
      : "no prepared test data, which cannot be fetched (see CONTRIBUTING.md)",
  release: () =>
    Object.values(RELEASED_COMMITS).every((commit) =>
      works("git", ["-C", repositoryRoot, "cat-file", "-e", `${commit}^{commit}`]),
    )
      ? undefined
      : "a released commit is not in this clone (git fetch --unshallow)",
};

/** Whether test/set-up.sh has filled `prefix` from the current `recipe` in the folder `source`. */
function isInstalled(source: string, prefix: string, recipe = "environment.yml"): boolean {
  const copies = [source, prefix].map((folder) => resolve(repositoryRoot, folder, recipe));
  return works("cmp", copies);
}

function whyNoBusybox(): string | undefined {
  const isThere = works("/usr/bin/busybox", ["true"]) && !works("ldd", ["/usr/bin/busybox"]);
  return isThere ? undefined : "no busybox that needs no libraries (install busybox-static)";
}

function works(command: string, args: readonly string[]): boolean {
  const PATH = `${process.env["PATH"] ?? ""}:/usr/sbin:/sbin`;
  return spawnSync(command, args, { stdio: "ignore", env: { ...process.env, PATH } }).status === 0;
}
