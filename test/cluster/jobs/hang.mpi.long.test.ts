// Needs: mpi
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findStacks } from "../../../cli/commands/job/stacks.ts";
import { SYSTEM_PYTHON } from "../../machine.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

const gpumesh = async (...words: readonly string[]): Promise<string> =>
  (await promisify(execFile)(process.execPath, [cliProgram, ...words])).stdout;
const program = join(import.meta.dirname, "../../harness/jobs/idle_ranks.py");

/** mpirun starts rank 1 on another node than the one it runs on. */
describe("an MPI job of two nodes", () => {
  let mesh: TestMesh;
  beforeAll(async () => {
    mesh = await TestMesh.start({ daemons: 2, slots: 1 });
    process.env["GPUMESH_CONTEXT"] = mesh.contextDir;
  });
  afterAll(() => mesh?.stop());

  it.each([0, 1])(
    "does not count as hanging while only rank %i computes, but does after that",
    async (busy) => {
      const idle = 1 - busy;
      const end = join(mesh.dir, `end-${busy}`);
      const commandLine = `${SYSTEM_PYTHON} ${program} ${busy} ${end}`;
      const id = await mesh.submit({
        nodeCount: 2,
        hangAfter: "PT4S",
        customMpiSettings: { commandLine, processCount: 2 },
      });
      const part = async (rank: number): Promise<string> =>
        (await mesh.client.job(id)).attempts[0]?.parts[rank]?.activity ?? "";
      await mesh.until(async () => (await part(idle)) !== "", "the idle rank to be named");
      expect(await part(idle)).toMatch(new RegExp(`^no output or CPU time from rank ${idle} since \\S+Z$`));
      expect(await part(busy)).toBe("");
      expect((await mesh.client.job(id)).reason).toMatch(
        /^no output .* on node n\d; other nodes are still active; see /,
      );

      writeFileSync(end, "");
      const hangs = async (): Promise<boolean> =>
        (await mesh.client.job(id)).reason.startsWith("has done nothing");
      await mesh.until(hangs, "the job to hang");
      const shown = await gpumesh("job", "show", String(id));
      expect(shown).toMatch(
        /^job \d+ \(job\) is running: has done nothing since \S+Z: no output, checkpoint or computation; see gpumesh job stacks \d+\n/,
      );
      expect(shown).toMatch(
        /\n1 +n\d .* no output or CPU time from rank 0 since .*\n +n\d .* from rank 1 since /,
      );
      const stacks = await gpumesh("job", "stacks", String(id));
      expect(stacks).toMatch(/^node n\d:\n(?:.*\n)*rank 0, pid (?:.*\n)*\nnode n\d:\n(?:.*\n)*rank 1, pid /);
      await mesh.client.cancel(id);
      await mesh.client.wait(id);
    },
  );

  it("reports a failed rank while the others wait for it", async () => {
    const code =
      "from mpi4py import MPI; assert MPI.COMM_WORLD.rank != 1, 'no data'; MPI.COMM_WORLD.barrier()";
    const commandLine = `${SYSTEM_PYTHON} -c "${code}"`;
    const customMpiSettings = { commandLine, processCount: 2 };
    const id = await mesh.submit({ nodeCount: 2, hangAfter: "PT4S", customMpiSettings });
    const reason = async (): Promise<string> => (await mesh.client.job(id)).reason;
    await mesh.until(async () => (await reason()).includes("AssertionError: no data"), "the failed rank");
    expect(await reason()).toMatch(/^a rank seems to have failed, and the others wait for it: /);
    await mesh.client.cancel(id);
    await mesh.client.wait(id);
  });

  it("shows its stacks on both nodes, even if its own command line calls mpirun", async () => {
    const commandLine = `mpirun -np 2 ${SYSTEM_PYTHON} ${program} 0 /`;
    const id = await mesh.submit({ nodeCount: 2, customToolkitSettings: { commandLine } });
    await mesh.inState(id, "running");
    const nodes = async (): Promise<readonly string[]> =>
      (await findStacks(mesh.client, await mesh.client.job(id), 1)).map(({ node }) => node);
    await mesh.until(async () => (await nodes()).length > 0, "rank 1 to run");
    expect(await nodes()).toEqual([(await mesh.client.job(id)).attempts[0]?.parts[1]?.node]);
    await mesh.client.cancel(id);
  });
});
