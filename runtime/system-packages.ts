import { existsSync } from "node:fs";
import { readIfThere } from "./read-if-there.ts";

/** Each package by its name on Debian and Ubuntu, with its name on the systems that use dnf. */
const RPM_NAMES = {
  chrony: "chrony",
  "cifs-utils": "cifs-utils",
  "docker.io": "docker",
  fuse3: "fuse3",
  mount: "util-linux",
  "msmtp-mta": "postfix",
  "nfs-common": "nfs-utils",
  "openmpi-bin": "openmpi",
  "openssh-sftp-server": "openssh-server",
  rclone: "rclone",
  sshfs: "fuse-sshfs",
} as const;

export type SystemPackage = keyof typeof RPM_NAMES;

const SUSE_NAMES = { ...RPM_NAMES, "nfs-common": "nfs-client", "openmpi-bin": "openmpi4", sshfs: "sshfs" };

/** The source of a package that the repositories of a stock image lack. */
type Source =
  | { readonly kind: "releasePackage"; readonly name: string }
  | { readonly kind: "disabledRepository"; readonly id: string }
  | { readonly kind: "manualRepository"; readonly step: string }
  | { readonly kind: "vendor"; readonly step: string };

const MANAGERS = ["apt-get", "dnf", "zypper"] as const;

export interface System {
  readonly manager: (typeof MANAGERS)[number] | null;
  readonly sources?: Readonly<Partial<Record<SystemPackage, Source>>>;
}

const EPEL: Source = { kind: "releasePackage", name: "epel-release" };
const SPAL: Source = { kind: "releasePackage", name: "spal-release" };
const POWERTOOLS: Source = { kind: "disabledRepository", id: "powertools" };
const EPEL_BY_HAND: Source = {
  kind: "manualRepository",
  step: "add EPEL (docs.fedoraproject.org/en-US/epel)",
};
const CODEREADY: Source = { kind: "manualRepository", step: "enable the repository CodeReady Builder" };
const DOCKER: Source = { kind: "vendor", step: "install Docker (docs.docker.com/engine/install)" };
const RCLONE: Source = { kind: "vendor", step: "install rclone from rclone.org" };

/**
 * By the `ID` of os-release, with the major version where that matters. Rocky and AlmaLinux are like `centos`.
 * The repositories of sshfs are those in lima's boot/30-install-packages.sh, and in amazonlinux/amazon-linux-2023#531.
 * EPEL has rclone (rclone/rclone#7054). The first row that fits counts.
 */
const SYSTEMS: Readonly<Record<string, System>> = {
  debian: { manager: "apt-get" },
  ubuntu: { manager: "apt-get" },
  amzn: { manager: "dnf", sources: { sshfs: SPAL, rclone: RCLONE } },
  "centos 8": { manager: "dnf", sources: { sshfs: POWERTOOLS, rclone: EPEL, "docker.io": DOCKER } },
  centos: { manager: "dnf", sources: { sshfs: EPEL, rclone: EPEL, "docker.io": DOCKER } },
  "rhel 8": { manager: "dnf", sources: { sshfs: CODEREADY, rclone: EPEL_BY_HAND, "docker.io": DOCKER } },
  rhel: { manager: "dnf", sources: { sshfs: EPEL_BY_HAND, rclone: EPEL_BY_HAND, "docker.io": DOCKER } },
  fedora: { manager: "dnf", sources: { "docker.io": DOCKER } },
  sles: { manager: "zypper", sources: { rclone: RCLONE } },
  suse: { manager: "zypper" },
};

/** How a system gets some packages. */
export interface InstallPlan {
  readonly names: readonly string[];
  /** Packages that add a repository, and must be installed first. */
  readonly releasePackages: readonly string[];
  /** Options of the package manager that enable a repository for one call. */
  readonly repositoryOptions: readonly string[];
}

/** Tells an operator how to get these packages, such as `apt-get install rclone fuse3`. */
export function installAdvice(packages: readonly SystemPackage[], system = readSystem()): string {
  const install = system.manager === null ? "install" : `${system.manager} install`;
  const packaged = packages.filter((name) => system.sources?.[name]?.kind !== "vendor");
  const { names, releasePackages, repositoryOptions } = planInstall(packaged, system);
  const calls = [releasePackages, [...repositoryOptions, ...names]].filter((words) => words.length > 0);
  const commands = calls.map((words) => `${install} ${words.join(" ")}`);
  const steps = findSources(packages, system).flatMap((source) => ("step" in source ? source.step : []));
  if (commands.length > 0) steps.push(commands.join(" && "));
  return steps.join(", then ");
}

export function planInstall(packages: readonly SystemPackage[], system: System): InstallPlan {
  const sources = findSources(packages, system);
  return {
    names: packages.map((name) => namePackage(name, system)),
    releasePackages: sources.flatMap((source) => (source.kind === "releasePackage" ? source.name : [])),
    repositoryOptions: sources.flatMap((source) =>
      source.kind === "disabledRepository" ? `--enablerepo=${source.id}` : [],
    ),
  };
}

/** This machine's row of the table, or else only its package manager. */
export function readSystem(): System {
  const osRelease = readIfThere("/etc/os-release") ?? readIfThere("/usr/lib/os-release");
  const known = osRelease === undefined ? undefined : findSystem(osRelease);
  if (known?.manager) return known;
  return { manager: MANAGERS.find((program) => existsSync(`/usr/bin/${program}`)) ?? null };
}

/** The row for the text of an os-release file. `ID` counts before `ID_LIKE`, by which RHEL 10 is like CentOS. */
export function findSystem(osRelease: string): System {
  const field = (name: string): string =>
    new RegExp(`^${name}=["']?([^"'\n]*)`, "m").exec(osRelease)?.[1] ?? "";
  const [major] = field("VERSION_ID").split(".");
  const findRow = (ids: readonly string[]): System | undefined => {
    const keys = new Set(ids.flatMap((id) => [id, `${id} ${major}`]));
    return Object.entries(SYSTEMS).find(([key]) => keys.has(key))?.[1];
  };
  return findRow([field("ID")]) ?? findRow(field("ID_LIKE").split(" ")) ?? { manager: null };
}

function namePackage(name: SystemPackage, { manager }: System): string {
  if (manager === "zypper") return SUSE_NAMES[name];
  return manager === "dnf" ? RPM_NAMES[name] : name;
}

function findSources(packages: readonly SystemPackage[], { sources }: System): readonly Source[] {
  return [...new Set(packages.flatMap((name) => sources?.[name] ?? []))];
}
