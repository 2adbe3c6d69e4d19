import { mount } from "./simulated-node.ts";
import { Agent } from "../../../daemon/agent/agent.ts";
import { Lease } from "../../../daemon/agent/link/lease.ts";
import type { AssignedEntry } from "../../../daemon/agent/ledger.ts";
import type { Readiness } from "../../../daemon/agent/part/hooks/hook.ts";
import { inquire } from "../../../daemon/leader/inquiry.ts";
import { Leader } from "../../../daemon/leader/leader.ts";
import type { MachineMaker } from "../../../daemon/leader/machines.ts";
import type { SessionStream } from "../../../daemon/leader/sessions.ts";
import { Directory } from "../../../daemon/mesh/members/directory.ts";
import type { Member } from "../../../daemon/mesh/members/directory.ts";
import type { Peers } from "../../../daemon/mesh/peers.ts";
import { answerPings, Witness } from "../../../daemon/mesh/witness/witness.ts";
import { DataFolder } from "../../../daemon/setup/data-folder.ts";
import type { MarkRequest__Output } from "../../../proto/gen/gpumesh/v1/MarkRequest.ts";
import type { NodeFault } from "../../../model/node/node.ts";
import { testFacts } from "../../../state/testing/cluster.fixture.ts";
import type { TestMachine } from "../../../state/testing/cluster.fixture.ts";
import type { Clock } from "../clock.ts";
import type { MachineClock } from "../machine-clock.ts";
import { Process } from "../process.ts";
import type { Random } from "../random.ts";
import type { Verdict } from "../verdict.ts";
import type { CallEnd, Method } from "./call.ts";
import type { Consensus } from "./consensus.ts";
import { FileDisk } from "./file-disk.ts";
import type { FileDiskRates } from "./file-disk.ts";
import { Kernel } from "./kernel.ts";
import type { KernelOptions } from "./kernel.ts";
import type { ModelStore } from "./model-store.ts";
import type { MeshNetwork } from "./network.ts";
import type { Saves } from "./saves.ts";
import type { JobStorage } from "../../../daemon/agent/part/job-storage.ts";
import { fullStorage } from "../../../daemon/agent/testing/job-storage.fixture.ts";

export interface MeshNodeOptions extends Pick<
  KernelOptions,
  "clock" | "machine" | "programOf" | "rates" | "truth"
> {
  readonly random: Random;
  readonly verdict: Verdict;
  readonly network: MeshNetwork;
  readonly consensus: Consensus;
  readonly disk: FileDiskRates;
  readonly hardware: TestMachine;
  /** The members that it knows before it runs for the first time. */
  readonly members: readonly Member[];
  /** How its daemon makes machines while it leads. */
  readonly makerFor: (process: Process) => MachineMaker;
  readonly saves: () => Saves;
  /** Its leader copies results, and stops jobs at their marks. */
  readonly callsPeers: boolean;
  /** Called when the mesh refuses its daemon for good. */
  readonly onLeftBehind: (reason: string) => void;
  /** Called when a leader asks the witnesses about this node. */
  readonly onInquiry: (name: string) => void;
  readonly log: (line: string) => void;
}

/** The parts of a running daemon. */
interface Daemon {
  readonly process: Process;
  readonly kernel: Kernel;
  readonly peers: Peers;
  readonly directory: Directory;
  readonly witness: Witness;
  agent: Agent | null;
  store: ModelStore | null;
  leader: Leader | null;
}

/** A machine with its daemon: the product's agent and leader, assembled as in `daemon/main`. */
export class MeshNode {
  readonly name: string;
  readonly machine: MachineClock;
  readonly disk: FileDisk;
  readonly #options: MeshNodeOptions;
  readonly #clock: Clock;
  readonly #folder: DataFolder;
  #kernel: Kernel | null = null;
  #boots = 0;
  #notice: NodeFault | null = null;
  readonly #hardware: TestMachine;
  #wellSince = 0;
  /** When its daemon was stopped, in virtual ms. */
  readonly #pauses: { readonly from: number; to: number }[] = [];
  #process: Process | null = null;
  /** Null until the daemon has read its data folder. */
  #daemon: Daemon | null = null;

  constructor(name: string, options: MeshNodeOptions) {
    this.name = name;
    this.machine = options.machine;
    this.#options = options;
    this.#hardware = options.hardware;
    this.#clock = options.clock;
    this.disk = new FileDisk(options.random.fork("disk"), options.disk, () => this.process);
    this.#folder = new DataFolder(mount(name, this.disk));
    this.boot();
  }

  get process(): Process | null {
    return this.#process;
  }

  /** Null if the daemon does not run, or is no raft member. */
  get store(): ModelStore | null {
    return this.#daemon?.store ?? null;
  }

