import { describe, expect, it } from "vitest";
import { TestBench } from "../../cli.fixture.ts";

const bench = new TestBench();

describe("gpumesh job layout", () => {
  it("prints the processes of each component", async () => {
    const file =
      "components: {gen: {command: serve, ready: port}, train: {command: train, nodes: 2, everyNode: true}}";
    const { stdout } = await bench.run(["job", "layout", "-f", "-"], file);
    expect(stdout.match(/^\w+(?=: .* on node)/gm)).toEqual(["train", "train", "gen"]);
  });

  it("prints, without a mesh, what a job would run on which node", async () => {
    const file = "{nodeCount: 2, customMpiSettings: {commandLine: python3 /t.py, processCount: 3}}";
    const layout = (nodes: string, ...more: readonly string[]) =>
      bench.run(["job", "layout", "-f", "-", "--nodes", nodes, ...more], file);
    const { stdout } = await layout("10.0.0.4:2,[fd00::5]:2", "--output", "json");
    const { processes } = JSON.parse(stdout) as { readonly processes: readonly object[] };
    expect(processes).toMatchObject([
      { node: "10.0.0.4", name: "mpirun", stdout: expect.stringMatching(/stdout\.txt$/) as string },
      { node: "10.0.0.4", name: "rank 0", argv: ["/bin/sh", "-c", "python3 /t.py"] },
      { node: "10.0.0.4", name: "rank 1" },
      { node: "fd00::5", name: "rank 2", environment: { AZ_BATCHAI_NUM_GPUS: "2" } },
    ]);
    expect((await layout("a:1,b:1")).stdout).toMatch(/^rank 2 on b\n {2}runs {4}python3 \/t\.py\n/m);
    const { stdout: table } = await layout("a:1,b:1");
    expect(table).toMatch(/^mpirun on a\n {2}runs {4}mpirun -np 3 /);
    expect(table.match(/^ {2}GPUMESH_NODE=.$/gm)).toHaveLength(4);
    expect(table.match(/^ {2}GPUMESH_NODES=a,b$/gm)).toHaveLength(1);
    const elastic = "{nodeCount: 3, minNodeCount: 2, launch: {torchrun: {script: t.py}}}";
    expect((await bench.run(["job", "layout", "-f", "-", "--nodes", "a:1,b:1"], elastic)).stdout).toMatch(
      / PET_NNODES=2\n/,
    );
    expect(await layout("a:1,b:1,c:1")).toEqual({
      ...(await layout("a:1,b:1")),
      stderr: "the job's nodeCount is 2, but --nodes lists 3: the job gets the first 2\n",
    });
    const asAsked = await bench.run(
      ["job", "layout", "-"],
      "{gpusPerNode: 2, launch: {torchrun: {script: t.py}}}",
    );
    expect(asAsked.stdout).toMatch(/^node 0 on node1\n[^]* PET_NPROC_PER_NODE=2\n/);
    expect(await layout("a:1")).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining("nodeCount is 2") as string,
    });
    expect(await layout("a,b")).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining("address:GPUs") as string,
    });
  });
});
