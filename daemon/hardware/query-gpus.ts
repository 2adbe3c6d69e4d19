import { type CommandEnd, type CommandOptions, runCommand } from "../../runtime/run-command.ts";
import { parseNvidiaSmiList } from "./nvidia-smi-parser/list.ts";
import { normalPciBusId } from "./nvidia-smi-parser/pci.ts";

interface Answer {
  readonly end: CommandEnd;
  /** The PCI bus ids of the GPUs that have fallen off the bus. */
  readonly lost: readonly string[];
}

/** Before the bus id, drivers write `GPU`, `gpu ` or `GPU1: `. The endings: nvidia-smi 550, NVIDIA/open-gpu-kernel-modules#259 and #387. */
const LOST_LINE =
  /^Unable to determine the device handle for GPU(?:\d+: | )?([\da-f:.]+): (?:GPU is lost|Unknown Error|Not Found|A GPU reset must occur)/gim;

/**
 * Runs a query of nvidia-smi on the GPUs that still answer. One lost GPU makes nvidia-smi 550 refuse any query of all
 * GPUs. Only `-L` goes on after it, and gives the indexes by which `-i` selects the others. Never rejects.
 */
export async function queryGpus(args: readonly string[], options: CommandOptions): Promise<Answer> {
  const end = await runCommand("nvidia-smi", args, options);
  if (lostIn(outputOf(end)).length === 0) return { end, lost: [] };

  // The list decides: it names every lost GPU, and has no process names, which users choose.
  const list = outputOf(await runCommand("nvidia-smi", ["-L"], options));
  const lost = lostIn(list);
  const others = parseNvidiaSmiList(list).gpus.map(({ index }) => index);
  if (lost.length === 0 || others.length === 0) return { end, lost };
  return { end: await runCommand("nvidia-smi", [...args, "-i", others.join(",")], options), lost };
}

function outputOf(end: CommandEnd): string {
  return end.kind === "exited" ? `${end.stdout}\n${end.stderr}` : "";
}

function lostIn(output: string): readonly string[] {
  return [...output.matchAll(LOST_LINE)].flatMap(([, busId = null]) => normalPciBusId(busId) ?? []);
}
