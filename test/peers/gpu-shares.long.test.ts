// Needs: shared data
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { TestMesh } from "../harness/test-mesh.ts";
import { writeFakeNvidiaSmi } from "./fake-nvidia-smi.ts";
import { samplePath } from "./nvidia-smi/samples.ts";

const t4 = "GPU-00000000-0000-0000-0000-000000000000";
/** The name that `nvidia-smi -L` gives this GPU on the machine of the sample. */
const a100 = "GPU-513536b6-7d19-9063-b049-1e69664bb298";
const migDevices = [0, 1, 2, 3].map((index) => `MIG-0000000${index}-feed`);

describe("a node with one GPU, and one whose GPU is split by MIG", () => {
  let folder = "";
  let mesh: TestMesh;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "gm-shares-"));
    const list = join(folder, "list.txt");
    const devices = migDevices.map((uuid, index) => `  MIG 1g.20gb     Device  ${index}: (UUID: ${uuid})`);
    writeFileSync(list, [`GPU 0: NVIDIA A100-SXM4-80GB (UUID: ${a100})`, ...devices, ""].join("\n"));
    const apps = join(folder, "apps.csv");
    writeFileSync(apps, "");
    await writeFakeNvidiaSmi(join(folder, "bin-1"), {
      xml: samplePath("xml/nvidia-k8stest-hw-qx-t4.xml"),
      apps,
    });
    await writeFakeNvidiaSmi(join(folder, "bin-2"), {
      xml: samplePath("xml/telegraf-a100-sxm4-v12.xml"),
      list,
      apps,
    });
    mesh = await TestMesh.start({
      daemons: 2,
      slots: 8,
      environment: (number) => ({ PATH: `${join(folder, `bin-${number}`)}:${process.env["PATH"] ?? ""}` }),
    });
  });
  afterAll(async () => {
    await mesh?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  /** A job that prints its GPU, appears as a compute process of that GPU, and ends on demand. */
  function submit(name: string, asked: object): Promise<number> {
    const apps = join(folder, "apps.csv");
    const commandLine = [
      'echo "$CUDA_VISIBLE_DEVICES $GPUMESH_GPU_FRACTION"',
      `case $CUDA_VISIBLE_DEVICES in MIG*) gpu=${a100};; *) gpu=${t4};; esac`,
      `echo "$gpu, $$, /bin/sh, 300" >>${apps}`,
      `while [ ! -e ${join(folder, name)} ]; do sleep 0.05; done`,
      `sed -i "/, $$,/d" ${apps}`,
    ].join("; ");
    return mesh.submit({ name, ...asked, customToolkitSettings: { commandLine } });
  }

  async function finish(name: string, id: number): Promise<string> {
    writeFileSync(join(folder, name), "");
    const { attempts } = await mesh.succeeded(id);
    expect(attempts, attempts[0]?.reason).toHaveLength(1);
    return (await mesh.log(id)).trimEnd();
  }

  it("two jobs that ask for half a GPU share one, and a third job waits for one of them", async () => {
    const half = { gpusPerNode: 0.5 };
    const [first, second] = [await submit("a", half), await submit("b", half)];
    await mesh.inState(first, "running");
    await mesh.inState(second, "running");
    const third = await submit("c", half);
    expect(await mesh.client.job(third)).toMatchObject({
      state: "queued",
      reason: expect.stringContaining(`no GPU has a free share of 0.5: in use by job ${first} `) as string,
    });
    const [node] = await mesh.client.nodes();
    expect(node?.gpus).toMatchObject([{ jobIds: [first, second], withheld: "" }]);

    const told = [await finish("a", first)];
    await mesh.inState(third, "running");
    told.push(await finish("b", second), await finish("c", third));
    expect(told).toEqual(Array(3).fill(`${t4} 0.5`));
  });

  it("each MIG device is given to one job", async () => {
    const names = ["d", "e", "f", "g", "h"];
    const jobs: number[] = [];
    for (const name of names) jobs.push(await submit(name, { gpu: "1g.20gb" }));
    const last = jobs.pop() ?? 0;
    for (const job of jobs) await mesh.inState(job, "running");
    expect(await mesh.client.job(last)).toMatchObject({
      state: "queued",
      reason: expect.stringContaining("no MIG device 1g.20gb is free") as string,
    });
    const nodes = await mesh.client.nodes();
    expect(nodes[1]?.gpus.map(({ uuid, jobIds }) => [uuid, ...jobIds])).toEqual(
      migDevices.map((uuid, index) => [uuid, jobs[index]]),
    );
    const told: string[] = [];
    for (const [index, job] of [...jobs, last].entries()) told.push(await finish(names[index] ?? "", job));
    expect(told).toEqual([...migDevices, migDevices[0]]);
  });

  it("programs that expect GPU numbers get them", async () => {
    const id = await submit("i", { gpu: "T4:1", gpuIds: "index" });
    await mesh.inState(id, "running");
    expect(await finish("i", id)).toBe("0");
  });
});
