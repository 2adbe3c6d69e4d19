import { existsSync, renameSync, rmSync } from "node:fs";
import { rejoinAdvice } from "../security/rejoin-advice.ts";
import type { MachineMaker } from "../leader/machines.ts";
import type { RaftRole } from "../mesh/members/directory.ts";
import type { MeshClock } from "../mesh/mesh-clock.ts";
import { LogError, LogSuperseded } from "../raft/log/raft-log.ts";
import { bootstrapCommands } from "../setup/bootstrap-commands.ts";
import { SetupError, type DaemonConfig, type DataFolder } from "../setup/data-folder.ts";
import type { KeptDirectory } from "../setup/kept-directory.ts";
import { refuseOtherVersion } from "../setup/version.ts";
import type { Replica, ReplicaOptions } from "./replica.ts";

interface RaftMemberOptions extends Pick<
  ReplicaOptions,
  "directory" | "openChannel" | "inquiry" | "log" | "onFatal"
> {
  readonly folder: DataFolder;
  readonly config: DaemonConfig;
  readonly kept: KeptDirectory;
  readonly maker: () => MachineMaker;
  /** Called once this daemon has taken the role that a new directory gives it. */
  readonly onRole: () => void;
  readonly clock: MeshClock;
}

/** Starts and retires this daemon's replica as its role in raft changes. */
export class RaftMember {
  readonly #options: RaftMemberOptions;
  #replica: Replica | null = null;
  #startingReplica: Promise<void> | null = null;
  #isLogSuperseded = false;
  #stopped = false;

  constructor(options: RaftMemberOptions) {
    this.#options = options;
  }

  /** Null while this daemon is neither voter nor learner. */
  get replica(): Replica | null {
    return this.#replica;
  }

  /**
   * The replica, if it takes part in elections. Any other may name a leader that is long gone, so users' calls must not
   * rely on it.
   */
  get voter(): Replica | null {
    const { config, directory } = this.#options;
    const votes = directory.byName(config.name)?.raftRole === "voter";
    return votes || this.#replica?.store.leadership().leads === true ? this.#replica : null;
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    // If a replica is starting now, wait until it has failed or can be stopped.
    await this.#startingReplica?.catch(() => undefined);
    await this.#replica?.stop();
  }

  /** A daemon becomes a raft member when the leader's directory says so. */
  followDirectory(): void {
    if (!this.#options.kept.follow() || this.#startingReplica !== null || this.#stopped) return;
    this.start().then(
      () => this.#options.onRole(),
      (error: unknown) => this.#options.onFatal(error instanceof Error ? error : new Error(String(error))),
    );
  }

  start(): Promise<void> {
    const { config, directory } = this.#options;
    const self = directory.byName(config.name);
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
    this.followDirectory();
  }

  #replicaFailed(failure: Error): void {
    const { log, onFatal } = this.#options;
    if (!(failure instanceof LogSuperseded)) return onFatal(failure);
    log(`${failure.message}; this node continues without that log`, "warn");
    this.#startingReplica = this.#retireReplica(this.#startingReplica).catch(onFatal);
  }

  async #openReplica(number: number, role: RaftRole): Promise<void> {
    const { folder, config, directory, openChannel, maker, inquiry, log } = this.#options;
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
        `${folder.raft} is missing, and this daemon cannot vote without it. ${rejoinAdvice(folder.path)}`,
      );
    refuseOtherVersion();
    // In a large mesh most daemons are not raft members and never need this module.
    const { Replica } = await import("./replica.ts");
    this.#replica = await Replica.start({
      number,
      meshId: config.meshId,
      folder: folder.raft,
      directory,
      openChannel,
      maker: maker(),
      inquiry,
      meshBootstrap: meshBootstrap === null ? null : bootstrapCommands(meshBootstrap, config),
      now: this.#options.clock.now,
      clock: this.#options.clock,
      log,
      onFatal: (error) => this.#replicaFailed(error),
    }).catch((error: unknown) => {
      const isDamage = error instanceof LogError && error.code === "damaged";
      throw isDamage ? new SetupError(`${error.message}. ${rejoinAdvice(folder.path)}`) : error;
    });
    const { store } = this.#replica;
    if (meshBootstrap === null) return;
    const unwatch = store.watch(() => {
      if (!store.view().tokens.has(meshBootstrap.token.id)) return;
      unwatch();
      folder.removeBootstrap().catch((error: unknown) => log(String(error), "warn"));
    });
  }
}
