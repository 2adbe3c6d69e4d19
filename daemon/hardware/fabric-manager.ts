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

async function isMissing(proc: string): Promise<boolean> {
  const list = (folder: string): Promise<string[]> => readdir(join(proc, folder)).catch(() => []);
  const name = (pid: string): Promise<string> => readFile(join(proc, pid, "comm"), "utf8").catch(() => "");
  if ((await list("driver/nvidia-nvswitch/devices")).length === 0) return false;
  // A container or hidepid hides the kernel's threads, and would hide the fabric manager too.
  if ((await name("2")) !== "kthreadd\n") return false;
  // The kernel cuts names to 15 characters.
  for (const pid of await list(".")) if ((await name(pid)) === "nv-fabricmanage\n") return false;
  return true;
}
