import { existsSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { X509Certificate } from "node:crypto";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import { parseAddress } from "../../scheduler/model/text/address.ts";
import { Agent } from "../agent/agent.ts";
import { readGpuUsers } from "../agent/gpus/gpu-users.ts";
import type { Lease } from "../agent/link/lease.ts";
import { findNetwork } from "../agent/network/find-network.ts";
import { JobFilesService } from "../agent/output/job-files-service.ts";
import { ShellRequests } from "../agent/remote-shell/shell-requests.ts";
import { ExecSessions } from "../agent/tunnel/exec-sessions.ts";
import { NodeCommands } from "../agent/tunnel/node-commands.ts";
import type { ApiContext } from "../api/api-context.ts";
import { BlamingExecutor } from "../executor/blaming-executor.ts";
import { bootClockMs, readBootId } from "../executor/boot-clock.ts";
import { partOfProcess } from "../executor/processes/part-of-process.ts";
import { ProcessExecutor } from "../executor/process-executor.ts";
import { files } from "../files/files.ts";
import { computeProcesses } from "../hardware/compute-processes.ts";
import { deviceHolders } from "../hardware/device-holders.ts";
import type { HttpPort } from "../http/http-port.ts";
import { PeerDiscovery } from "../mesh/members/peer-discovery.ts";
import { Directory, type RaftRole } from "../mesh/members/directory.ts";
import { createListener, type Listener } from "../mesh/tls/listener.ts";
import { Peers } from "../mesh/peers.ts";
import { whyRevoked } from "../mesh/tls/revocation.ts";
import { Witness } from "../mesh/witness/witness.ts";
import { LogSuperseded } from "../raft/log/raft-log.ts";
import type { Credentials } from "../security/credentials-store.ts";
import { readDaemonCredentials } from "../security/credentials-store.ts";
import { formatJoinToken } from "../security/join-token.ts";
import { spkiDigestOf } from "../security/ca.ts";
import type { DaemonConfig, DataFolder } from "../setup/data-folder.ts";
import { SetupError } from "../setup/data-folder.ts";
import { KeptDirectory } from "../setup/kept-directory.ts";
import { lockDataFolder } from "../setup/lock.ts";
import { followAddress } from "../setup/present-address.ts";
import { openStorage } from "../storage/open-storage.ts";
import { diskUsers, type DiskUser } from "../disk/disk-users.ts";
import { DiskWatch } from "../disk/disk-watch.ts";
import { bootstrapCommands } from "../setup/bootstrap-commands.ts";
import type { LeaderCalls } from "../api/leader-calls.ts";
import { AuditTrail } from "../api/audit/audit-trail.ts";
import { HttpService, openHttp } from "../http/http-service.ts";
import { openRetention } from "../disk/open-retention.ts";
import { OwnCertificate, renewalBy } from "../node/own-certificate.ts";
import { OwnFacts } from "../node/own-facts.ts";
import { machineMaker, ownProviders } from "./machine-maker.ts";
import { refuseOtherVersion, VERSION } from "../setup/version.ts";
import { processesOf } from "../node/processes-of.ts";
import { NodeRefused } from "./refusal.ts";
import type { Replica } from "./replica.ts";
import { jobPaths } from "../node/job-paths.ts";
import { createServers } from "./servers.ts";

export interface RunOptions {
  readonly folder: DataFolder;
  /** The lease of this node. `holdOn` may extend it until the daemon takes over. */
  readonly lease: Lease;
  readonly log: Logger;
  /** Called when the process must end, because it can no longer keep its promises. */
  readonly onFatal: (error: Error) => void;
}

/** One running daemon. It builds all parts from the configuration and connects them. */
export class Daemon {
  readonly #options: RunOptions;
  readonly #config: DaemonConfig;
  readonly #certificate: OwnCertificate;
  readonly #directory: Directory;
  readonly #kept: KeptDirectory;
  readonly #peers: Peers;
  readonly #peerDiscovery: PeerDiscovery;
  readonly #witness = new Witness();
  readonly #facts: OwnFacts;
  readonly #trail: AuditTrail;
  #diskUsers: () => readonly DiskUser[] = () => [];
  #replica: Replica | null = null;
  #startingReplica: Promise<void> | null = null;
  #isLogSuperseded = false;
  #agent: Agent | null = null;
  #listener: Listener | null = null;
  #servers: ReturnType<typeof createServers> | null = null;
  #http: HttpPort | null = null;
  #shell: ShellRequests | null = null;
  #unlock: () => Promise<void> = () => Promise.resolve();
  #stopped = false;
  readonly #ending = new AbortController();

  private constructor(options: RunOptions, config: DaemonConfig, credentials: Credentials, facts: OwnFacts) {
    this.#options = options;
    this.#config = config;
    this.#facts = facts;
    this.#trail = new AuditTrail(join(options.folder.path, "audit"), options.log);
    this.#directory = options.folder.readDirectory() ?? new Directory(config.meshId, []);
    this.#kept = new KeptDirectory(this.#directory, options.folder, options.log);
    const self = { name: config.name, authorityPem: credentials.authorityPem };
    this.#certificate = new OwnCertificate({
      credentials,
      folder: options.folder.identity,
      renew: renewalBy(self, this.#directory, () => this.#replica?.store ?? null),
      onRenewed: (renewed) => {
        this.#listener?.renew(renewed);
        this.#peers.credentialsChanged();
      },
      now: () => Date.now(),
      log: options.log,
    });
    this.#peers = new Peers(this.#directory, this.#certificate.openChannel);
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
    const stored = folder.readConfig();
    if (stored === null)
      throw new SetupError(
        `${folder.path} is not the data folder of a daemon. Make a mesh with init, or join one`,
      );
    let daemon: Daemon | null = null;
    const disk = new DiskWatch({
      folder: folder.path,
      users: () => (daemon === null ? [] : daemon.#diskUsers()),
      onChange: (filledBy) => void (daemon === null || daemon.#facts.diskChanged(filledBy)),
      log: options.log,
    });
    disk.start();
    const unlockFolder = await lockDataFolder(folder).catch(async (error: unknown) => {
      await disk.stop();
      throw error;
    });
    const unlock = async (): Promise<void> => {
      await disk.stop();
      await unlockFolder();
    };
    try {
      const config = await followAddress(folder, stored);
      files.dependOn(folder.path);
      const credentials = await readDaemonCredentials(folder.identity);
      if (credentials.kind === "fault") throw new SetupError(credentials.message);
      if (credentials.kind === "absent")
        throw new SetupError(`${folder.identity} holds no certificate: remove ${folder.path} and join again`);
      const folderProblem = (): string | null => disk.folderProblem();
      const facts = await OwnFacts.read({ config, dataDir: folder.path, folderProblem, log: options.log });
      daemon = new Daemon(options, config, credentials.credentials, facts);
      await daemon.#start();
      daemon.#unlock = unlock;
      return daemon;
    } catch (error) {
      await daemon?.stop();
      await unlock();
      throw error;
    }
  }

  /** Stops serving. Jobs go on under their shims until a daemon adopts them or their lease expires. */
  async stop(): Promise<void> {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#ending.abort();
    rmSync(this.#options.folder.readyFile, { force: true });
    this.#facts.stop();
    this.#certificate.stop();
    this.#peerDiscovery.stop();
    this.#http?.close();
    this.#agent?.stop();
    this.#shell?.stop();
    // If a replica is starting now, wait until it has failed or can be stopped.
    await this.#startingReplica?.catch(() => undefined);
    await this.#replica?.stop();
    await this.#listener?.stop();
    this.#servers?.mutual.forceShutdown();
    this.#servers?.joining.forceShutdown();
    this.#peers.stop();
    this.#kept.stop();
    await this.#trail.flush();
    await this.#unlock();
  }

  async #start(): Promise<void> {
    const { folder, log } = this.#options;
    if (folder.readWelcomedBoot() === readBootId()) this.#witness.open();
    this.#directory.onChange(() => {
      this.#listener?.disconnectRevoked();
      if (this.#kept.follow()) this.#followRole();
    });
    // Only root can run jobs as others.
    if (process.getuid?.() === 0) folder.openForJobs();
    const processes = processesOf(folder, this.#config);
    const { topologyFile } = this.#facts.current().inventory;
    const { paths, containerFolders } = jobPaths(folder, this.#config.meshId, topologyFile);
    const executor = new BlamingExecutor({ ...processes, containerFolders });
    const { name: self, runAs } = this.#config;
    const asking = { peers: this.#peers, leaderName: (): string | null => this.#leaderName(), log };
    const { storage, ...stores } = openStorage({
      self,
      credentials: () => this.#certificate.credentials,
      transferLimit: this.#config.transferLimit,
      folders: folder,
      cgroupBaseName: processes.cgroupBaseName,
      directory: this.#directory,
      ...asking,
      ending: this.#ending.signal,
    });
    this.#agent = await Agent.open({
      self: this.#config.name,
      dataDir: folder.path,
      executor,
      peers: this.#peers,
      directory: this.#directory,
      lease: this.#options.lease,
      witnessGeneration: () => this.#kept.witnessGeneration,
      facts: () => this.#facts.current(),
      gpus: {
        users: () =>
          readGpuUsers(this.#facts.current().inventory.gpus, {
            computeProcesses,
            deviceHolders,
            partOf: (pid) => partOfProcess(pid, processes),
          }),
        sample: (uuid) => this.#facts.gpuSample(uuid),
        idleMs: (uuid) => this.#facts.gpuIdleMs(uuid),
        refresh: () => this.#facts.refreshGpus(),
      },
      findNetwork: (entry, signal) => findNetwork({ peers: this.#peers, log }, entry, signal),
      storage,
      paths,
      runAs: this.#config.runAs,
      bootClockMs,
      onLeftBehind: (reason) => this.#options.onFatal(new NodeRefused(reason)),
      onWelcome: () => this.#welcomed(),
      onLeaderClock: (nowMs) => this.#facts.leaderClock(nowMs),
      onPoolSettings: (settingsJson) => void this.#facts.followPool(settingsJson),
      log,
    });
    const agent = this.#agent;
    const jobs = { jobsDir: join(folder.path, "jobs"), paths, runAs };
    this.#diskUsers = () => diskUsers(agent.parts(), jobs, executor, folder);
    this.#shell = new ShellRequests({ agent, peers: this.#peers, self, folder: folder.bin });
    await this.#shell.start();
    await this.#startReplica();
    // A voter can do this while all certificates of the mesh have ended.
    if (this.#replica !== null) await this.#certificate.check();
    const ownCommands = { stateDir: folder.ownCommands, cgroupBaseName: `${processes.cgroupBaseName}/own` };
    const nodeCommands = new NodeCommands(new ProcessExecutor(ownCommands), ownCommands.stateDir, log);
    const context = this.#apiContext();
    const calls = (): LeaderCalls | null => this.#replica?.calls ?? null;
    const http = new HttpService({ self, context, trail: this.#trail, calls, leaderName: asking.leaderName });
    this.#servers = createServers({
      self,
      context,
      http,
      agent,
      commands: new ExecSessions(agent, nodeCommands),
      ...stores,
      jobFiles: new JobFilesService(agent, jobs),
      trail: this.#trail,
      jobsDir: jobs.jobsDir,
      retention: openRetention(folder.path, this.#config, agent, asking, this.#ending.signal),
      runAs: this.#config.runAs,
      replica: () => this.#replica,
      witness: this.#witness,
      peerDiscovery: this.#peerDiscovery,
      ...asking,
    });
    const address = parseAddress(this.#config.advertise);
    if (address === null) throw new SetupError(`${this.#config.advertise} is not host:port`);
    const { mutual, joining, connectionEnded } = this.#servers;
    this.#listener = createListener({
      ...address,
      identity: this.#certificate.credentials,
      mutual,
      joining,
      onTransfer: (socket) => stores.transfers.accept(socket),
      onEndedByPeer: connectionEnded,
      onRefused: (refusal, from) => this.#trail.noteConnection(refusal, from),
      whyRevoked: (identity) => whyRevoked(this.#directory, identity),
    });
    await this.#listener.start().catch((error: unknown) => {
      this.#listener = null;
      const why = errorMessage(error);
      throw new SetupError(`cannot listen on ${this.#config.advertise}: ${why}`);
    });
    this.#certificate.start();
    this.#peerDiscovery.start();
    agent.start();
    await this.#facts.watch(() => agent.factsChanged());
    const { authorityPem } = this.#certificate.credentials;
    this.#http = await openHttp(this.#config, folder, http, { authorityPem, log });
    writeFileSync(folder.readyFile, `${this.#config.advertise}\n`);
    log(`serving on ${this.#config.advertise} as ${this.#config.name} of mesh ${this.#config.meshId}`);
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
        `after a restart, this daemon cannot testify until a leader accepts it: ${String(error)}`,
      );
    }
  }

  /** A daemon becomes a raft member when the leader's directory says so. */
  #followRole(): void {
    if (this.#startingReplica !== null || this.#stopped) return;
    this.#startReplica().then(
      () => this.#agent?.factsChanged(),
      (error: unknown) => this.#options.onFatal(error instanceof Error ? error : new Error(String(error))),
    );
  }

  #startReplica(): Promise<void> {
    const self = this.#directory.byName(this.#config.name);
    if (self === undefined || self.raftRole === "client") return Promise.resolve();
    // Only a learner may begin with an empty log. A voter that the recovery has excluded keeps its data.
    if (this.#isLogSuperseded && self.raftRole !== "learner") return Promise.resolve();
    this.#startingReplica = this.#openReplica(self.number, self.raftRole);
    return this.#startingReplica;
  }

  /** This node voted some time before a recovery. It goes on as a worker, until the mesh makes it a learner. */
  async #retireReplica(starting: Promise<void> | null): Promise<void> {
    await starting;
    const replica = this.#replica;
    this.#replica = null;
    await replica?.stop();
    this.#isLogSuperseded = true;
    this.#startingReplica = null;
    if (this.#kept.follow()) this.#followRole();
  }

  #replicaFailed(failure: Error): void {
    const { log, onFatal } = this.#options;
    if (!(failure instanceof LogSuperseded)) return onFatal(failure);
    log(`${failure.message}; this node goes on without that log`);
    this.#startingReplica = this.#retireReplica(this.#startingReplica).catch(onFatal);
  }

  async #openReplica(number: number, role: RaftRole): Promise<void> {
    const { folder, log } = this.#options;
    if (this.#isLogSuperseded) {
      const aside = `${folder.raft}.before-recovery`;
      rmSync(aside, { recursive: true, force: true });
      renameSync(folder.raft, aside);
      this.#isLogSuperseded = false;
    }
    const meshBootstrap = folder.readBootstrap();
    // With an empty log, this voter could vote against entries that it has acknowledged.
    if (role === "voter" && meshBootstrap === null && !existsSync(folder.raft))
      throw new SetupError(
        `${folder.raft} is gone, and this daemon cannot vote without it. ` +
          `Restore it, or remove ${folder.path} and join again under another name`,
      );
    refuseOtherVersion();
    // In a large mesh most daemons are not raft members and never need this module.
    const { Replica } = await import("./replica.ts");
    this.#replica = await Replica.start({
      number,
      meshId: this.#config.meshId,
      folder: folder.raft,
      directory: this.#directory,
      openChannel: this.#certificate.openChannel,
      maker: machineMaker(folder, this.#config, this.#apiContext()),
      inquiry: { self: this.#config.name, peers: this.#peers, witness: this.#witness, bootClockMs },
      meshBootstrap: meshBootstrap === null ? null : bootstrapCommands(meshBootstrap, this.#config),
      now: () => Date.now(),
      log,
      onFatal: (error) => this.#replicaFailed(error),
    });
    const { store } = this.#replica;
    if (meshBootstrap === null) return;
    const unwatch = store.watch(() => {
      if (!store.view().tokens.has(meshBootstrap.token.id)) return;
      unwatch();
      folder.removeBootstrap().catch((error: unknown) => log(String(error)));
    });
  }

  #leaderName(): string | null {
    const number = this.#replica?.store.leadership().leader ?? null;
    const known = number === null ? undefined : this.#directory.byNumber(number);
    return known?.name ?? this.#agent?.leader()?.name ?? null;
  }

  #apiContext(): ApiContext {
    const digest = spkiDigestOf(new X509Certificate(this.#certificate.credentials.authorityPem));
    return {
      store: () => this.#replica?.store ?? null,
      directory: this.#directory,
      peers: this.#peers,
      now: () => Date.now(),
      silentMs: (node) => this.#replica?.leader.silentMs(node) ?? null,
      activityOf: (...which) => this.#replica?.leader.activityOf(...which) ?? null,
      version: VERSION,
      joinToken: (parts) => formatJoinToken({ address: this.#config.advertise, digest, ...parts }),
      installer: () => this.#http?.installer() ?? null,
      httpUrl: async () => (await this.#http?.url()) ?? null,
      ownProviders: ownProviders(this.#config),
    };
  }
}
