import { existsSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import type { JobSpec } from "../../../../model/job/job.ts";
import type { Mesh } from "../../../client/client.ts";
import { note, type Cli } from "../../../cli.ts";
import { CliError, EXIT } from "../../../exit-code.ts";
import { isFileTool, isPlain, splitCommands, type ShellCommand } from "../shell-commands.ts";
import { findCandidates, probeFolder, type JobNodes } from "../code/node-folders.ts";

export type PythonEnvironment = NonNullable<JobSpec["pythonEnvironment"]>;

/** The variable that each kind of environment sets, and a file that only that kind has. */
const MARKERS = { VIRTUAL_ENV: "pyvenv.cfg", CONDA_PREFIX: "conda-meta" };
/** These tools run programs in an environment that they choose. */
const MANAGER = /(?:^|\/)(?:uvx?|pixi|poetry|pdm|hatch|pipenv|conda|mamba|micromamba)$/;

/** The caller's conda environment or venv. If one was activated on top of the other, the first in PATH counts. */
export function activeEnvironment({
  cwd,
  environment,
}: Pick<Cli, "cwd" | "environment">): PythonEnvironment | null {
  const { VIRTUAL_ENV: venv, CONDA_PREFIX: conda, PATH: path = "" } = environment;
  for (const folder of path.split(":")) {
    if (venv && resolve(cwd, venv, "bin") === resolve(cwd, folder))
      return { kind: "venv", prefix: resolve(cwd, venv) };
    if (conda && resolve(cwd, conda, "bin") === resolve(cwd, folder))
      return { kind: "conda", prefix: resolve(cwd, conda) };
  }
  return null;
}

/** What happens to a job whose nodes lack the active environment. */
type IfMissing = "refuse" | "warn" | "ignore";

/** Refuses a job that may call a program of the environment, as any script may. */
export function decideIfMissing(cli: Cli, commandLine: string): IfMissing {
  const active = activeEnvironment(cli);
  if (active === null) return "ignore";
  const { kind, prefix } = active;
  const isOwn = ({ program }: ShellCommand): boolean => isProgramOf(cli, prefix, program);
  const isBasic = (command: ShellCommand): boolean =>
    isPlain(command) || command.program === "module" || (isFileTool(command) && !isOwn(command));
  const commands = splitCommands(commandLine).filter((command) => !isBasic(command));
  // Conda activates its base in every shell, so that says little about a job.
  const isBase =
    kind === "conda" &&
    (cli.environment["CONDA_DEFAULT_ENV"] === "base" || existsSync(join(prefix, "condabin")));
  if (isBase) return commands.some(isOwn) ? "warn" : "ignore";
  if (commands.length === 0) return "ignore";
  const activations = commands.map(findActivated);
  const first = activations.findIndex((name) => name !== undefined);
  if (first === -1) return commands.every(usesManager) ? "warn" : "refuse";
  // A shell goes on after an activation has failed.
  const isSame = activations.some((name) => name !== undefined && mayName(cli, name, prefix));
  return isSame || commands.slice(0, first).some(isOwn) ? "refuse" : "warn";
}

/** Variables and `cd` can lead anywhere, so only a full path or a last name that is spelled out tells environments apart. */
function mayName(cli: Cli, name: string, prefix: string): boolean {
  const path = name.replace(/^(?:~|\$\{?HOME\}?)(?=\/)/, cli.environment["HOME"] ?? "~");
  if (/^\/[^$`*]*$/.test(path)) return resolve(path) === prefix;
  return basename(path) === basename(prefix) || !/^\.?\w[\w.-]*$/.test(basename(path));
}

function usesManager({ program, args }: ShellCommand): boolean {
  // With these, uv may take the active environment (docs.astral.sh/uv/reference/cli, `uv run`).
  if (args.includes("--active") || args.includes("--no-project")) return false;
  return MANAGER.test(program) || args.some((word, nth) => MANAGER.test(word) && args[nth + 1] === "run");
}

/** The name or the folder of the environment that the command activates. */
function findActivated({ program, args: [first = "", second] }: ShellCommand): string | undefined {
  const activates = /^(?:source|\.)$/.test(program) || MANAGER.test(program);
  if (!activates || basename(first) !== "activate") return undefined;
  return second ?? dirname(dirname(first));
}

function isProgramOf(cli: Cli, prefix: string, program: string): boolean {
  return program.includes("/")
    ? program.endsWith(".py") || resolve(cli.cwd, program).startsWith(`${prefix}/`)
    : existsSync(join(prefix, "bin", program));
}

/** Warns if the caller's shell takes a program of the command line from an environment that is only on the PATH. */
export function warnOfInactiveEnvironment(cli: Cli, commandLine: string): void {
  if (activeEnvironment(cli) !== null) return;
  const folders = (cli.environment["PATH"] ?? "").split(":").map((folder) => resolve(cli.cwd, folder));
  for (const { program } of splitCommands(commandLine).filter((one) => /^[^/]+$/.test(one.program))) {
    const prefix = dirname(folders.find((folder) => existsSync(join(folder, program))) ?? "/");
    const [variable] = Object.entries(MARKERS).find(([, file]) => existsSync(join(prefix, file))) ?? [];
    if (variable !== undefined)
      return note(
        cli,
        `warning: your ${program} is from ${prefix}, which is not active, so the job may find another. Activate that environment, or set ${variable} to it`,
      );
  }
}

/** The active environment, if the job's nodes have it. */
export async function chooseEnvironment(
  cli: Cli,
  mesh: Mesh,
  nodes: JobNodes,
  ifMissing: IfMissing,
  isBatchScript = false,
): Promise<Pick<JobSpec, "pythonEnvironment">> {
  const active = activeEnvironment(cli);
  if (active === null) return {};
  const { names } = await findCandidates(mesh, nodes);
  const why =
    (await whyUnknown(mesh, nodes)) ??
    (await probeFolder(mesh, names, nodes.runAs, join(active.prefix, "bin"))).missing;
  if (why === null) return { pythonEnvironment: active };
  const finding = `${describe(active)}: ${why}\n${advise(isBatchScript)}`;
  if (ifMissing === "refuse") throw new CliError(`the job cannot use ${finding}`, EXIT.usage);
  if (ifMissing === "warn") note(cli, `warning: the job does not use ${finding}`);
  return {};
}

/** In a pool that makes machines, only one of those shows which folders their image has. */
async function whyUnknown(mesh: Mesh, { pools }: JobNodes): Promise<string | null> {
  const [allPools, nodes] = await Promise.all([mesh.pools(), mesh.nodes()]);
  const ready = new Set(nodes.filter(({ state }) => state === "ready").map(({ name }) => name));
  const unknown = allPools.find(
    ({ name, plan, machines }) =>
      pools.includes(name) && plan !== null && !machines.some((machine) => ready.has(machine.name)),
  );
  return unknown === undefined
    ? null
    : `pool ${unknown.name} has no machine yet, so gpumesh cannot check that the environment exists on its nodes`;
}

/** Says so if a submitted job got the environment. The mesh leaves it out for a job with a container or a setup. */
export async function noteEnvironment(
  cli: Cli,
  mesh: Mesh,
  jobId: number,
  sent: PythonEnvironment | undefined,
): Promise<void> {
  if (sent === undefined) return;
  // The job is queued, so the command must not fail for the sake of a note.
  const job = await mesh.job(jobId).catch(() => null);
  if (job === null) return;
  const spec = JSON.parse(job.specJson) as JobSpec;
  if ([spec, ...(spec.sidecars ?? [])].some((one) => "pythonEnvironment" in one))
    note(cli, `the job uses ${describe(sent)}`);
}

function advise(isBatchScript: boolean): string {
  const upload = process.platform === "linux" ? "To upload the environment, add --upload-env. " : "";
  const onNodes = isBatchScript
    ? "To use an environment that the nodes have, activate it in the script"
    : "To install its packages on the nodes, add --setup 'pip install -r requirements.txt', or set setup in the job file";
  return `${upload}${onNodes}. To run without it, add --no-upload-env`;
}

function describe({ kind, prefix }: PythonEnvironment): string {
  return `your ${kind === "conda" ? "conda environment" : "venv"} ${prefix}`;
}
