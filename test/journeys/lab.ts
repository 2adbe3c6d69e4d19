import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Job } from "../../cli/client/client.ts";
import { nextMessage, startTied, type TiedProcess } from "../bench/raft/tied-process.ts";
import { untilOrThrow } from "../harness/test-daemon.ts";
import { joinLineIn, makeArchive } from "../install/archive.ts";
import { debianWith } from "../install/clean-debian.ts";
import { CleanMachines, MAKE_FUSE, type CleanMachine } from "../install/clean-machines.ts";
import { parseJsonOutput } from "../install/json-output.ts";
import { FRAMEWORKS_PREFIX, OPEN_MPI_5_PREFIX } from "../machine.ts";
import { simulateGpus } from "./simulate-gpus.ts";

const VOTERS = ["host-1", "host-2", "host-3"] as const;
const WORKERS = ["host-4", "host-5", "host-6"];
const LAPTOP = "host-7";
const ELECTION_MS_MAX = 120_000;
const metadataProgram = fileURLToPath(import.meta.resolve("./metadata-server.ts"));

interface LabOptions {
  /** Only the laptop has the environment. */
  readonly emptyNodes?: boolean;
  /** The workers can mount each other's folders. */
  readonly sshfs?: boolean;
  /** The workers are spot VMs, each with a metadata server on its own loopback. */
  readonly spot?: boolean;
  /** How many simulated GPUs each worker has. */
  readonly gpus?: number;
  /** All machines also have Open MPI 5. */
  readonly openMpi?: boolean;
  /** More folders that all machines can read, and packages of Debian that they have. */
  readonly lent?: readonly string[];
  readonly packages?: readonly string[];
  /** The folders at which each machine has a further disk. */
  readonly extraDisks?: readonly string[];
}

/**
 * A mesh as a team has it, installed from the archive on clean machines with systemd. Three voters have a pool of their
 * own, so jobs run on three workers that have never voted. A contributor works on a laptop, which is no node. All
 * machines have the conda environment with the frameworks, and share no other files.
 */
export class Lab {
  readonly #all: CleanMachines;
  readonly #metadataServers = new Map<string, TiedProcess>();

  /** Leaves nothing behind if it rejects. */
  static async start({
    emptyNodes = false,
    sshfs = false,
    spot = false,
    gpus = 0,
    openMpi = false,
    lent = [],
    packages = sshfs ? ["sshfs"] : [],
    extraDisks = [],
  }: LabOptions = {}): Promise<Lab> {
    const count = [...VOTERS, ...WORKERS, LAPTOP].length;
    const disks = packages.length > 0 ? { layers: [await debianWith(packages)] } : {};
    const prefixes = [FRAMEWORKS_PREFIX, ...lent, ...(openMpi ? [OPEN_MPI_5_PREFIX] : [])];
    const lab = new Lab(await CleanMachines.boot(count, "systemd", prefixes, { ...disks, extraDisks }));
    try {
      if (emptyNodes)
        for (const name of [...VOTERS, ...WORKERS])
          await lab.machine(name).does(`sudo umount ${FRAMEWORKS_PREFIX} && sudo rmdir ${FRAMEWORKS_PREFIX}`);
      if (sshfs) for (const worker of lab.workers) await worker.does(MAKE_FUSE);
      if (gpus > 0) for (const worker of lab.workers) await simulateGpus(worker, gpus);
      lab.#copyArchive();
      await lab.#installMesh(spot);
      await lab.#logIn();
      return lab;
    } catch (error) {
      await lab.remove();
      throw error;
    }
  }

  private constructor(all: CleanMachines) {
    this.#all = all;
  }

  /** The machine with the owner's credentials. */
  get owner(): CleanMachine {
    return this.machine(VOTERS[0]);
  }

  get laptop(): CleanMachine {
    return this.machine(LAPTOP);
  }

  get nodes(): readonly string[] {
    return [...VOTERS, ...WORKERS];
  }

  get workers(): readonly CleanMachine[] {
    return WORKERS.map((name) => this.machine(name));
  }

  machine(name: string): CleanMachine {
    const found = this.#all.machines.find((_, index) => name === `host-${index + 1}`);
    if (found === undefined) throw new Error(`there is no machine ${name}`);
    return found;
  }

  /**
   * Makes a new copy of a folder of `projects` on the laptop. Returns the contributor's shell, which is in that copy and
   * has the environment activated.
   */
  async checkOut(project: string): Promise<CleanMachine["does"]> {
    const machine = this.machine(LAPTOP);
    machine.copyIn(join(import.meta.dirname, "projects", project), `/srv/${project}`);
    const folder = (await machine.does("mktemp -d -p ~")).trim();
    await machine.does(`cp -rT /srv/${project} ${folder}`);
    const activate = `eval "$(micromamba shell hook --shell bash)" && micromamba activate ${FRAMEWORKS_PREFIX}`;
    return (line, onOutput) => machine.does(`${activate} && cd ${folder} && ${line}`, onOutput);
  }

