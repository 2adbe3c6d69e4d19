import { runCommand } from "../../runtime/run-command.ts";
import type { Gpu } from "../../model/node/inventory.ts";
import { isComplete, whyNothing } from "./nvidia-smi-answer.ts";
import { normalPciBusId } from "./nvidia-smi-parser/pci.ts";
import { readGpus } from "./nvidia-smi.ts";

const TIMEOUT_MS = 120_000;
const OUTPUT_LENGTH_MAX = 1_000;

/**
 * Resets GPUs, or rejects with the driver's words. According to nvidia-smi(1), this needs root, and no program may have
 * the GPUs open, not even another nvidia-smi.
 *
 * @param gpus none for all, which includes those that the driver cannot describe any more
 * @param mig the MIG mode to set first; undefined keeps it
 */
export async function resetGpus(gpus: readonly Gpu[], mig: boolean | undefined): Promise<void> {
  const chosen = gpus.length === 0 ? [] : ["-i", gpus.map(selectorOf).join(",")];
  if (mig !== undefined) await run(["-mig", mig ? "1" : "0", ...chosen]);
  await run(["--gpu-reset", ...chosen]);
  if (mig !== undefined) await checkMigMode(gpus, mig);
}

/** While any GPU is lost, nvidia-smi 550 finds none by its uuid. */
function selectorOf({ pciBusId, uuid }: Gpu): string {
  return normalPciBusId(pciBusId) ?? uuid;
}

/** For a GPU without MIG, `nvidia-smi -mig` 550 says "Treating as warning and moving on", and exits with 0. */
async function checkMigMode(gpus: readonly Gpu[], mig: boolean): Promise<void> {
  const reading = await readGpus({ timeoutMs: TIMEOUT_MS });
  if (reading.kind !== "gpus")
    throw new Error(`cannot read the MIG mode after the reset: ${reading.reason}; ${reading.nextStep}`);
  const chosen = reading.report.gpus.filter(
    (gpu) => gpus.length === 0 || gpus.some(({ uuid }) => uuid === gpu.uuid),
  );
  const wrong = chosen.find((gpu) => (gpu.mig.mode === "enabled") !== mig);
  if (wrong === undefined) return;
  const { mode } = wrong.mig;
  const next = mode === "unsupported" ? "leave out --mig, or name other GPUs" : "reboot the node";
  throw new Error(`MIG is ${mode} on the GPU at ${wrong.pciBusId}: ${next}`);
}

async function run(args: readonly string[]): Promise<void> {
  const end = await runCommand("nvidia-smi", args, { timeoutMs: TIMEOUT_MS });
  if (end.kind !== "exited") {
    const { reason, nextStep } = whyNothing(end, null);
    throw new Error(`${reason}; ${nextStep}`);
  }
  if (isComplete(end.exitCode)) return;
  const said = `${end.stdout} ${end.stderr}`.replaceAll(/\s+/g, " ").trim().slice(0, OUTPUT_LENGTH_MAX);
  const next = /in use|being used/i.test(said)
    ? "stop the programs that fuser -v /dev/nvidia* lists on the node, such as DCGM, and try again"
    : "a reset needs a daemon that runs as root and a GPU that supports it; otherwise reboot the node";
  throw new Error(`nvidia-smi ${args[0]} exited ${end.exitCode} (${said}): ${next}`);
}
