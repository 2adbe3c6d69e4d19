import { gpuInventoryOf } from "../../../../daemon/hardware/gpu-inventory.ts";
import { gpuModelOf } from "../../../../daemon/hardware/gpu-model.ts";
import { gpusIn } from "../../../../daemon/hardware/nvidia-smi-output.ts";
import { parseComputeApps } from "../../../../daemon/hardware/nvidia-smi-parser/compute-apps.ts";
import { sampleColumnsIn, sampleIn } from "../../../../daemon/hardware/nvidia-smi-parser/samples.ts";
import type { Mutant } from "./mutant.ts";

/** CPU time. The largest documents need a tenth of it. */
const READING_MAX_MS = 2_000;

/** Reads a mutant as the daemon does. Throws if the reader throws, is slow, or returns something impossible. */
export function readMutant({ reader, text }: Mutant, exitCode: number): void {
  const before = process.threadCpuUsage();
  read(reader, text, exitCode);
  const { user, system } = process.threadCpuUsage(before);
  const tookMs = (user + system) / 1_000;
  if (tookMs > READING_MAX_MS) throw new Error(`reading it took ${Math.round(tookMs)} ms`);
}

function read(reader: Mutant["reader"], text: string, exitCode: number): void {
  if (reader === "processes") return void parseComputeApps(text);
  if (reader === "samples") {
    let columns: readonly string[] = [];
    for (const line of text.split("\n")) {
      columns = sampleColumnsIn(line) ?? columns;
      sampleIn(line, columns);
    }
    return;
  }
  const end = { kind: "exited", exitCode, stdout: text, stderr: "" } as const;
  const model = gpuModelOf({ query: null, list: null, topology: null, [reader]: end });
  const { gpus, links } = model;
  check(JSON.stringify(model).length > 0, "it has a form in JSON");
  check(new Set(gpus.map(({ index }) => index)).size === gpus.length, "each GPU has an index of its own");
  check(
    links.gpu === null || links.gpu.every((row) => row.length === links.gpu?.length),
    "the links are square",
  );
  for (const { uuid, health } of gpus) {
    check(
      health.verdict !== "healthy" || (health.reasons.length === 0 && uuid !== null),
      "healthy needs no reason",
    );
    check(health.verdict !== "unhealthy" || health.reasons.length > 0, "unhealthy has a reason");
  }
  if (reader === "query") {
    const offered = gpuInventoryOf(gpusIn(end)).gpus;
    check(new Set(offered.map(({ uuid }) => uuid)).size === offered.length, "no GPU is offered twice");
  }
}

function check(holds: boolean, what: string): void {
  if (!holds) throw new Error(`it does not hold that ${what}`);
}