  /** Returns the shell of a further contributor, on the same laptop. */
  async addContributor(name: string): Promise<CleanMachine["does"]> {
    const shell: CleanMachine["does"] = (line, onOutput) =>
      this.laptop.does(`export GPUMESH_CONTEXT=~/${name} && ${line}`, onOutput);
    await shell(await this.#invite(name));
    return shell;
  }

  async job(name: string): Promise<Job> {
    return parseJsonOutput(await this.machine(LAPTOP).does(`gpumesh job show ${name} --output json`)) as Job;
  }

  /** An ordinary training must get none. */
  async listFolderWarnings(job: string): Promise<readonly string[]> {
    const { checkpoint } = await this.job(job);
    if (checkpoint === null) throw new Error(`job ${job} was removed`);
    return checkpoint.problem.split("\n").filter((line) => line.includes("the shared folder"));
  }

  /** The job, the events and the logs of the daemons that still run, for the reader of a failed test. */
  async diagnose(job: string): Promise<string> {
    const outputs = await Promise.all([
      this.machine(LAPTOP).type(`gpumesh job show ${job}; gpumesh events`),
      ...[...VOTERS, ...WORKERS].map((name) =>
        this.machine(name).type("hostname; sudo journalctl --unit gpumesh --output cat --lines 25"),
      ),
    ]);
    return outputs.map(({ output }) => output).join("\n");
  }

  /** Drops all packets from and to these machines, until `heal`. */
  isolate(names: readonly string[]): void {
    const numbers = this.#all.machines.map((_, index) => index + 1);
    for (const one of numbers.filter((number) => names.includes(`host-${number}`)))
      for (const other of numbers.filter((number) => number !== one)) {
        this.#all.hosts.cut(one, other);
        this.#all.hosts.cut(other, one);
      }
  }

  heal(): void {
    this.#all.hosts.heal();
  }

  /** Whether there is a leader, and no node is lost. */
  async isWhole(): Promise<boolean> {
    const { code, output } = await this.owner.type("gpumesh node list");
    return code === 0 && !/lost|no heartbeat, but/.test(output);
  }

  /** Gives a spot worker the notice that it will be taken away. */
  announceEviction(name: string, endsAt: Date): void {
    const server = this.#metadataServers.get(name);
    if (server === undefined) throw new Error(`${name} is no spot VM`);
    server.child.send(endsAt.getTime());
  }

  async remove(): Promise<void> {
    for (const server of this.#metadataServers.values()) await server.stop();
    await this.#all.remove();
  }

  #copyArchive(): void {
    const archive = makeArchive();
    for (const machine of [this.owner, this.machine(LAPTOP)]) machine.copyIn(archive, "/srv/gpumesh");
    rmSync(archive, { recursive: true });
  }

  async #installMesh(spot: boolean): Promise<void> {
    const line = joinLineIn(await this.owner.does("sudo sh /srv/gpumesh/install.sh init --pool voters"));
    await this.owner.does(`gpumesh mesh set --voters-max ${VOTERS.length}`);
    await Promise.all(VOTERS.slice(1).map((name) => this.machine(name).does(`${line} --pool voters`)));
    await untilOrThrow(
      () => this.#hasAllVoters(),
      ELECTION_MS_MAX,
      () => `${VOTERS.join(", ")} vote`,
    );
    await Promise.all(
      WORKERS.map(async (name) => {
        const cloud = spot ? ` --spot --cloud aws --metadata-url ${await this.#serveMetadata(name)}` : "";
        await this.machine(name).does(line + cloud);
      }),
    );
  }

  /** Returns the URL of the machine's new metadata server. */
  async #serveMetadata(name: string): Promise<string> {
    const onHost = this.#all.hosts.inNetwork(this.#all.machines.indexOf(this.machine(name)) + 1);
    const server = startTied([...onHost, process.execPath, metadataProgram], {
      logFile: "/dev/null",
      ipc: true,
    });
    this.#metadataServers.set(name, server);
    return String(await nextMessage(server, `the metadata server of ${name}`));
  }

  async #hasAllVoters(): Promise<boolean> {
    const status = await this.owner.does("gpumesh status --output json");
    return (parseJsonOutput(status) as { voters: readonly string[] }).voters.length === VOTERS.length;
  }

  async #logIn(): Promise<void> {
    const machine = this.machine(LAPTOP);
    const micromamba = execFileSync("sh", ["-c", 'realpath "$(command -v micromamba)"'], {
      encoding: "utf8",
    });
    machine.copyIn(micromamba.trim(), "/usr/local/bin/micromamba");
    await machine.does("sudo ln -s /srv/gpumesh/bin/gpumesh /usr/local/bin");
    await machine.does(await this.#invite("researcher"));
  }

  /** Returns the line with which the new contributor logs in. */
  async #invite(name: string): Promise<string> {
    const invitation = await this.owner.does(`gpumesh user create ${name} --role contributor`);
    const line = /gpumesh login \S+/.exec(invitation)?.[0];
    if (line === undefined) throw new Error(`there is no line to log in with: ${invitation}`);
    return line;
  }
}
