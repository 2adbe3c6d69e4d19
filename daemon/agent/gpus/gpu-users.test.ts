import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { userInfo } from "node:os";
import { afterEach, expect, it } from "vitest";
import { liveProcess } from "../../executor/processes/processes.ts";
import { until } from "../../executor/testing/process-executor-harness.ts";
import type { GpuProcesses } from "../../hardware/compute-processes.ts";
import { afterwards, cleanUp, gpu } from "../testing/agent.fixture.ts";
import { readGpuUsers, type GpuTolerance, type GpuUsersSources } from "./gpu-users.ts";

const user = userInfo().username;
const gpus = [gpu(0), gpu(1), gpu(2)];

afterEach(cleanUp);

async function sleeper(
  script = "exec sleep 1000",
  detached = false,
): Promise<ChildProcess & { pid: number }> {
  const child = spawn("sh", ["-c", script], { stdio: "ignore", detached });
  afterwards(() => (detached ? process.kill(-(child.pid ?? 0), "SIGKILL") : child.kill("SIGKILL")));
  // Until then it is a shell with another command line.
  await until(() => readFileSync(`/proc/${child.pid}/comm`, "utf8") === "sleep\n");
  return child as ChildProcess & { pid: number };
}

function computing(...on: readonly (readonly [gpu: number, pid: number])[]): GpuProcesses {
  const processes = on.map(([index, pid]) => ({
    gpuUuid: `GPU-${index}`,
    pid,
    name: "python",
    memoryMiB: null,
  }));
  return { kind: "known", processes };
}

/** A machine on which nobody uses a GPU. */
const sources: GpuUsersSources = {
  computeProcesses: async () => computing(),
  occupancy: async () => [],
  sampledMiB: () => null,
  deviceHolders: async () => [],
  partOf: () => null,
};

it("tells apart processes of attempts, processes of others, and those that do not exist", async () => {
  const [ours, theirs, dead] = [await sleeper(), await sleeper(), await sleeper()];
  dead.kill("SIGKILL");
  await once(dead, "exit");
  const found = await readGpuUsers(gpus, {
    ...sources,
    computeProcesses: async () => computing([0, ours.pid], [1, theirs.pid], [2, dead.pid]),
    partOf: (pid) => (pid === ours.pid ? "3.1" : null),
  });
  expect(found).toEqual({
    kind: "known",
    users: [
      {
        gpuUuid: "GPU-0",
        kind: "part",
        attempt: "3.1",
        who: `sleep 1000 (pid ${ours.pid}, user ${user}) of attempt 3.1`,
      },
      { gpuUuid: "GPU-1", kind: "other", who: `sleep 1000 (pid ${theirs.pid}, user ${user})` },
      { gpuUuid: "GPU-2", kind: "unseen", who: `python (pid ${dead.pid})` },
    ],
  });
});

async function kinds(changed: Partial<GpuUsersSources>, tolerance?: GpuTolerance): Promise<string> {
  const found = await readGpuUsers(gpus, { ...sources, ...changed }, tolerance);
  return found.kind === "known" ? found.users.map(({ kind }) => kind).join() : found.reason;
}

it.each([
  ["a small computation", "python", "compute", 300, {}, "other"],
  ["a file manager", "/usr/bin/nautilus", "both", 300, {}, "tolerated"],
  ["a renderer", "blender", "both", 9_000, {}, "other"],
  ["the display of WSL", "/Xwayland", "compute", 0, {}, "tolerated"],
  ["DCGM", "/usr/bin/nv-hostengine", "compute", 300, {}, "tolerated"],
  ["a stress test of DCGM", "/usr/bin/nv-hostengine", "compute", 9_000, {}, "other"],
  ["an ignored program", "[Not Found]", "compute", 9_000, { ignoredGpuPrograms: ["sleep"] }, "tolerated"],
  ["use up to the node's limit", "python", "compute", 300, { foreignGpuMemoryMiB: 600 }, "tolerated"],
  ["use above that limit in sum", "python", "compute", 301, { foreignGpuMemoryMiB: 600 }, "other"],
  ["use of unknown size", "python", "compute", null, { foreignGpuMemoryMiB: 600 }, "other"],
] as const)("classifies two processes of %s", async (...[, name, type, memoryMiB, tolerance, kind]) => {
  const processes = [await sleeper(), await sleeper()].map(({ pid }) => ({
    gpuUuid: "GPU-0",
    pid,
    name,
    type,
    memoryMiB,
    usedMemoryMiB: memoryMiB,
  }));
  const driver: Partial<GpuUsersSources> = {
    computeProcesses: async () => ({ kind: "known", processes }),
    occupancy: async () => [{ uuid: "GPU-0", driverModel: null, memoryUsedMiB: null, processes }],
  };
  expect(await kinds(driver, tolerance)).toBe(`${kind},${kind}`);
});

