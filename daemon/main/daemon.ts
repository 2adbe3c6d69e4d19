import { EventEmitter } from "node:events";
import { rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { X509Certificate } from "node:crypto";
import { rejoinAdvice } from "../security/rejoin-advice.ts";
import { writeDisposable } from "../../runtime/node-files.ts";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import { every } from "../../runtime/periodic.ts";
import { parseAddress } from "../../model/text/address.ts";
import { Agent } from "../agent/agent.ts";
import { excludeGpus, type OfferGpus } from "../agent/gpus/excluded-gpus.ts";
import { GpuResets } from "../agent/gpus/gpu-resets.ts";
import { readGpuUsers } from "../agent/gpus/gpu-users.ts";
import type { Lease } from "../agent/link/lease.ts";
import { findNetwork } from "../agent/network/find-network.ts";
import { JobFilesService } from "../agent/output/job-files-service.ts";
import { serveSlurmCommands } from "../../slurm/node/serve.ts";
import { ShellRequests } from "../agent/remote-shell/shell-requests.ts";
import { ExecSessions } from "../agent/tunnel/exec-sessions.ts";
import { NodeCommands } from "../agent/tunnel/node-commands.ts";
import type { ApiContext } from "../api/api-context.ts";
import { Receipts, receiptsFolder } from "../artifacts/receipts.ts";
import { retentionPolicyOf } from "../disk-space/retention-policy.ts";
import { Scratch } from "../disk-space/scratch.ts";
import { BlamingExecutor } from "../executor/blaming-executor.ts";
import { bootClockMs, readBootId } from "../executor/boot-clock.ts";
import { partOfProcess } from "../executor/processes/part-of-process.ts";
import { ProcessExecutor } from "../executor/process-executor.ts";
import { files } from "../guarded-fs/files.ts";
import { computeProcesses, readOccupancy } from "../hardware/compute-processes.ts";
import { deviceHolders } from "../hardware/device-holders.ts";
import type { HttpPort } from "../http/http-port.ts";
import { PeerDiscovery } from "../mesh/members/peer-discovery.ts";
import { Directory } from "../mesh/members/directory.ts";
import type { MeshClock } from "../mesh/mesh-clock.ts";
import { createListener } from "../mesh/tls/listener.ts";
import { Peers } from "../mesh/peers.ts";
import { whyRevoked } from "../mesh/tls/revocation.ts";
import { Witness } from "../mesh/witness/witness.ts";
import { Exporter } from "../node/exporter.ts";
import { LinkWatch } from "../node/link-watch.ts";
import { openClock } from "../node/open-clock.ts";
import type { Credentials } from "../security/credentials-store.ts";
import { readDaemonCredentials } from "../security/credentials-store.ts";
import { formatJoinToken } from "../security/join-token.ts";
import { spkiDigestOf } from "../security/ca.ts";
import { isAboutReplaced } from "../security/retired-keys.ts";
import type { DaemonConfig, DataFolder } from "../setup/data-folder.ts";
import { SetupError } from "../setup/data-folder.ts";
import { KeptDirectory } from "../setup/kept-directory.ts";
import { listenAddress, localAddress } from "../setup/listen-address.ts";
import { lockDataFolder } from "../setup/lock.ts";
import { followAddress, followInterface } from "../setup/present-address.ts";
import { openStorage, type NodeStorage } from "../node/artifact-services/open-storage.ts";
import { diskUsers, type DiskUser } from "../disk-space/disk-users.ts";
import { DiskWatch } from "../disk-space/disk-watch.ts";
import { explainFullDisk, withReserve } from "../disk-space/full-disk-start.ts";
import { AuditTrail } from "../api/audit/audit-trail.ts";
import { HttpService, openHttp } from "../http/http-service.ts";
import { OwnCertificate, renewalBy } from "../node/own-certificate.ts";
import { powerOffMachine, powerOffWhenOrphaned } from "../node/power-off.ts";
import { OwnFacts } from "../node/own-facts.ts";
import { explainStays } from "../leader/scheduling.ts";
import { checkWith, machineMaker, ownProviders } from "./machine-maker.ts";
import { VERSION } from "../setup/version.ts";
import { processesOf } from "../node/processes-of.ts";
import { maintainStorage, openCollector, openPrefetcher } from "./maintain-storage.ts";
import { NodeRefused } from "./refusal.ts";
import { RaftMember } from "./raft-member.ts";
import { jobPaths } from "../node/job-paths.ts";
import { createServers, type ServersOptions } from "./servers.ts";
import { refuseClone } from "./clone.ts";
import { PartFolder } from "../executor/part-folder.ts";

export interface RunOptions {
  readonly folder: DataFolder;
  /** The lease of this node. `holdOn` may extend it until the daemon takes over. */
  readonly lease: Lease;
  readonly log: Logger;
  /** Called when the process must end, because it can no longer keep its promises. */
  readonly onFatal: (error: Error) => void;
}

type Execution = ReturnType<typeof prepareExecution>;
type Servers = ReturnType<typeof createServers>;

/** One running daemon. It builds all parts from the configuration and connects them. */
export class Daemon {
  readonly #options: RunOptions;
  readonly #config: DaemonConfig;
  readonly #offerGpus: OfferGpus;
  readonly #certificate: OwnCertificate;
  readonly #directory: Directory;
  readonly #kept: KeptDirectory;
  readonly #peers: Peers;
  readonly #peerDiscovery: PeerDiscovery;
  readonly #links: LinkWatch;
  readonly #witness = new Witness();
  readonly #facts: OwnFacts;
  readonly #clock: MeshClock;
  readonly #trail: AuditTrail;
  readonly #raft: RaftMember;
  readonly #events = new EventEmitter<{
    certificate: [Credentials];
    retired: [ReadonlySet<string>];
    directory: [];
  }>();
  /** Stop functions of the started parts. The servers outlive the replica, which hands over the lead through them. */
  readonly #stopBeforeRaft: (() => void)[] = [];
  readonly #stopAfterRaft: (() => Promise<void> | void)[] = [];
  /** Closes a cycle: the agent needs storage, which calls the leader that the agent has found. */
  #agent: Agent | null = null;
  /** Closes a cycle: the port serves the API, whose replies name the port. Stays null without a port. */
  #http: HttpPort | null = null;
  #diskUsers: () => readonly DiskUser[] = () => [];
  #unlock: () => Promise<void> = () => Promise.resolve();
  #stopped = false;
  readonly #ending = new AbortController();

  private constructor(options: RunOptions, config: DaemonConfig, credentials: Credentials, facts: OwnFacts) {
    this.#options = options;
    this.#config = config;
    this.#offerGpus = excludeGpus(config.excludedGpus ?? [], options.folder.path, (text) =>
      options.log(text, "warn"),
    );
    this.#facts = facts;
    this.#clock = openClock(options.folder.path, this.#ending.signal);
    this.#trail = new AuditTrail(join(options.folder.path, "audit"), options.log);
    this.#directory = options.folder.readDirectory() ?? new Directory(config.meshId, []);
    this.#kept = new KeptDirectory(this.#directory, options.folder, options.log);
    this.#certificate = new OwnCertificate({
      credentials,
      folder: options.folder.identity,
      renew: renewalBy(config.name, this.#directory, () => this.#raft.replica?.store ?? null),
      onRenewed: (renewed) => {
        this.#events.emit("certificate", renewed);
        this.#peers.credentialsChanged();
      },
      now: () => Date.now(),
      log: options.log,
    });
    this.#peers = new Peers(this.#directory, ({ name, address }) =>
      this.#certificate.openChannel({ name, address: name === config.name ? localAddress(config) : address }),
    );
    this.#links = new LinkWatch({
      self: config.name,
      address: config.advertise,
      folder: options.folder,
      directory: this.#directory,
      peers: this.#peers,
      onChange: facts.setLinks,
    });
    this.#raft = new RaftMember({
      folder: options.folder,
      config,
      directory: this.#directory,
      kept: this.#kept,
      openChannel: this.#certificate.openChannel,
      maker: () => machineMaker(options.folder, config, this.#apiContext()),
      inquiry: { self: config.name, peers: this.#peers, witness: this.#witness, bootClockMs },
      clock: this.#clock,
      onRole: () => this.#agent?.factsChanged(),
      log: options.log,
      onFatal: options.onFatal,
    });
    this.#peerDiscovery = new PeerDiscovery({
      self: config.name,
      address: config.advertise,
      directory: this.#directory,
      openChannel: this.#certificate.openChannelTo,
      hasLeader: () => this.#leaderName() !== null,
      log: options.log,
    });
  }

  /** Starts the daemon of this data folder. If that fails, it throws a SetupError and leaves nothing running. */
  static async start(options: RunOptions): Promise<Daemon> {
    const { folder } = options;
    folder.checkComplete();
    const stored = folder.readConfig();
    if (stored === null)
      throw new SetupError(
        `${folder.path} is not the data folder of a daemon. Create a mesh with gpumesh init, or join one with gpumesh join`,
      );
    let daemon: Daemon | null = null;
    const watches: DiskWatch[] = [];
    const watchDisk = (path: string): DiskWatch => {
      const watch = new DiskWatch({
        folder: path,
        users: () => (daemon === null ? [] : daemon.#diskUsers()),
        onChange: (filledBy) => void (daemon === null || daemon.#facts.diskChanged(filledBy)),
        log: options.log,
      });
      watch.start();
      watches.push(watch);
      return watch;
    };
    const disk = watchDisk(folder.path);
    let unlockFolder: (() => Promise<void>) | undefined;
    const unlock = async (): Promise<void> => {
      for (const watch of watches) await watch.stop();
      await unlockFolder?.();
    };
    try {
      unlockFolder = await withReserve(watches, () => lockDataFolder(folder));
      // A daemon that was killed has left it.
      rmSync(folder.readyFile, { force: true });
      const config = await followAddress(folder, stored);
      const scratch = new Scratch(folder, config);
      for (const path of [folder.path, folder.scratch]) files.dependOn(path);
      if (statSync(folder.scratch).dev !== statSync(folder.path).dev) watchDisk(folder.scratch);
      const credentials = await readDaemonCredentials(folder.identity);
      if (credentials.kind === "fault") throw new SetupError(credentials.message);
      if (credentials.kind === "absent")
        throw new SetupError(`${folder.identity} holds no certificate. ${rejoinAdvice(folder.path)}`);
      await refuseClone(folder, config, credentials.credentials);
      const folderProblem = (): string | null => disk.folderProblem();
      const facts = await OwnFacts.read({
        config,
        dataDir: folder.path,
        jobsDir: folder.jobs,
        folderProblem,
        scratch: { path: folder.scratch, problem: scratch.problem },
        log: options.log,
      });
      daemon = new Daemon(options, config, credentials.credentials, facts);
      await daemon.#start(scratch, watches);
      daemon.#unlock = unlock;
      return daemon;
    } catch (error) {
      const failure = explainFullDisk(watches, error);
      await daemon?.stop();
      await unlock();
      throw failure;
    }
  }

  /** Stops serving. Jobs go on under their shims until a daemon adopts them, and pause if their lease expires first. */
  async stop(): Promise<void> {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#ending.abort();
    rmSync(this.#options.folder.readyFile, { force: true });
    this.#facts.stop();
    this.#certificate.stop();
    this.#peerDiscovery.stop();
    for (const stop of this.#stopBeforeRaft.toReversed()) stop();
    await this.#raft.stop();
    for (const stop of this.#stopAfterRaft.toReversed()) await stop();
    this.#peers.stop();
    this.#kept.stop();
    await this.#trail.flush();
    await this.#unlock();
  }

  async #start(scratch: Scratch, disks: readonly DiskWatch[]): Promise<void> {
    const { folder, log } = this.#options;
    const { name, meshId, advertise } = this.#config;
    if (folder.readWelcomedBoot() === readBootId()) this.#witness.open();
    this.#directory.onChange(() => {
      this.#events.emit("directory");
      this.#raft.followDirectory();
    });

    const execution = await withReserve(disks, () => prepareExecution(folder, this.#config, this.#facts));
    // A search that fails must not hide the command's exit.
    execution.executor.findCulprit = async () =>
      (await Promise.all(disks.map((disk) => disk.findCulprit().catch(() => null)))).find(Boolean) ?? null;
    const stores = this.#openStorage(execution);
    const agent = await this.#openAgent(execution, stores);
    await PartFolder.removeTorn(
      folder.executor,
      agent.parts().map((part) => part.name),
    );
    await this.#startShell(agent, disks);
    await this.#raft.start();
    // A voter can do this while all certificates of the mesh have ended.
    if (this.#raft.replica !== null) await this.#certificate.check();
    const http = this.#createHttpService(stores);
    const jobFiles = new JobFilesService(agent, execution.jobs, stores.logShipper);
    const maintained = { folder, agent, jobFiles };
    const prefetcher = openPrefetcher(stores, maintained, execution.jobs.paths);
    const deleting = openCollector(stores, maintained, retentionPolicyOf(this.#config), prefetcher);
    const servers = this.#createServers(
      execution,
      { ...stores, ...deleting, prefetcher, jobFiles, scratchProblem: scratch.problem },
      agent,
      http,
    );
    await this.#listen(servers, stores);

    this.#certificate.start();
    this.#peerDiscovery.start();
    await this.#links.start(folder.readWelcomedBoot() === null, this.#ending.signal);
    agent.start();
    this.#restartOnChanges(scratch);
    if (scratch.problem === null) {
      maintainStorage(stores, maintained, this.#options.lease, this.#ending.signal);
      deleting.collector.runUntil(this.#ending.signal);
    }
    await this.#facts.watch(() => agent.factsChanged());
    await this.#openHttpPort(http);
    await withReserve(disks, () => writeDisposable(folder.readyFile, `${advertise}\n`, 0o644));
    log(`serving on ${advertise} as ${name} of mesh ${meshId}`);
  }

  #restartOnChanges(scratch: Scratch): void {
    const { folder, onFatal } = this.#options;
    const ending = this.#ending.signal;
    const restartOnChange = (): void => {
      if (scratch.hasChanged)
        onFatal(new SetupError("the scratch disk was mounted, unmounted or wiped: the daemon must restart"));
    };
    if (this.#config.scratch !== undefined)
      every(1_000, restartOnChange, { signal: ending, onError: () => undefined });
    const restartAtNewAddress = async (): Promise<void> => {
      if (await followInterface(folder, this.#config, this.#facts.current().network?.name ?? ""))
        onFatal(new SetupError("this machine has a new address: the daemon must restart"));
    };
    if (this.#config.followsAddress)
      every(2_000, restartAtNewAddress, { signal: ending, onError: () => undefined });
  }

  #openStorage({ processes }: Execution): NodeStorage {
    return openStorage({
      self: this.#config.name,
      credentials: () => this.#certificate.credentials,
      transferLanes: this.#config.transferLanes,
      transferLimit: this.#config.transferLimit,
      folders: this.#options.folder,
      running: () => new Set(this.#agent?.parts().map(({ name }) => name)),
      findPart: (part) => this.#agent?.parts().find(({ name }) => name === part),
      runAs: this.#config.runAs,
      deadlineMs: (part) =>
        this.#agent
          ?.parts()
          .find(({ name }) => name === part)
          ?.deadlineMs(),
      cgroupBaseName: processes.cgroupBaseName,
      directory: this.#directory,
      peers: this.#peers,
      leaderName: () => this.#leaderName(),
      log: this.#options.log,
      ending: this.#ending.signal,
    });
  }

  async #openAgent({ processes, executor, jobs }: Execution, { storage }: NodeStorage): Promise<Agent> {
    const { folder, log } = this.#options;
    const noteLeader = powerOffWhenOrphaned(this.#config, {
      holdsState: () => this.#raft.replica !== null,
      powerOff: powerOffMachine,
      signal: this.#ending.signal,
      log,
    });
    const agent = await Agent.open({
      self: this.#config.name,
      dataDir: folder.path,
      jobsDir: jobs.jobsDir,
      executor,
      peers: this.#peers,
      directory: this.#directory,
      lease: this.#options.lease,
      witnessGeneration: () => this.#kept.witnessGeneration,
      facts: () => this.#facts.current(),
      offerGpus: this.#offerGpus,
      gpuReadings: () => this.#facts.gpuReadings(),
      gpus: {
        users: () =>
          readGpuUsers(
            this.#facts.current().inventory.gpus,
            {
              computeProcesses,
              occupancy: readOccupancy,
              sampledMiB: (uuid) => this.#facts.gpuSample(uuid)?.memoryUsedMiB ?? null,
              deviceHolders,
              partOf: (pid) => partOfProcess(pid, processes),
            },
            this.#config,
          ),
        sample: (uuid) => this.#facts.gpuSample(uuid),
        idleMs: (uuid) => this.#facts.gpuIdleMs(uuid),
        migFiles: (uuid) => this.#facts.migFiles(uuid),
        refresh: () => this.#facts.refreshGpus(),
      },
      findNetwork: (entry, signal) => findNetwork({ peers: this.#peers, log }, entry, signal),
      storage,
      paths: jobs.paths,
      runAs: this.#config.runAs,
      bootClockMs,
      onLeftBehind: (reason) => {
        if (isAboutReplaced(reason, this.#certificate.credentials)) return;
        PartFolder.abandonAll(folder.executor);
        this.#options.onFatal(new NodeRefused(reason));
      },
      onWelcome: () => this.#welcomed(),
      onLeaderClock: (nowMs) => {
        noteLeader();
        if (this.#leaderName() !== this.#config.name) this.#clock.set(nowMs);
        this.#facts.leaderClock(nowMs);
      },
      onPoolSettings: (settingsJson) => void this.#facts.followPool(settingsJson),
      log,
    });
    this.#agent = agent;
    this.#diskUsers = () => diskUsers(agent.parts(), jobs, executor, folder);
    this.#stopBeforeRaft.push(() => agent.stop());
    return agent;
  }

  async #startShell(agent: Agent, disks: readonly DiskWatch[]): Promise<void> {
    const folder = this.#options.folder.bin;
    const shell = new ShellRequests({ agent, peers: this.#peers, self: this.#config.name, folder });
    this.#stopBeforeRaft.push(() => shell.stop());
    await withReserve(disks, () => shell.start());
    const mesh = { peers: this.#peers, leaderName: (): string | null => this.#leaderName() };
    this.#stopBeforeRaft.push(await withReserve(disks, () => serveSlurmCommands(agent, mesh, folder)));
  }

  #createHttpService({ blobStore, receiptsRoot }: NodeStorage): HttpService {
    return new HttpService({
      takeContent: (messages, user) =>
        blobStore.take(messages, new Receipts(receiptsFolder(receiptsRoot, user))),
      self: this.#config.name,
      context: this.#apiContext(),
      trail: this.#trail,
      calls: () => this.#raft.replica?.calls ?? null,
      leaderName: () => this.#leaderName(),
    });
  }

  #createServers(
    { processes }: Execution,
    stores: NodeStorage &
      Pick<
        ServersOptions,
        "scratchProblem" | "prefetcher" | "collector" | "retention" | "diskMeter" | "jobFiles"
      >,
    agent: Agent,
    http: HttpService,
  ): Servers {
    const { folder, log } = this.#options;
    const mesh = { peers: this.#peers, leaderName: (): string | null => this.#leaderName(), log };
    const ownCommands = { stateDir: folder.ownCommands, cgroupBaseName: `${processes.cgroupBaseName}/own` };
    const nodeCommands = new NodeCommands(new ProcessExecutor(ownCommands), ownCommands.stateDir, log);
    const exporter = new Exporter(stores, folder.scratch);
    const servers = createServers({
      self: this.#config.name,
      context: this.#apiContext(),
      http,
      agent,
      commands: new ExecSessions(agent, nodeCommands),
      gpuResets: new GpuResets(agent.gpus, (gpus, mig) => this.#facts.resetGpus(gpus, mig), this.#offerGpus),
      ...stores,
      exporter,
      trail: this.#trail,
      runAs: this.#config.runAs,
      replica: () => this.#raft.replica,
      voter: () => this.#raft.voter,
      witness: this.#witness,
      peerDiscovery: this.#peerDiscovery,
      links: this.#links,
      certificate: this.#certificate,
      onRetired: (kept) => this.#events.emit("retired", kept),
      ...mesh,
    });
    this.#stopAfterRaft.push(() => {
      servers.mutual.forceShutdown();
      exporter.stop();
      servers.joining.forceShutdown();
    });
    return servers;
  }

  async #listen(
    { mutual, joining, connectionEnded }: Servers,
    { transfers, folders }: NodeStorage,
  ): Promise<void> {
    const listen = listenAddress(this.#config);
    const address = parseAddress(listen);
    if (address === null) throw new SetupError(`${listen} is not host:port`);
    const listener = createListener({
      ...address,
      identity: this.#certificate.credentials,
      mutual,
      joining,
      onTransfer: (socket, serverName) => transfers.accept(socket, serverName),
      onFolder: (socket, serverName) => folders.accept(socket, serverName),
      onClientDownload: (socket) => void (this.#http === null ? socket.destroy() : this.#http.accept(socket)),
      onEndedByPeer: connectionEnded,
      onRefused: (refusal, from) => this.#trail.noteConnection(refusal, from),
      whyRevoked: (identity) => whyRevoked(this.#directory, identity),
    });
    this.#events.on("certificate", (renewed) => listener.renew(renewed));
    this.#events.on("retired", (kept) => listener.disconnectRetired(kept));
    this.#events.on("directory", () => listener.disconnectRevoked());
    await listener.start().catch((error: unknown) => {
      throw new SetupError(`cannot listen on ${listen}: ${errorMessage(error)}`);
    });
    this.#stopAfterRaft.push(() => listener.stop());
  }

  async #openHttpPort(service: HttpService): Promise<void> {
    const { folder, log } = this.#options;
    const { authorityPem } = this.#certificate.credentials;
    const port = await openHttp(this.#config, folder, service, { authorityPem, log });
    this.#http = port;
    port?.trust(this.#certificate.credentials.authorityPem);
    this.#events.on("certificate", (renewed) => port?.trust(renewed.authorityPem));
    this.#stopBeforeRaft.push(() => port?.close());
  }

  /**
   * A leader has accepted this daemon. After a restart on the same boot, it may testify before a leader accepts it
   * again.
   */
  #welcomed(): void {
    if (this.#witness.isOpen) return;
    this.#witness.open();
    try {
      this.#options.folder.writeWelcomedBoot(readBootId());
    } catch (error) {
      this.#options.log(
        `after a restart, this daemon cannot act as a witness until a leader accepts it: ${String(error)}`,
        "warn",
      );
    }
  }

  #leaderName(): string | null {
    const number = this.#raft.voter?.store.leadership().leader ?? null;
    const known = number === null ? undefined : this.#directory.byNumber(number);
    return known?.name ?? this.#agent?.leader()?.name ?? null;
  }

  #apiContext(): ApiContext {
    const digest = (): string => {
      const signer = this.#raft.voter?.store.view().mesh?.authority.certificatePem;
      return spkiDigestOf(new X509Certificate(signer ?? this.#certificate.credentials.authorityPem));
    };
    return {
      store: () => this.#raft.voter?.store ?? null,
      directory: this.#directory,
      peers: this.#peers,
      now: this.#clock.now,
      silentMs: (node) => this.#raft.replica?.leader.silentMs(node) ?? null,
      gpuMeterOf: (node) => this.#raft.replica?.leader.gpuMeterOf(node) ?? null,
      downloadOf: (key) => this.#raft.replica?.leader.downloadOf(key),
      prefetchOf: (job) => this.#raft.replica?.leader.prefetchOf(job) ?? [],
      stopAtMark: async (command, job) => this.#raft.replica?.leader.markStops?.propose(command, [job]),
      activityOf: (...which) => this.#raft.replica?.leader.activityOf(...which) ?? null,
      version: VERSION,
      joinToken: (parts) => formatJoinToken({ address: this.#config.advertise, digest: digest(), ...parts }),
      installer: () => this.#http?.installer() ?? null,
      httpUrl: async () => (await this.#http?.url()) ?? null,
      explainStays,
      ownProviders: ownProviders(this.#config),
      checkProvider: (...asked) =>
        checkWith(machineMaker(this.#options.folder, this.#config, this.#apiContext()), ...asked),
    };
  }
}

/** The executor of this node's jobs, and their folders. */
function prepareExecution(folder: DataFolder, config: DaemonConfig, facts: OwnFacts) {
  // Only root can run jobs as others.
  if (process.getuid?.() === 0) folder.openForJobs();
  const processes = processesOf(folder, config);
  const { paths, containerFolders } = jobPaths(folder, config.meshId, facts);
  return {
    processes,
    executor: new BlamingExecutor({ ...processes, containerFolders }),
    jobs: { jobsDir: folder.jobs, paths, runAs: config.runAs },
  };
}
