// Needs: mpi
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { commandOf, isRemoteShell } from "../harness/test-daemon.ts";
import { TestMesh } from "../harness/test-mesh.ts";

const standIns = join(import.meta.dirname, "../harness/stand-ins");

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 3, slots: 2 });
});
afterAll(() => mesh?.stop());

describe("the stand-in for Open MPI 5, which ends in an order that the test chooses", () => {
  const make = "open-mpi-5";

  it("does not count as successful if an agent was killed, even if mpirun exits with 0", async () => {
    const finish = join(mesh.dir, `finish-${make}`);
    const id = await submit(`echo ${rank}; while [ ! -e ${finish} ]; do sleep 0.05; done`);
    await mesh.inState(id, "running");
    await mesh.until(async () => linesOf(await mesh.log(id)).length === 5, "five ranks");
    const processes = mesh.daemons.flatMap((daemon) => daemon.processes());
    const agent = processes.find(isRemoteShell);
    if (agent === undefined) throw new Error(`no agent runs: ${processes.map(commandOf).join("\n")}`);
    // If the daemon does not run in between, it sees both ends at once, and mpirun's first, because that folder changed
    // first.
    const head = mesh.daemon("n1");
    const mpirun = join(head.folder, `executor/parts/${id}.1/commands/task-0`);
    head.pause();
    writeFileSync(join(mpirun, "change"), "");
    process.kill(agent, "SIGKILL");
    await mesh.until(() => existsSync(join(mpirun, "exit")), "its end").finally(() => head.resume());
    await mesh.until(async () => (await mesh.client.job(id)).attempts[0]?.endedAtMs !== 0, "its end");
    writeFileSync(finish, "");
    const job = await mesh.client.wait(id);
    expect([job.state, job.attempts.length]).toEqual(["succeeded", 2]);
    expect(runningRanks()).toEqual([]);
  });

  const rank = "$OMPI_COMM_WORLD_RANK";

  function submit(commandLine: string): Promise<number> {
    return mesh.submit({
      name: make,
      nodeCount: 3,
      slotsPerNode: 2,
      environmentVariables: { PATH: `${join(standIns, make)}:$PATH` },
      customMpiSettings: { commandLine, processCount: 5 },
    });
  }

  function runningRanks(): readonly string[] {
    const commands = mesh.daemons.flatMap((daemon) => daemon.processes()).map(commandOf);
    return commands.filter((command) => /mpirun|mpi-proxy|gpumesh-rsh|sleep/.test(command));
  }
});

function linesOf(log: string): readonly string[] {
  return log
    .split("\n")
    .filter((line) => line !== "")
    .toSorted();
}
