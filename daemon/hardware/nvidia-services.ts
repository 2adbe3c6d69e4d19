import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import type { NvidiaSmiReport } from "./nvidia-smi-parser/report.ts";

const REASON =
  "its NVSwitches have no fabric manager, so CUDA fails with error 802: run systemctl start nvidia-fabricmanager";

/**
 * Marks GPUs as unhealthy that need a fabric manager and have none. GPUs from the H100 on report the state of their
 * fabric themselves, but an A100 says N/A either way. Never rejects.
 */
export async function checkFabricManager(report: NvidiaSmiReport, proc = "/proc"): Promise<NvidiaSmiReport> {
  if (report.gpus.some(({ fabric }) => fabric.state !== null) || !(await isMissing(proc))) return report;
  return {
    ...report,
    gpus: report.gpus.map((gpu) => ({
      ...gpu,
      health: { verdict: "unhealthy", reasons: [...gpu.health.reasons, REASON] },
    })),
  };
}

/** The clients of NVIDIA's Multi-Process Service share one context, so with it no GPU is exclusive. Never rejects. */
export async function checkMps(report: NvidiaSmiReport, proc = "/proc"): Promise<NvidiaSmiReport> {
  if (!report.gpus.some(({ isExclusive }) => isExclusive)) return report;
  if (!(await isRunning("nvidia-cuda-mps-control", proc))) return report;
  return { ...report, gpus: report.gpus.map((gpu) => ({ ...gpu, isExclusive: false })) };
}

async function isMissing(proc: string): Promise<boolean> {
  if ((await list(join(proc, "driver/nvidia-nvswitch/devices"))).length === 0) return false;
  // A container or hidepid hides the kernel's threads, and would hide the fabric manager too.
  if ((await readName(proc, "2")) !== "kthreadd\n") return false;
  return !(await isRunning("nv-fabricmanager", proc));
}

async function isRunning(program: string, proc: string): Promise<boolean> {
  // The kernel cuts names to 15 characters.
  const name = `${program.slice(0, 15)}\n`;
  for (const pid of await list(proc)) if ((await readName(proc, pid)) === name) return true;
  return false;
}

function list(folder: string): Promise<string[]> {
  return readdir(folder).catch(() => []);
}

function readName(proc: string, pid: string): Promise<string> {
  return readFile(join(proc, pid, "comm"), "utf8").catch(() => "");
}