it.each([
  ["computes", (pid: number) => ({ computeProcesses: async () => computing([0, pid]) }), "unseen"],
  ["holds a device file", (pid: number) => ({ deviceHolders: async () => [{ pid, minorNumbers: [0] }] }), ""],
])("a process that %s, and exits while its attempt is looked up, is not foreign", async (_, uses, kind) => {
  const child = await sleeper();
  const partOf = (pid: number): null => {
    while (liveProcess(pid) !== undefined) child.kill("SIGKILL");
    return null;
  };
  expect(await kinds({ ...uses(child.pid), partOf })).toBe(kind);
});

it("tolerates a process that a pool's prolog has left running", async () => {
  const { pid } = await sleeper("export GPUMESH_POOL_HOOK=prolog; exec sleep 1000");
  await until(() => readFileSync(`/proc/${pid}/environ`).length > 0);
  expect(await kinds({ computeProcesses: async () => computing([0, pid]) })).toBe("tolerated");
});

it.each([
  ["counts if the driver lists no process", 60_000, [], "unlisted"],
  ["does not count if it was freed since the sample", 3, [], ""],
  [
    "does not count if a desktop has it",
    60_000,
    [{ pid: 7, name: "Xorg", type: "graphics", usedMemoryMiB: 900 }],
    "",
  ],
] as const)("memory in use %s", async (_, memoryUsedMiB, processes, expected) => {
  const occupancy = async () => [{ uuid: "GPU-0", driverModel: null, memoryUsedMiB, processes }];
  expect(await kinds({ sampledMiB: () => 60_000, occupancy })).toBe(expected);
});

it("takes the holder of a device file for a stray, unless something accounts for it", async () => {
  const [stray, sampler] = [await sleeper(), await sleeper("exec sleep 1000", true)];
  const holding = ({ pid }: { pid: number }) => ({ deviceHolders: async () => [{ pid, minorNumbers: [1] }] });
  expect(await kinds(holding(stray))).toBe("stray");
  expect(await kinds(holding(sampler))).toBe("");
  expect(await kinds(holding(stray), { ignoredGpuPrograms: ["sleep"] })).toBe("");
  expect(await kinds({ ...holding(stray), partOf: () => "3.1" })).toBe("");
  expect(await kinds({ ...holding(stray), computeProcesses: async () => computing([0, stray.pid]) })).toBe(
    "other",
  );
});

it("knows nothing when the driver does not answer", async () => {
  const unknown = { kind: "unknown", reason: "nvidia-smi hangs" } as const;
  expect(await readGpuUsers(gpus, { ...sources, computeProcesses: async () => unknown })).toEqual(unknown);
});

it.each(["NVIDIA GH200 480GB", "NVIDIA GB10"])("the page cache is no user of an %s", async (name) => {
  const occupancy = async () => [{ uuid: "GPU-0", driverModel: null, memoryUsedMiB: 60_000, processes: [] }];
  const superchips = gpus.map((one) => ({ ...one, name }));
  expect(await readGpuUsers(superchips, { ...sources, sampledMiB: () => 60_000, occupancy })).toMatchObject({
    users: [],
  });
});

it("memory in use proves nothing under WSL", async () => {
  const occupancy = async () => [
    { uuid: "GPU-0", driverModel: "WDDM", memoryUsedMiB: 60_000, processes: [] },
  ];
  expect(await kinds({ sampledMiB: () => 60_000, occupancy })).toBe("");
});
