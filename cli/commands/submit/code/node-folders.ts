import { existsSync } from "node:fs";
import { chmod, mkdtemp, rmdir, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { note, type Cli } from "../../../cli.ts";
import type { Mesh } from "../../../client/client.ts";

/** The limit of one FindFolder call. */
const NODES_ASKED_MAX = 64;
const NODES_NAMED_MAX = 3;

/** The pools in which a job may run, and its user there; empty if each node decides. */
export interface JobNodes {
  readonly pools: readonly string[];
  readonly runAs: string;
}

/** The nodes on which a job may run. */
interface Candidates {
  /** Those that can be asked. */
  readonly names: readonly string[];
  /** Describes others, which cannot be asked; null if there are none. */
  readonly unknown: string | null;
}

export async function findCandidates(mesh: Mesh, { pools }: JobNodes): Promise<Candidates> {
  const [allPools, allNodes] = await Promise.all([mesh.pools(), mesh.nodes()]);
  const nodes = allNodes.filter(({ pool }) => pools.includes(pool));
  const [unknown = null] = [
    ...allPools
      .filter(({ name, plan }) => pools.includes(name) && plan !== null)
      .map(({ name }) => `new machines of pool ${name}`),
    ...pools
      .filter((name) => !nodes.some(({ pool }) => pool === name))
      .map((name) => `future nodes of pool ${name}`),
    ...nodes.filter(({ state }) => state === "lost").map(({ name }) => `the lost node ${name}`),
  ];
  return { names: nodes.filter(({ state }) => state !== "lost").map(({ name }) => name), unknown };
}

interface Probe {
  /** Names some nodes that lack the folder; null if none has said so. */
  readonly missing: string | null;
  /** These did not answer, which proves nothing. */
  readonly silent: readonly string[];
}

export async function probeFolder(
  mesh: Mesh,
  names: readonly string[],
  runAs: string,
  folder: string,
): Promise<Probe> {
  const silent: string[] = [];
  for (let first = 0; first < names.length; first += NODES_ASKED_MAX) {
    const { lacking, ...reply } = await mesh.findFolder(folder, names.slice(first, first + NODES_ASKED_MAX), {
      runAs,
    });
    silent.push(...reply.silent);
    if (lacking.length > 0)
      return {
        missing: `${lacking.slice(0, NODES_NAMED_MAX).join(", ")} ${lacking.length === 1 ? "does" : "do"} not have ${folder}`,
        silent,
      };
  }
  return { missing: null, silent };
}

/** `countSharing` for every node of the job. Lost nodes and future machines cannot be asked. */
export async function isShared(mesh: Mesh, nodes: JobNodes, path: string): Promise<boolean> {
  const { names, unknown } = await findCandidates(mesh, nodes);
  return (
    unknown === null &&
    names.length > 0 &&
    (await countSharing(mesh, names, nodes.runAs, path)) === names.length
  );
}

/**
 * How many of these nodes see this machine's `path`, and let the job write there; null if one does not. A folder of the same
 * name proves nothing, so the nodes must find a new one with a random name.
 */
export async function countSharing(
  mesh: Mesh,
  names: readonly string[],
  runAs: string,
  path: string,
): Promise<number | null> {
  const parent = findExisting(path);
  const probe = await mkdtemp(join(parent, ".gpumesh-probe-")).catch(() => null);
  if (probe === null) return null;
  try {
    // Nodes tell only whether the job's user may enter. So only those may enter who may write to the parent.
    const { mode } = await stat(parent);
    // Some file systems have no modes.
    await chmod(probe, 0o700 | ((mode & 0o022) >> 1)).catch(() => undefined);
    const { missing, silent } = await probeFolder(mesh, names, runAs, probe);
    return missing === null ? names.length - silent.length : null;
  } finally {
    await rmdir(probe);
  }
}

/** The path, or the nearest folder above it that this machine has. */
function findExisting(path: string): string {
  return existsSync(path) || dirname(path) === path ? path : findExisting(dirname(path));
}

/** Warns that the caller may be unable to change or delete what a job writes into a folder of the nodes. */
export async function noteOtherAccount(cli: Cli, mesh: Mesh, nodes: JobNodes, folder: string): Promise<void> {
  const uid = process.getuid?.() ?? 0;
  if (uid === 0 || nodes.runAs !== "") return;
  const { names } = await findCandidates(mesh, nodes);
  const { account } = await mesh.findFolder(findExisting(folder), names.slice(0, NODES_NAMED_MAX));
  if (!account || account.uid === uid) return;
  const login = cli.environment["USER"] ?? "LOGIN";
  note(
    cli,
    `the job writes into ${folder} as ${account.name}, so you will not own its files; to run it as you, give gpumesh run --set runAs=${login}, or have an owner map your account: gpumesh user set NAME --account ${login}`,
  );
}
