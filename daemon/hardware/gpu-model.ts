import { gpusIn, listIn, topologyIn } from "./nvidia-smi-output.ts";
import { gpuLinksOf, type GpuLinks, type GpuLocation } from "./nvidia-smi-parser/gpu-links.ts";
import { joinMigUuids, type ListedGpu, migDeviceOf } from "./nvidia-smi-parser/list.ts";
import type { GpuHealth, MigDevice, ParsedGpu } from "./nvidia-smi-parser/report.ts";
import { type CommandEnd, type CommandOptions, runCommand } from "../../runtime/run-command.ts";

/** How each nvidia-smi command ended; null if it was not run. */
export interface Answers {
  /** `nvidia-smi -q -x` */
  readonly query: CommandEnd | null;
  /** `nvidia-smi -L` */
  readonly list: CommandEnd | null;
  /** `nvidia-smi topo -m` */
  readonly topology: CommandEnd | null;
}

/** Everything that nvidia-smi says about a machine's GPUs. Unknown values are null. */
export interface GpuModel {
  readonly driver: string | null;
  readonly cudaVersion: string | null;
  readonly gpus: readonly ModelledGpu[];
  /** How the GPUs are connected with each other and with the network adapters, in the order of `gpus`. */
  readonly links: Omit<GpuLinks, "places"> | { readonly gpu: null; readonly nic: null };
  /** What is wrong or could not be read, each with its next step. */
  readonly problems: readonly string[];
}

/** The facts that any of the answers can give, and further ones that depend on which answers there were. */
export interface ModelledGpu extends Partial<GpuDetail>, Partial<GpuLocation> {
  /** Rank in PCI bus order, from 0. */
  readonly index: number;
  readonly uuid: string | null;
  readonly name: string | null;
  readonly memoryMiB: number | null;
  readonly pciBusId: string | null;
  readonly mig: readonly Pick<MigDevice, "uuid" | "profile" | "gpuInstanceId" | "memoryMiB">[] | null;
  readonly health: { readonly verdict: GpuHealth["verdict"] | null; readonly reasons: readonly string[] };
}

type GpuDetail = Omit<ParsedGpu, "index" | "uuid" | "name" | "memoryMiB" | "pciBusId" | "mig" | "health">;

/** Runs all three nvidia-smi commands on this machine, each for at most `timeoutMs`. Never rejects. */
export async function askNvidiaSmi(options: CommandOptions): Promise<Answers> {
  const query = await runCommand("nvidia-smi", ["-q", "-x"], options);
  // If the first command gives no answer, the others will not either.
  if (query.kind !== "exited") return { query, list: null, topology: null };
  const [list, topology] = await Promise.all([
    runCommand("nvidia-smi", ["-L"], options),
    runCommand("nvidia-smi", ["topo", "-m"], options),
  ]);
  return { query, list, topology };
}

/** Combines the answers into one model. Any of them may be missing or contain any text. Never throws. */
export function gpuModelOf(answers: Answers): GpuModel {
  const query = answers.query === null ? null : gpusIn(answers.query);
  const list = answers.list === null ? null : listIn(answers.list);
  const topology = answers.topology === null ? null : topologyIn(answers.topology);

  const listed = list?.kind === "list" ? list.list : null;
  const described = query?.kind === "gpus" ? query.report : null;
  const report = described === null || listed === null ? described : joinMigUuids(described, listed);
  const links = topology?.kind === "topology" ? gpuLinksOf(topology.matrix) : null;
  const gpus =
    report?.gpus.map(describedGpu) ??
    listed?.gpus.map(listedGpu) ??
    links?.places.map((_, index) => gpuAt(index)) ??
    [];
  const problems = [
    ...(report?.problems ?? []),
    ...(listed?.problems ?? []),
    ...(topology?.kind === "topology" ? topology.matrix.problems : []),
    ...[query, list, topology].flatMap((reading) =>
      reading !== null && "nextStep" in reading ? [`${reading.reason}; ${reading.nextStep}`] : [],
    ),
    ...(links === null || links.places.length === gpus.length
      ? []
      : [
          `nvidia-smi topo -m lists ${links.places.length} GPUs, but there are ${gpus.length}: run both commands on the same machine at the same time`,
        ]),
  ];
  return {
    driver: report?.driver ?? null,
    cudaVersion: report?.cudaVersion ?? null,
    gpus: gpus.map((gpu, at) => ({ ...gpu, ...links?.places[at] })),
    links: links === null ? { gpu: null, nic: null } : { gpu: links.gpu, nic: links.nic },
    problems: [...new Set(problems)],
  };
}

function describedGpu({ mig, ...gpu }: ParsedGpu): ModelledGpu {
  return { ...gpu, mig: mig.devices.map(modelledMig) };
}

function listedGpu({ index, uuid, name, migDevices }: ListedGpu): ModelledGpu {
  return { ...gpuAt(index), uuid, name, mig: migDevices.map(migDeviceOf).map(modelledMig) };
}

/** A GPU of which only the index is known. */
function gpuAt(index: number): ModelledGpu {
  const health = { verdict: null, reasons: [] };
  return { index, uuid: null, name: null, memoryMiB: null, pciBusId: null, mig: null, health };
}

function modelledMig({
  uuid,
  profile,
  gpuInstanceId,
  memoryMiB,
}: MigDevice): NonNullable<ModelledGpu["mig"]>[number] {
  return { uuid, profile, gpuInstanceId, memoryMiB };
}
