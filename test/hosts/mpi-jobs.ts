import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Job } from "../../cli/client/client.ts";
import { commandOf } from "../harness/test-daemon.ts";
import type { TestMesh } from "../harness/test-mesh.ts";
import type { Hosts } from "./hosts.ts";
import { startOnHosts, type MeshOnHosts } from "./mesh-on-hosts.ts";

const HOST_COUNT = 3;
const source = join(import.meta.dirname, "mpi-job.c");
/** The processes of a running MPI job other than its ranks. */
const HELPERS = /\/?(?:mpirun|mpiexec|orted|hydra_pmi_proxy|gpumesh-rsh)/;

/** Named by the suffix that Debian gives their programs. */
export const MPIS = ["openmpi", "mpich"] as const;
export type Mpi = (typeof MPIS)[number];

/** A mesh on three hosts with two CPU slots each, and MPI jobs with two ranks on each host. */
export class MpiJobs {
  readonly mesh: TestMesh;
  readonly hosts: Hosts;
  readonly stop: () => Promise<void>;
  #files = 0;

  private constructor({ mesh, hosts, stop }: MeshOnHosts) {
    this.mesh = mesh;
    this.hosts = hosts;
    this.stop = stop;
  }

  /** @param image the image in whose containers the jobs run; without it they run on the hosts directly */
  static async start(image?: string): Promise<MpiJobs> {
    const on = await startOnHosts(HOST_COUNT, 2, { image });
    try {
      const jobs = new MpiJobs(on);
      for (const mpi of MPIS) jobs.#install(mpi);
      return jobs;
    } catch (error) {
      await on.stop();
      throw error;
    }
  }

  /** Submits `mpi-job.c` with these arguments and this number of ranks. Each host gets a block of consecutive ranks. */
  submit(mpi: Mpi, words: string, processCount = 2 * HOST_COUNT): Promise<number> {
    return this.mesh.submit({
      name: `${mpi}-${words.split(" ", 1)[0]}`,
      nodeCount: HOST_COUNT,
      slotsPerNode: 2,
      environmentVariables: { PATH: `${this.#bin(mpi)}:$PATH` },
      customMpiSettings: { commandLine: `exec ${this.#program(mpi)} ${words}`, processCount },
    });
  }

  /** Starts a job that runs until `finish` is called. Resolves once all its ranks have started. */
  async begin(mpi: Mpi): Promise<{ readonly id: number; readonly finish: () => void }> {
    const file = join(this.mesh.dir, `finish-${(this.#files += 1)}`);
    const id = await this.submit(mpi, `until ${file}`);
    await this.mesh.until(async () => {
      const { state } = await this.mesh.client.job(id);
      return state === "running" && (await this.lines(id)).length === 2 * HOST_COUNT;
    }, "six ranks");
    return { id, finish: () => writeFileSync(file, "") };
  }

  /** Resolves when the job's first attempt is over. The result is the time (ms) since the mesh began to end it. */
  async firstEnd(id: number): Promise<number> {
    let beganAt: number | null = null;
    await this.mesh.until(async () => {
      const { state, attempts } = await this.mesh.client.job(id);
      if (state === "terminating") beganAt ??= performance.now();
      return (attempts[0]?.endedAtMs ?? 0) !== 0;
    }, "the end of the first attempt");
    return beganAt === null ? 0 : performance.now() - beganAt;
  }

  ended(id: number): Promise<Job> {
    return this.mesh.client.wait(id, { signal: AbortSignal.timeout(60_000) });
  }

  /** The lines that the job has printed, sorted. */
  async lines(id: number): Promise<readonly string[]> {
    const log = await this.mesh.log(id);
    return log
      .split("\n")
      .filter((line) => line !== "")
      .toSorted();
  }

  /** Ends the jobs that a failed test has left. */
  async cancelAll(): Promise<void> {
    const { jobs } = await this.mesh.client.jobs({ states: ["queued", "starting", "running"] });
    for (const { id } of jobs) {
      await this.mesh.client.cancel(id);
      await this.ended(id);
    }
  }

  /** The command lines of all MPI processes on the hosts, or of those among `pids`. */
  running(pids = this.hosts.processes()): readonly string[] {
    const commands = pids.map((pid) => commandOf(pid).replaceAll("\0", " "));
    return commands.filter((command) => HELPERS.test(command) || command.includes("mpi-job"));
  }

  /** Compiles the program, and makes a folder in which `mpirun` belongs to this MPI. */
  #install(mpi: Mpi): void {
    execFileSync(`mpicc.${mpi}`, ["-o", this.#program(mpi), source]);
    mkdirSync(this.#bin(mpi));
    writeFileSync(join(this.#bin(mpi), "mpirun"), `#!/bin/sh\nexec mpirun.${mpi} "$@"\n`, { mode: 0o755 });
  }

  #program(mpi: Mpi): string {
    return join(this.mesh.dir, `mpi-job-${mpi}`);
  }

  #bin(mpi: Mpi): string {
    return join(this.mesh.dir, `bin-${mpi}`);
  }
}
