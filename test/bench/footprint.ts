import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import {
  sampleDocument,
  sampleUuid,
} from "../../daemon/hardware/nvidia-smi-parser/testing/sample-document.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { writeFakeNvidiaSmi } from "../peers/fake-nvidia-smi.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { percentile } from "./percentile.ts";
import { ownTicks, residentMb, ticksOf, TICKS_PER_SECOND, withChildren } from "./process-use.ts";

const GPU_COUNT = 8;
const SECONDS_DEFAULT = 120;
/** By then the garbage of the start has been collected, and work that is done a few times a minute has been done. */
const REST_S = 60;
const VOTERS = 3;

/**
 * Measures the resident memory and CPU time of a daemon and its children, ended ones included. The daemon does
 * not vote. Its machine is idle and has 8 GPUs, which it samples all the time. A small script replaces nvidia-smi, so
 * the metrics do not include the real command.
 *
 *   --seconds N   how long it is watched (120), after a minute of rest
 */
export async function run({ flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({ args: [...flags], options: { seconds: { type: "string" } } });
  const seconds = Number(values.seconds ?? SECONDS_DEFAULT);
  if (!Number.isInteger(seconds) || seconds < 1)
    throw new Error(`--seconds wants a whole number above 0: ${values.seconds}`);
  const folder = mkdtempSync(join(tmpdir(), "gpumesh-footprint-"));
  try {
    const path = `${await eightGpus(folder)}:${process.env["PATH"] ?? ""}`;
    const mesh = await TestMesh.start({
      daemons: VOTERS + 1,
      spot: (number) => number > VOTERS,
      environment: (number): Readonly<Record<string, string>> => (number > VOTERS ? { PATH: path } : {}),
    });
    try {
      const daemon = mesh.daemon(`n${VOTERS + 1}`);
      const gpus = (await mesh.client.nodes()).find(({ name }) => name === daemon.name)?.gpus.length;
      if (gpus !== GPU_COUNT) throw new Error(`${daemon.name} has ${gpus} GPUs, not ${GPU_COUNT}`);
      await sleep(REST_S * 1_000);
      return await watch(daemon.pid, seconds);
    } finally {
      await mesh.stop();
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Creates an nvidia-smi that reports `GPU_COUNT` GPUs. Returns its folder. */
async function eightGpus(folder: string): Promise<string> {
  const xml = join(folder, "query.xml");
  const gpus = Array.from({ length: GPU_COUNT }, (_, number) => ({
    uuid: sampleUuid(number),
    pciBusId: `00000000:0${number}:00.0`,
  }));
  writeFileSync(xml, sampleDocument(gpus));
  const samples = join(folder, "samples.csv");
  const rows = gpus.map(({ uuid }) => `${uuid}, 0 %, 3 MiB, 31, 49.68 W, None`);
  const titles =
    "uuid, utilization.gpu [%], memory.used [MiB], temperature.gpu, power.draw [W], gpu_recovery_action";
  writeFileSync(samples, `${[titles, ...rows].join("\n")}\n`);
  const bin = join(folder, "bin");
  await writeFakeNvidiaSmi(bin, { xml, samples });
  return bin;
}

async function watch(daemon: number, seconds: number): Promise<BenchResult> {
  const ownBefore = ownTicks(daemon);
  const allBefore = ticksOf(daemon);
  const [own, all]: [number[], number[]] = [[], []];
  for (let second = 0; second < seconds; second += 1) {
    await sleep(1_000);
    own.push(residentMb(daemon));
    all.push(withChildren(daemon).reduce((sum, pid) => sum + residentMb(pid), 0));
  }
  const percent = (ticks: number): number => Math.round((ticks * 10_000) / TICKS_PER_SECOND / seconds) / 100;
  const result = {
    seconds,
    daemonMb: Math.round(percentile(own, 50)),
    withChildrenMb: Math.round(percentile(all, 50)),
    daemonPercentOfCore: percent(ownTicks(daemon) - ownBefore),
    percentOfCore: percent(ticksOf(daemon) - allBefore),
  };
  const table = [
    `resident memory (median):  daemon ${result.daemonMb} MB, with its children ${result.withChildrenMb} MB`,
    `CPU time of a core:   daemon ${result.daemonPercentOfCore} %, with its children ${result.percentOfCore} %`,
  ];
  return { table: table.join("\n"), result };
}
