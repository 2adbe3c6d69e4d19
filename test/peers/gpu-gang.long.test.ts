// Needs: shared data, prepared data
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { findStacks } from "../../cli/commands/job/stacks.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { writeFakeNvidiaSmi } from "./fake-nvidia-smi.ts";
import { readSample, samplePath } from "./nvidia-smi/samples.ts";

const eightGpus = "xml/nvidia-k8stest-hw-qx-h100.xml";
const cubeMesh = "topo/dgx1-like-8xV100-hybrid-cube-mesh.txt";
const twoGpus = "xml/nvidia-k8stest-mock-qx-a100-healthy.xml";
/** A small program for a rank. It prints the rank's node and GPUs. */
const tellGpus = 'echo "$GPUMESH_NODE $RANK $AZ_BATCHAI_NUM_GPUS $CUDA_VISIBLE_DEVICES"';

describe("gangs on three nodes with GPUs", () => {
  let folder = "";
  let mesh: TestMesh;
  /** The uuids that nvidia-smi names on each node. */
  let uuids: readonly (readonly string[])[] = [];

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "gm-gpus-"));
    const first = readSample(eightGpus);
    // A second machine of the same type, with other GPUs.
    const second = first.replaceAll(/(?<=<uuid>GPU-)[0-9a-f]{2}/g, "ee");
    const copy = join(folder, "other-eight.xml");
    writeFileSync(copy, second);
    const documents = [samplePath(eightGpus), copy, samplePath(twoGpus)];
    uuids = [first, second, readSample(twoGpus)].map(uuidsIn);
    for (const [index, xml] of documents.entries()) {
      const topo = index < 2 ? samplePath(cubeMesh) : undefined;
      await writeFakeNvidiaSmi(join(folder, `bin-${index + 1}`), { xml, topo });
    }
    mesh = await TestMesh.start({
      daemons: 3,
      slots: 8,
      environment: (number) => ({ PATH: `${join(folder, `bin-${number}`)}:${process.env["PATH"] ?? ""}` }),
    });
  });
  afterAll(async () => {
    await mesh?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  it("the inventory names each GPU of each node", async () => {
    const nodes = await mesh.client.nodes();
    expect(nodes.map(({ gpus }) => gpus.map(({ uuid }) => uuid))).toEqual(uuids);
    expect(nodes.map(({ gpus }) => gpus.length)).toEqual([8, 8, 2]);
    expect(new Set(uuids.flat()).size).toBe(18);
    expect(nodes.map(({ gpus }) => gpus[0]?.nearest)).toEqual([[3, 6], [3, 6], []]);
    expect(nodes.flatMap(({ gpus }) => gpus).every(({ healthy }) => healthy)).toBe(true);
    expect(await mesh.client.status()).toMatchObject({ gpus: 18, gpusUsed: 0 });
  });

  it("a gang gets all 16 GPUs of two nodes, and the next such gang waits for them", async () => {
    const finish = join(folder, "finish");
    const first = await submitGang("first", `${tellGpus}; while [ ! -e ${finish} ]; do sleep 0.05; done`);
    await mesh.inState(first, "running");
    const second = await submitGang("second", tellGpus);

    const waiting = await mesh.client.job(second);
    expect(waiting).toMatchObject({ state: "queued", wait: { nodesNeeded: 2, nodesAvailable: 0 } });
    expect(waiting.reason).toContain("needs 2 nodes");
    expect(waiting.reason).toContain("0 of 3 nodes fit now");
    for (const node of ["n1", "n2"]) {
      const wait = waiting.wait?.nodes.find((entry) => entry.node === node);
      expect(wait).toMatchObject({ fits: false });
      expect(wait?.reason).toContain(`job ${first}`);
      expect(wait?.reason).toMatch(/\b8\b/);
    }
    expect(waiting.wait?.nodes.find(({ node }) => node === "n3")?.reason).toMatch(/\b2\b/);
    const held = (await mesh.client.nodes()).map(({ gpus }) => gpus.flatMap(({ jobIds }) => jobIds));
    expect(held).toEqual([Array(8).fill(first), Array(8).fill(first), []]);

    writeFileSync(finish, "");
    expect((await mesh.succeeded(first)).attempts).toHaveLength(1);
    const { attempts, startedAtMs } = await mesh.succeeded(second);
    expect(attempts).toHaveLength(1);
    expect(startedAtMs).toBeGreaterThanOrEqual((await mesh.client.job(first)).endedAtMs);
    for (const job of [first, second]) await expectAllSixteen(job);
    expect(await mesh.client.status()).toMatchObject({ gpus: 18, gpusUsed: 0 });
  });

  it("jobs that share a node get different GPUs that NVLink connects", async () => {
    const finish = join(folder, "share.finish");
    const line = `echo "$CUDA_VISIBLE_DEVICES"; while [ ! -e ${finish} ]; do sleep 0.05; done`;
    const share = { gpusPerNode: 3, customToolkitSettings: { commandLine: line } };
    const ids = [];
    for (const name of ["a", "b"]) ids.push(await mesh.submit({ name, ...share }));
    for (const id of ids) await mesh.inState(id, "running");
    writeFileSync(finish, "");
    const given: string[] = [];
    for (const id of ids) {
      const { attempts } = await mesh.succeeded(id);
      expect(attempts[0]?.parts.map(({ node }) => node)).toEqual(["n1"]);
      given.push(...(await mesh.log(id)).trimEnd().split(","));
    }
    expect(given).toEqual([0, 2, 3, 4, 5, 6].map((index) => uuids[0]?.[index]));
  });

  it("a job that wants more GPUs than any node has is refused with the largest possible number", async () => {
    const job = { name: "nine", gpusPerNode: 9, customToolkitSettings: { commandLine: "true" } };
    const result = await mesh.client.submit(JSON.stringify(job));
    expect(result).toMatchObject({ kind: "faults", faults: [{ found: "9" }] });
    expect(JSON.stringify(result)).toContain("at most 8: no node of pool default has more");
  });

  it("a job gets the type of GPU that it names, and an unknown type is refused with the existing ones", async () => {
    const job = { name: "typed", customToolkitSettings: { commandLine: "true" } };
    const { attempts } = await mesh.succeeded(await mesh.submit({ ...job, gpu: "H100:1" }));
    expect(attempts[0]?.parts[0]?.node).toBe("n1");
    expect(await mesh.client.submit(JSON.stringify({ ...job, gpu: "H200" }))).toEqual({
      kind: "faults",
      faults: [
        {
          path: "gpu",
          found: "H200",
          allowed: "NVIDIA A100-SXM4-40GB (40 GB); NVIDIA H100 80GB HBM3 (80 GB): what pool default has",
        },
      ],
    });
  });

  it("a GPU that another program uses is shown with its user, left alone, and given to jobs once it is free", async () => {
    const other = spawn("/bin/sleep", ["600"]);
    onTestFinished(() => void other.kill());
    const bin = join(folder, "bin-3");
    const xml = join(folder, "in-use.xml");
    const apps = join(folder, "apps.csv");
    writeFileSync(xml, readSample(twoGpus).replace(/(?<=<used>)\d+ MiB/, "700 MiB"));
    writeFileSync(apps, `${uuids[2]?.[0]}, ${other.pid}, /bin/sleep, 700\n`);
    await writeFakeNvidiaSmi(bin, { xml, apps });
    const user = `used by /bin/sleep 600 (pid ${other.pid}, user `;
    const [used, free] = await vi.waitUntil(
      async () => {
        const gpus = await gpusOfThird();
        return gpus.some(({ withheld }) => withheld !== "") && gpus;
      },
      { timeout: 60_000, interval: 250 },
    );
    expect(used).toMatchObject({ withheld: "foreign", reasons: [expect.stringContaining(user)] });
    expect(free).toMatchObject({ withheld: "", reasons: [] });

    const toolkit = { commandLine: "true" };
    const job = await mesh.submit({
      name: "all",
      nodeCount: 3,
      gpusPerNode: 2,
      customToolkitSettings: toolkit,
    });
    const { state, wait } = await mesh.client.job(job);
    expect(state).toBe("queued");
    expect(wait?.nodes.find(({ node }) => node === "n3")?.reason).toBe("1 of 2 GPUs is used by others");
    expect(other.exitCode).toBeNull();
    other.kill();
    await writeFakeNvidiaSmi(bin, { xml: samplePath(twoGpus) });
    await mesh.succeeded(job);
  });

  it("a job whose GPU is busy hangs only at near idle power, whether its ranks sleep or spin", async () => {
    const bin = join(folder, "bin-3");
    const useGpus = async (watts: number): Promise<void> => {
      const xml = join(folder, `use-${watts}.xml`);
      const busy = readSample(twoGpus).replaceAll(/(?<=<gpu_util>)[^<]*/g, "100 %");
      writeFileSync(xml, busy.replaceAll(/(?<=<\w*power_draw>)[^<]*/g, `${watts} W`));
      await writeFakeNvidiaSmi(bin, { xml });
    };
    await useGpus(240);
    const toolkit = { commandLine: "sleep 600" };
    // Longer than the interval between two samples.
    const job = { name: "waits", gpu: "A100:1", hangAfter: "PT12S", customToolkitSettings: toolkit };
    const environmentVariables = { PATH: `${bin}:/usr/bin:/bin` };
    const id = await mesh.submit({ ...job, environmentVariables });
    const now = () => mesh.client.job(id);
    const still = async (): Promise<string> => (await now()).attempts[0]?.parts[0]?.activity ?? "";
    await mesh.until(async () => (await still()) !== "", "a still process");
    expect((await now()).reason).toBe("");
    const [{ stacks } = { stacks: "" }] = await findStacks(mesh.client, await now());
    expect(stacks).toMatch(/^GPU [01]: 100 % in use, 240 W of 400\.00 W\nrank 0, pid \d+ waits, /);
    await useGpus(70);
    const spins = { commandLine: "nice sh -c 'while :; do :; done'" };
    const spinning = await mesh.submit({ ...job, onHang: "fail", customToolkitSettings: spins });
    expect((await mesh.client.wait(spinning)).reason).toMatch(/^it hung at /);
    await mesh.until(async () => (await now()).reason !== "", "the job to hang");
    expect((await now()).reason).toMatch(/^has done nothing since /);
    await writeFakeNvidiaSmi(bin, { xml: samplePath(twoGpus) });
    await mesh.client.cancel(id);
    await mesh.client.wait(id);
  });

  it("a GPU that fails under a job is shown with the reason, the job runs elsewhere, and the node's other GPUs stay in use", async () => {
    const finish = join(folder, "lost.finish");
    const commandLine = `while [ ! -e ${finish} ]; do sleep 0.05; done`;
    const job = await mesh.submit({ name: "loses", gpusPerNode: 2, customToolkitSettings: { commandLine } });
    await mesh.inState(job, "running");
    await writeFakeNvidiaSmi(join(folder, "bin-3"), { xml: samplePath(twoGpus), lost: [0] });
    await vi.waitFor(async () => expect(await gpusOfThird()).toMatchObject([{ healthy: false }, {}]), {
      timeout: 60_000,
      interval: 250,
    });
    const [lost, other] = await gpusOfThird();
    expect(lost).toMatchObject({
      uuid: uuids[2]?.[0],
      reasons: [expect.stringContaining("the GPU is lost")],
    });
    expect(other).toMatchObject({ uuid: uuids[2]?.[1], healthy: true });

    await mesh.until(async () => (await mesh.client.job(job)).attempts.length === 2, "another attempt");
    writeFileSync(finish, "");
    const { attempts } = await mesh.succeeded(job);
    expect(attempts.map(({ parts }) => parts[0]?.node)).toEqual(["n3", "n1"]);
    expect(attempts[0]?.reason).toMatch(/^GPU 0 of node n3 failed: the GPU is lost/);
    const small = { name: "small", gpu: "A100:1", customToolkitSettings: { commandLine: "true" } };
    await mesh.succeeded(await mesh.submit(small));
  });

  async function gpusOfThird() {
    const nodes = await mesh.client.nodes();
    return nodes.find(({ name }) => name === "n3")?.gpus ?? [];
  }

  function submitGang(name: string, line: string): Promise<number> {
    const script = join(folder, `${name}.sh`);
    writeFileSync(script, `${line}\n`);
    const toolkit = { pythonInterpreterPath: "/bin/sh", pythonScriptFilePath: script };
    return mesh.submit({ name, nodeCount: 2, gpusPerNode: 8, pyTorchSettings: toolkit });
  }

  async function expectAllSixteen(job: number): Promise<void> {
    const [one, two] = (await mesh.log(job))
      .trimEnd()
      .split("\n")
      .map((line) => line.split(" "));
    expect([one?.slice(0, 3), two?.slice(0, 3)]).toEqual([
      ["n1", "0", "8"],
      ["n2", "1", "8"],
    ]);
    expect([one?.[3]?.split(","), two?.[3]?.split(",")]).toEqual(uuids.slice(0, 2));
  }
});

/** In the order of the document. */
function uuidsIn(xml: string): readonly string[] {
  return [...xml.matchAll(/<uuid>(GPU-[^<]+)<\/uuid>/g)].map(([, uuid = ""]) => uuid);
}