  get isUp(): boolean {
    return this.#kernel !== null;
  }

  get number(): number {
    return this.#options.members.find((member) => member.name === this.name)?.number ?? 0;
  }

  /** The virtual time in ms since which its daemon runs undisturbed; Infinity while it does not. */
  get wellSince(): number {
    const { process } = this;
    return process === null || process.isPaused ? Infinity : this.#wellSince;
  }

  /** For how long its daemon has been stopped since then. */
  pausedMsSince(since: number): number {
    const { now } = this.#clock;
    return this.#pauses.reduce((sum, { from, to }) => {
      return sum + Math.max(0, Math.min(to, now) - Math.max(from, since));
    }, 0);
  }

  /** Switches the machine on and starts the daemon. */
  boot(): void {
    if (this.#kernel !== null) return;
    this.#boots++;
    const { clock, machine, random, truth, programOf, rates } = this.#options;
    this.#kernel = new Kernel({
      node: this.name,
      clock,
      machine,
      random: random.fork(`boot ${this.#boots}`),
      truth,
      programOf,
      rates,
    });
    this.start();
  }

  /** Its cloud announces something, or it has a fault, which its daemon passes on. */
  hear(notice: NodeFault): void {
    this.#notice = notice;
    this.process?.post("io", 0, () => this.#daemon?.agent?.factsChanged());
  }

  /** Cuts the machine's power for this time; Infinity for ever. */
  loseSupply(downMs: number): void {
    if (this.#kernel === null) return;
    this.#end(false);
    this.#options.network.loseSupply(this.name);
    this.#kernel.powerOff();
    this.#kernel = null;
    this.disk.losePower();
    if (downMs < Infinity) this.#clock.after(downMs, () => this.boot());
  }

  /** Stops the daemon for this time, as SIGSTOP does. */
  pause(ms: number): void {
    const { process } = this;
    if (process?.isPaused === false) this.#pauses.push({ from: this.#clock.now, to: Infinity });
    process?.pause();
    this.#clock.after(ms, () => {
      if (process === this.process) this.resume();
    });
  }

  resume(): void {
    if (this.process?.isPaused !== true) return;
    this.#wellSince = this.#clock.now;
    this.#endPause();
    this.process.resume();
  }

  /** Kills the daemon. The processes that it started continue. */
  kill(downMs: number): void {
    if (this.#process === null) return;
    this.#end(true);
    this.#clock.after(downMs, () => this.start());
  }

  start(): void {
    const kernel = this.#kernel;
    if (kernel === null || this.#process !== null) return;
    const { random, verdict } = this.#options;
    const process = new Process(this.#clock, random, this.machine);
    this.#wellSince = this.#clock.now;
    this.#process = process;
    process.post("soon", 0, () => {
      this.#run(process, kernel).catch((error: unknown) => {
        const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
        verdict.fail("a daemon starts", `${this.name}: ${text}`);
      });
    });
  }

  async #run(process: Process, kernel: Kernel): Promise<void> {
    const { network, members } = this.#options;
    const folder = this.#folder;
    const directory = folder.readDirectory() ?? new Directory("mesh", members);
    let witnessesKept = directory.witnesses().generation;
    const peers = network.peersOf(this.name, process);
    const witness = new Witness();
    const daemon: Daemon = {
      process,
      kernel,
      peers,
      directory,
      witness,
      agent: null,
      store: null,
      leader: null,
    };
    this.#daemon = daemon;
    if (folder.readWelcomedBoot() === this.#bootId) witness.open();
    directory.onChange(() => {
      folder.writeDirectoryNow(directory);
      witnessesKept = directory.witnesses().generation;
      this.#followRole(daemon);
    });
    const facts = testFacts(this.name, { ...this.#hardware, bootId: this.#bootId });
    const agent = await Agent.open({
      self: this.name,
      lease: new Lease(),
      dataDir: folder.path,
      executor: kernel.executorFor(process),
      peers,
      directory,
      witnessGeneration: () => witnessesKept,
      facts: () => (this.#notice === null ? facts : { ...facts, faults: [this.#notice] }),
      gpus: {
        users: () => kernel.gpuUsers(process),
        sample: () => null,
        idleMs: () => Infinity,
        refresh: async () => {},
      },
      findNetwork: async (entry) => this.#networkOf(entry),
      storage: this.#storageFor(process),
      paths: { rshProgram: "/opt/gpumesh-rsh", path: "/usr/bin:/bin", home: "/home/gpumesh" },
      bootClockMs: () => kernel.bootClockMs(),
      onLeftBehind: this.#options.onLeftBehind,
      onWelcome: () => {
        if (witness.isOpen) return;
        witness.open();
        folder.writeWelcomedBoot(this.#bootId);
      },
      log: (line) => this.#log(line),
    });
    daemon.agent = agent;
    this.#followRole(daemon);
    network.listen(this.name, {
      process,
      serve: (method, call, caller) => this.#serve(daemon, method, call, caller),
    });
    agent.start();
  }

  #storageFor(process: Process): JobStorage {
    const finish: JobStorage["checkpoints"]["finish"] = ({ entry }) =>
      new Promise((resolve) => {
        const attempt = { job: entry.job, attempt: entry.attempt.number };
        this.#options.saves().finish(this.name, attempt, () => process.post("io", 0, resolve));
      });
    return { ...fullStorage, checkpoints: { ...fullStorage.checkpoints, finish } };
  }

  /** If the directory names this node as a raft member, it gets a store, and leads when it is elected. */
  #followRole(daemon: Daemon): void {
    const { process, kernel, peers, directory, witness } = daemon;
    const self = directory.byName(this.name);
    if (daemon.store !== null || daemon.agent === null || self === undefined || self.raftRole === "client")
      return;
    const store = this.#options.consensus.join(self.number, process);
    daemon.store = store;
    const inquiry = { self: this.name, peers, witness, bootClockMs: () => kernel.bootClockMs() };
    daemon.leader = new Leader({
      store,
      directory,
      inquire: (witnesses, nodes) => {
        for (const node of nodes) this.#options.onInquiry(node);
        return inquire(inquiry, witnesses, nodes);
      },
      now: () => Date.now(),
      maker: this.#options.makerFor(process),
      ...(this.#options.callsPeers && { peers }),
      meshBootstrap: null,
      log: (line) => this.#log(line),
    });
  }

  /** Serves calls as the peers' service does. */
  #serve(
    { witness, leader, agent, directory }: Daemon,
    { path }: Method,
    call: CallEnd,
    caller: string,
  ): void {
    switch (path.slice(path.lastIndexOf("/") + 1)) {
      case "Session": {
        // The part of a gRPC stream that is used.
        if (leader !== null) return leader.acceptSession(call as unknown as SessionStream, caller);
        const known = agent?.leader()?.name ?? "";
        call.write({ notLeader: { leader: known, address: directory.byName(known)?.address ?? "" } });
        return call.end();
      }
      case "Hold":
        return answerPings(witness, caller, call as unknown as Parameters<typeof answerPings>[2]);
      case "Testify":
        call.on("data", (request) => {
          const { nodes } = request as { readonly nodes: readonly string[] };
          call.write({ silentMs: nodes.map((node) => witness.silentMs(node)) });
          call.end();
        });
        return undefined;
      case "FreezeAtMark":
        return answerMarkCall(call, (request) => this.#options.saves().freeze(this.name, request));
      case "ThawAtMark":
        return answerMarkCall(call, (request) => this.#options.saves().thaw(this.name, request));
      case "ReadStorageClock":
        return answerMarkCall(call, () => ({ aheadMsMax: 0, errorMs: 0 }));
      case "KeepContent":
      case "CopyResults":
        // Simulated jobs write no files, so a copy is done at once.
        call.on("data", () => {
          this.#options.verdict.mark(path.endsWith("Results") ? "results moved" : "checkpoint moved");
          call.write({});
          call.end();
        });
        return undefined;
      default:
        throw new Error(`nobody serves ${path}`);
    }
  }

  #endPause(): void {
    const last = this.#pauses.at(-1);
    if (last?.to === Infinity) last.to = this.#clock.now;
  }

  #end(isNoticed: boolean): void {
    if (this.#process === null) return;
    this.#endPause();
    this.#process.kill();
    this.#process = null;
    this.#daemon = null;
    this.#options.consensus.left(this.number, isNoticed);
    if (isNoticed) this.#options.network.ended(this.name);
  }

  /** Chooses a different network each time, so that ranks miss each other if not all of them use the same one. */
  #networkOf({ attempt, partIndex }: AssignedEntry): Readiness {
    if (partIndex > 0 || attempt.parts.length === 1) return { kind: "prepared" };
    const subnet = `10.${this.#options.random.fork(`network ${this.#clock.now}`).below(250)}.0`;
    const interfaces = attempt.parts.map((_, index) => {
      return {
        name: "eth1",
        address: `${subnet}.${index + 1}`,
        cidr: `${subnet}.0/24`,
        speedMbps: null,
        up: true,
      };
    });
    return { kind: "prepared", interfaces };
  }

  get #bootId(): string {
    return `boot-${this.name}-${this.#boots}`;
  }

  #log(line: string): void {
    this.#options.log(`${this.name} ${line}`);
  }
}

function answerMarkCall(call: CallEnd, replyTo: (request: MarkRequest__Output) => object | void): void {
  call.on("data", (request) => {
    call.write(replyTo(request as MarkRequest__Output) ?? {});
    call.end();
  });
}
