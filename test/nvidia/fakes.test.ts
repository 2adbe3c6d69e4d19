// Needs: root, nvidia, gcc
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, it, onTestFinished } from "vitest";
import { COMPUTE_APPS_QUERY } from "../../daemon/hardware/nvidia-smi-parser/compute-apps.ts";
import { SAMPLE_FIELDS } from "../../daemon/hardware/nvidia-smi-parser/samples.ts";
import { repositoryRoot } from "../machine.ts";
import { writeFakeNvidiaSmi } from "../peers/fake-nvidia-smi.ts";
import { GpuHost } from "./gpu-host.ts";

const UUIDS = [0, 1].map((index) => `GPU-010${index}aaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa`);
const APPS = COMPUTE_APPS_QUERY.join(" ");
/** The sampler's query after driver 550 has refused one field. */
const SAMPLES = `--query-gpu=${SAMPLE_FIELDS.filter((field) => field !== "gpu_recovery_action").join()} --format=csv`;

/** The product's queries. The fake has no answer to the `-q` of a pool test, nor to resets: see reset.test.ts. */
const QUERIES = [
  "-q -x",
  "-L",
  "topo -m",
  APPS,
  `--query-gpu=${SAMPLE_FIELDS.join()} --format=csv -l 5`,
  SAMPLES,
  // Those of `job stacks` and of a detached shell.
  `-i ${UUIDS.join()} --query-gpu=uuid,utilization.gpu,power.draw,power.limit --format=csv,noheader`,
  `--query-gpu=utilization.gpu --format=csv,noheader,nounits -i ${UUIDS[0]}`,
];

it.each<[string, (host: GpuHost) => void]>([
  ["is idle", () => {}],
  ["is busy", (host) => host.set(0, { percent: 100, "memory-percent": 40, watts: 240 })],
  ["has a process", (host) => host.run(`echo 9000 >/run/gpus/0/pids/${process.pid}`)],
  ["has memory errors", (host) => host.set(0, { "ecc-errors": 3, remap: 2 })],
  ["needs a reset", (host) => host.set(0, { "needs-reset": 1, "needs-drain": 1 })],
  ["has a failed fabric", (host) => host.set(0, { fabric: 3, "fabric-status": 101 })],
  ["is prohibited", (host) => host.set(0, { "compute-mode": 2 })],
  ["is split", (host) => host.split()],
])("the tests' fake answers as nvidia-smi does while a GPU %s", async (_, change) => {
  const { expectAlike } = await startBoth(change);
  for (const query of QUERIES) expectAlike(query);
});

it.each([0, 1])("the tests' fake answers as nvidia-smi does after GPU %i is lost", async (lost) => {
  const { lose, expectAlike } = await startBoth();
  await lose(lost);
  const other = 1 - lost;
  const ofOther = [`-q -x -i ${other}`, `${APPS} -i ${other}`, `${SAMPLES} -i 00000000:${12 + other}:00.0`];
  for (const query of [...QUERIES, ...ofOther]) expectAlike(query);
});

it("a loop of either has one header, and goes on when a GPU is lost", async () => {
  const { host, fake, lose } = await startBoth();
  const [realLoop, fakeLoop] = [startLoop(host, "nvidia-smi"), startLoop(host, fake)];
  expect(await fakeLoop.take(5)).toEqual(await realLoop.take(5));
  await lose(0);
  for (const loop of [realLoop, fakeLoop])
    await expect.poll(async () => (await loop.take(2)).join()).toContain("[GPU is lost]");
  expect(await fakeLoop.take(2)).toEqual(await realLoop.take(2));
});

it("the fake of a development mesh answers in the same form, with fewer columns", async () => {
  const { host, dir, fake, expectAlike } = await startBoth();
  writeFileSync(fake, readFileSync(join(repositoryRoot, "daemon/setup/fake-nvidia-smi.sh")));
  writeFileSync(join(dir, "uuids"), `${UUIDS.join("\n")}\n`);
  expectAlike(APPS);
  expectAlike("-L", (text) => text.replaceAll(/\w+ A100\S+/g, "A100"));
  const real = host.run("nvidia-smi -q -x");
  for (const [tag] of host.run(`${fake} -q -x`).matchAll(/<\/?\w+/g)) expect(real).toContain(tag);
  const formOf = async (program: string) => {
    const lines = await startLoop(host, program).take(3);
    return lines.map((line) => line.replaceAll(/\d+|\[N\/A]/g, "0").split(", ", 6));
  };
  expect(await formOf(fake)).toEqual(await formOf("nvidia-smi"));
});

/** A host with two GPUs, and a fake that is given recordings from there, as other tests give it those of real machines. */
async function startBoth(change: (host: GpuHost) => void = () => {}) {
  const dir = mkdtempSync(join(tmpdir(), "gpumesh-fakes-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const host = await GpuHost.start({ gpus: 2 });
  onTestFinished(() => host.stop());
  change(host);
  const record = (name: string, query: string): string => {
    writeFileSync(join(dir, name), host.run(`nvidia-smi ${query}`));
    return join(dir, name);
  };
  const recordings = {
    xml: record("xml", "-q -x"),
    list: record("list", "-L"),
    topo: record("topo", "topo -m"),
    apps: record("apps", APPS),
  };
  await writeFakeNvidiaSmi(dir, recordings);
  const fake = join(dir, "nvidia-smi");
  const lose = async (gpu: number): Promise<void> => {
    host.set(gpu, { lost: 1 });
    await writeFakeNvidiaSmi(dir, { ...recordings, lost: [gpu] });
  };
  const expectAlike = (
    query: string,
    essence = (text: string) => text.replace(/<timestamp>.*/, ""),
  ): void => {
    const answer = (program: string) => essence(host.run(`${program} ${query} || echo "exit code $?"`));
    expect.soft(answer(fake), query).toBe(answer("nvidia-smi"));
  };
  return { host, dir, fake, lose, expectAlike };
}

function startLoop({ wrap: [enter, ...args] }: GpuHost, program: string) {
  const child = spawn(enter, [...args, program, ...SAMPLES.split(" "), "-l", "1"]);
  const closed = once(child, "close");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await closed;
  });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const take = (length: number) =>
    Array.fromAsync({ length }, async () => String((await lines.next()).value));
  return { take };
}
