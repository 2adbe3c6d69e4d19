import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { TestMesh } from "../harness/test-mesh.ts";

const JOBS = 500;
const MODEL_EVERY = 25;
const OUTPUT_BYTES = 400_000;
/** The default limits, but 200 times lower or less: output stays for 100 s, and takes at most this. */
const LIMIT_BYTES = 40_000_000;

let mesh: TestMesh;
afterAll(() => mesh?.stop());

it("keeps a real daemon's disk below its limit, and the daemon at its size", async () => {
  mesh = await TestMesh.start({
    daemons: 1,
    slots: 8,
    environment: () => ({
      NODE_OPTIONS: `--expose-gc --import ${join(import.meta.dirname, "../bench/soak/report-heap.js")}`,
    }),
    beforeStart: (daemon) => {
      const { bsize, blocks } = statfsSync(daemon.folder);
      daemon.configure({ keepOutputMs: 100_000, outputShare: (100 * LIMIT_BYTES) / (bsize * blocks) });
    },
  });
  const [daemon] = mesh.daemons;
  if (daemon === undefined) throw new Error("the mesh has no daemon");
  const used = (): number => {
    const folders = ["jobs", "ledger"].map((name) => join(daemon.folder, name));
    // du fails when a file goes while it counts, and prints the sums all the same.
    const lines = spawnSync("du", ["-s", "-B1", ...folders], { encoding: "utf8" })
      .stdout.trim()
      .split("\n");
    expect(lines).toHaveLength(folders.length);
    return lines.reduce((sum, line) => sum + Number(line.split("\t")[0]), 0);
  };
  const samples = join(daemon.folder, "soak.jsonl");
  /** After a full collection. The resident size varies by tens of MB with the allocator. */
  const heapMb = async (): Promise<number> => {
    writeFileSync(samples, "");
    await mesh.until(() => readFileSync(samples, "utf8").endsWith("\n"), "the daemon to measure its heap");
    return JSON.parse(readFileSync(samples, "utf8")).heapUsed / 1e6;
  };

  const run = async (count: number): Promise<readonly number[]> => {
    const submitted = await mesh.client.submitAll(
      Array.from({ length: count }, (_, n) => {
        const model = n % MODEL_EVERY === 0 ? "echo model > $AZ_BATCHAI_JOB_TEMP/model.pt; " : "";
        const commandLine = `${model}head -c ${OUTPUT_BYTES} /dev/zero | tr '\\\\0' x`;
        return {
          jobFile: JSON.stringify({ name: "many", slotsPerNode: 1, customToolkitSettings: { commandLine } }),
        };
      }),
    );
    const ids = submitted.map((job) => (job.kind === "submitted" ? job.jobId : 0));
    for (const id of ids) expect((await mesh.client.wait(id)).state).toBe("succeeded");
    return ids;
  };
  const first = await run(JOBS / 5);
  const before = await heapMb();
  const ids = [...first, ...(await run((4 * JOBS) / 5))];
  await mesh.until(() => used() < LIMIT_BYTES + 10_000_000, "the disk to be below its limit", 120_000);
  expect(await heapMb()).toBeLessThan(before + 10);
  const models = ids.filter((_, n) => (n < JOBS / 5 ? n : n - JOBS / 5) % MODEL_EVERY === 0);
  expect(models).toHaveLength(JOBS / MODEL_EVERY);
  for (const id of models)
    expect(existsSync(join(daemon.folder, `jobs/${id}.1/code/work/model.pt`)), `the model of job ${id}`).toBe(
      true,
    );
  await expect(mesh.log(first[0] ?? 0)).rejects.toThrow(
    /the output of attempt \d+\.1 is gone: the node deleted it/,
  );
});
