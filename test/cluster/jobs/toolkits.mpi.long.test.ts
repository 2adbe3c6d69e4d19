// Needs: mpi
import { chmodSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Job } from "../../../cli/client/client.ts";
import { commandOf } from "../../harness/test-daemon.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

const jobs = join(import.meta.dirname, "../../harness/jobs");
/** The folder that the job files name for the programs. */
const installed = "/opt/gpumesh-test-jobs";

describe("Batch AI's job files, run for real", () => {
  let mesh: TestMesh;
  beforeAll(async () => {
    mesh = await TestMesh.start({ daemons: 3, slots: 2 });
  });
  afterAll(() => mesh?.stop());

  it("customMpiSettings: every rank runs under mpirun, in blocks over the nodes, and the sum is right", async () => {
    const job = await run("custom-mpi");
    expect(job).toMatchObject({ name: "custom-mpi", toolkit: "customMpi", nodeCount: 3 });
    expect(ranksIn(await mesh.log(job.id))).toEqual([
      "rank 0 of 5 on n1 sum 15",
      "rank 1 of 5 on n1 sum 15",
      "rank 2 of 5 on n2 sum 15",
      "rank 3 of 5 on n2 sum 15",
      "rank 4 of 5 on n3 sum 15",
    ]);
    expect(await mesh.log(job.id, "stderr")).toBe(`from ${jobs}\n`.repeat(5));
  });

  it("horovodSettings: every rank runs the script under mpirun", async () => {
    const job = await run("horovod");
    expect(job).toMatchObject({ name: "horovod", toolkit: "horovod" });
    expect(ranksIn(await mesh.log(job.id))).toEqual([
      "rank 0 of 4 on n1 sum 10",
      "rank 1 of 4 on n1 sum 10",
      "rank 2 of 4 on n2 sum 10",
      "rank 3 of 4 on n2 sum 10",
    ]);
  });

  it("customToolkitSettings: one command runs, and its own mpirun finds the gang's nodes", async () => {
    const job = await run("custom-toolkit");
    expect(job).toMatchObject({ name: "custom-toolkit", toolkit: "customToolkit" });
    expect(job.attempts[0]?.parts.map(({ node, commands }) => [node, commands])).toEqual([
      ["n1", ["task-0"]],
      ["n2", []],
    ]);
    expect(ranksIn(await mesh.log(job.id))).toEqual([
      "rank 0 of 4 on n1 sum 10",
      "rank 1 of 4 on n1 sum 10",
      "rank 2 of 4 on n2 sum 10",
      "rank 3 of 4 on n2 sum 10",
    ]);
  });

  it("pyTorchSettings: every rank runs on its node, with its number and the rendezvous", async () => {
    const job = await run("pytorch");
    expect(job).toMatchObject({ name: "pytorch", toolkit: "pyTorch" });
    expect(job.attempts[0]?.parts.map(({ commands }) => commands)).toEqual([
      ["task-0", "task-1"],
      ["task-2", "task-3"],
      ["task-4"],
    ]);
    expect(await mesh.log(job.id)).toBe(
      [
        "rank 0 of 5 at 0 2 0 n1 sum 10",
        "rank 1 of 5 at 1 2 0 n1 sum 10",
        "rank 2 of 5 at 0 2 1 n2 sum 10",
        "rank 3 of 5 at 1 2 1 n2 sum 10",
        "rank 4 of 5 at 0 1 2 n3 sum 10",
        "",
      ].join("\n"),
    );
  });

  it("tensorFlowSettings: the job ends with its workers, and its servers end with the job", async () => {
    const job = await run("tensorflow");
    expect(job).toMatchObject({ name: "tensorflow", toolkit: "tensorFlow" });
    expect(job.attempts[0]?.parts.map(({ commands }) => commands)).toEqual([
      ["task-0", "task-3"],
      ["task-1", "task-4"],
      ["task-2"],
    ]);
    expect((await mesh.log(job.id)).trimEnd().split("\n").toSorted()).toEqual([
      "ps 0",
      "ps 1",
      "worker 0, chief 0, heard 0 1",
      "worker 1, worker 0, heard 0 1",
      "worker 2, worker 1, heard 0 1",
    ]);
    const left = mesh.daemons.flatMap((daemon) => daemon.processes()).map(commandOf);
    expect(left.filter((command) => command.includes("parameter_server.py"))).toEqual([]);
  });

  it.skipIf(process.getuid?.() !== 0)(
    "ranks under mpirun run as the job's user, on every node (as root)",
    async () => {
      chmodSync(mesh.dir, 0o755);
      const customMpiSettings = { commandLine: "id -un", processCount: 2 };
      const gang = { nodeCount: 2, slotsPerNode: 1, runAs: "nobody" };
      const job = await mesh.succeeded(await mesh.submit({ name: "whoami", ...gang, customMpiSettings }));
      expect(await mesh.log(job.id)).toBe("nobody\nnobody\n");
    },
  );

  it("ranks under mpirun have the job's secrets, on every node", async () => {
    const customMpiSettings = { commandLine: 'echo "$KEY"', processCount: 2 };
    const gang = { nodeCount: 2, slotsPerNode: 1, secrets: { KEY: "a$TMP" } };
    const job = await mesh.succeeded(await mesh.submit({ name: "secret", ...gang, customMpiSettings }));
    expect(await mesh.log(job.id)).toBe("a$TMP\na$TMP\n");
  });

  it("a rank that fails under mpirun fails the job, with its exit code", async () => {
    const text = jobText("custom-mpi").replace("exec /usr/bin/python3", "exit 3; exec /usr/bin/python3");
    const job = await mesh.client.wait(await submitText(text));
    expect(job).toMatchObject({ state: "failed", exitCode: 3 });
    expect(await mesh.log(job.id, "stderr")).toContain("a non-zero exit code");
  });

  it("a rank with an exception under mpirun is named with the exception", async () => {
    const lines = [
      "from mpi4py import MPI",
      "assert MPI.COMM_WORLD.rank != 2, 'no data'",
      "MPI.COMM_WORLD.barrier()",
    ];
    const commandLine = `/usr/bin/python3 -m mpi4py -c "${lines.join("\n")}"`;
    const customMpiSettings = { commandLine, processCount: 4 };
    const job = await mesh.client.wait(await mesh.submit({ nodeCount: 2, customMpiSettings }));
    expect(job.reason).toMatch(/^task-0 on node n\d exited with code 1: rank 2: AssertionError: no data$/);
  });

  it("ranks under mpirun have a grace period to save their work before they end", async () => {
    const begun = join(mesh.dir, "begun");
    const save = "trap 'sleep 2; echo saved; exit 0' TERM";
    const commandLine = `${save}; echo >>${begun}; while :; do sleep 0.1; done`;
    const customMpiSettings = { commandLine, processCount: 4 };
    const id = await mesh.submit({ name: "saves", nodeCount: 2, customMpiSettings });
    await mesh.until(() => existsSync(begun) && readFileSync(begun).length === 4, "all ranks");
    await mesh.client.cancel(id);
    await mesh.client.wait(id);
    expect(await mesh.log(id)).toBe("saved\n".repeat(4));
  });

  it("a cancelled mpirun leaves no rank on any node", async () => {
    const text = jobText("custom-mpi").replace("allreduce.py", `allreduce.py ${join(mesh.dir, "never")}`);
    const id = await submitText(text);
    await mesh.until(async () => {
      const { state } = await mesh.client.job(id);
      return state === "running" && (await mesh.log(id)).split("\n").length === 6;
    }, "the ranks' sums");
    await mesh.client.cancel(id);
    expect((await mesh.client.wait(id)).state).toBe("cancelled");
    const left = mesh.daemons.flatMap((daemon) => daemon.processes()).map(commandOf);
    expect(left.filter((command) => /allreduce\.py|orted|mpirun|gpumesh-rsh/.test(command))).toEqual([]);
  });

  async function run(name: string): Promise<Job> {
    return mesh.succeeded(await submitText(jobText(name)));
  }

  async function submitText(text: string): Promise<number> {
    const result = await mesh.client.submit(text);
    if (result.kind === "faults") throw new Error(JSON.stringify(result.faults));
    return result.jobId;
  }
});

/** The unchanged job file, except for the folder of the programs. */
function jobText(name: string): string {
  const text = readFileSync(join(jobs, `${name}.json`), "utf8");
  if (!text.includes(installed)) throw new Error(`${name}.json does not name ${installed}`);
  return text.replaceAll(installed, jobs);
}

/** The lines of allreduce.py in rank order, without the host name, which is the same for all. */
function ranksIn(log: string): readonly string[] {
  return log
    .trimEnd()
    .split("\n")
    .toSorted()
    .map((line) => line.replace(/ at \S+/, ""));
}
