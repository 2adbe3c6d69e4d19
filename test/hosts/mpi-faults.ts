import assert from "node:assert/strict";
import { isPaused, isRemoteShell } from "../harness/test-daemon.ts";
import type { Mpi, MpiJobs } from "./mpi-jobs.ts";

/**
 * A fault for an MPI job on three hosts with two ranks each. Throws unless the job reacts correctly. Resolves with
 * the time (ms) from when the mesh begins to end the first attempt until that attempt is over. That is 0 for a job
 * that ends by itself.
 */
type Fault = (jobs: MpiJobs, mpi: Mpi) => Promise<number>;

const RANKS = [0, 1, 2, 3, 4, 5];

/** The faults by their names. */
export const mpiFaults = (broadcastMiB = 1_024): Readonly<Record<string, Fault>> => ({
  "a sum over all ranks, each with its own node's environment": async (jobs, mpi) => {
    const id = await jobs.submit(mpi, "sum");
    await jobs.mesh.succeeded(id);
    const nodes = [1, 1, 2, 2, 3, 3];
    assert.deepEqual(
      await jobs.lines(id),
      RANKS.map((rank) => `rank ${rank} of 6 on n${nodes[rank]} at host-${nodes[rank]} sum 21`),
    );
    return 0;
  },

  [`${broadcastMiB} MiB sent to all`]: async (jobs, mpi) => {
    const id = await jobs.submit(mpi, `broadcast ${broadcastMiB}`, 3);
    await jobs.mesh.succeeded(id);
    const words = `of 3 has ${broadcastMiB} MiB, 0 words wrong`;
    assert.deepEqual(
      await jobs.lines(id),
      [0, 1, 2].map((rank) => `rank ${rank} ${words}`),
    );
    return 0;
  },

  "a rank that exits with 3": async (jobs, mpi) => {
    const id = await jobs.submit(mpi, "exit 3");
    const endingMs = await jobs.firstEnd(id);
    const { state, exitCode } = await jobs.ended(id);
    assert.equal(state, "failed");
    // The exit code of MPICH's mpirun combines the bits of all exit codes, including those of ranks that it ends
    // itself.
    if (mpi === "openmpi") assert.equal(exitCode, 3);
    return endingMs;
  },

  "what stands in for ssh is killed": async (jobs, mpi) => {
    const { id, finish } = await jobs.begin(mpi);
    const agents = jobs.hosts.processes().filter(isRemoteShell);
    const ending = jobs.firstEnd(id);
    process.kill(agents[0] ?? 0, "SIGKILL");
    const endingMs = await ending;
    finish();
    // MPICH would wait for ever, so the mesh ends the attempt, and does not charge the job. Open MPI fails by itself, unless it is slow.
    const { state } = await jobs.ended(id);
    if (mpi === "mpich" || state !== "failed") assert.equal(state, "succeeded");
    return endingMs;
  },

  "a daemon is killed and starts again": async (jobs, mpi) => {
    const { id, finish } = await jobs.begin(mpi);
    const [, second] = jobs.mesh.daemons;
    await second?.kill();
    await second?.start();
    finish();
    assert.equal((await jobs.mesh.succeeded(id)).attempts.length, 1);
    assert.equal((await jobs.lines(id)).length, 12);
    return 0;
  },

  "a host is cut off, and comes back": async (jobs, mpi) => {
    const { id, finish } = await jobs.begin(mpi);
    const ending = jobs.firstEnd(id);
    for (const other of [1, 2]) {
      jobs.hosts.cut(3, other);
      jobs.hosts.cut(other, 3);
    }
    const endingMs = await ending;
    // The ranks of the lost host stay paused until it hears that the attempt is over.
    const paused = jobs.hosts.processes(3).filter(isPaused);
    assert.deepEqual(jobs.running(jobs.hosts.processes().filter((pid) => !paused.includes(pid))), []);
    jobs.hosts.heal();
    finish();
    const { attempts } = await jobs.mesh.succeeded(id);
    assert.equal(attempts.length, 2, attempts.map(({ reason }) => reason).join("; "));
    await jobs.mesh.untilWhole();
    return endingMs;
  },
});
