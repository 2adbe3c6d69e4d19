import type { LinkStrengths } from "../../model/node/inventory.ts";
import { whyNothing } from "./nvidia-smi-answer.ts";
import type { GpuReading } from "./nvidia-smi-output.ts";
import { joinMigUuids } from "./nvidia-smi-parser/list.ts";
import { queryGpus } from "./query-gpus.ts";
import { type CommandEnd, type CommandOptions, runCommand } from "../../runtime/run-command.ts";

/** `timeoutMs` limits each command. A healthy machine answers in about a second; a broken driver may never answer. */
export type ReadGpusOptions = CommandOptions;

/**
 * Reads the GPUs of this machine with `nvidia-smi -q -x`. If one is split into MIG devices, it also runs `nvidia-smi -L`,
 * because only the list contains their uuids. `lost` is as in `queryGpus`. Never rejects.
 */
export async function readGpus(
  options: ReadGpusOptions,
): Promise<GpuReading & { readonly lost: readonly string[] }> {
  const { end, lost } = await queryGpus(["-q", "-x"], options);
  return { ...(await readingOf(end, options)), lost };
}

async function readingOf(end: CommandEnd, options: ReadGpusOptions): Promise<GpuReading> {
  if (end.kind !== "exited") return whyNothing(end, null);

  // The parser is loaded on first use, because a machine without GPUs does not need it.
  const { gpusIn, listIn } = await import("./nvidia-smi-output.ts");
  const reading = gpusIn(end);
  if (reading.kind !== "gpus") return reading;
  if (reading.report.gpus.every(({ mig }) => mig.mode !== "enabled" && mig.devices.length === 0))
    return reading;
  const listing = listIn(await runCommand("nvidia-smi", ["-L"], options));
  return {
    kind: "gpus",
    report: joinMigUuids(reading.report, listing.kind === "list" ? listing.list : { gpus: [], problems: [] }),
  };
}

/** How well the GPUs are linked. Null if nvidia-smi does not say, or if all links are alike. Never rejects. */
export async function readLinks(options: CommandOptions): Promise<LinkStrengths | null> {
  const end = await runCommand("nvidia-smi", ["topo", "-m"], options);
  if (end.kind !== "exited") return null;
  const { linkStrengths } = await import("./nvidia-smi-parser/link-strengths.ts");
  return linkStrengths(end.stdout);
}
