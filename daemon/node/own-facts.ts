import { existsSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import { areLabels } from "../../model/node/node-label.ts";
import { FORMAT } from "../../model/format.ts";
import { nodeId, poolId } from "../../model/ids.ts";
import type { Gpu } from "../../model/node/inventory.ts";
import {
  FIRST_SITE,
  UNREACHABLE_FAULT,
  type NodeFacts,
  type VolumeSupport,
  type NodeFault,
} from "../../model/node/node.ts";
import { parsePoolSettings } from "../../model/schemas.ts";
import type { NoticeWatch } from "../cloud/notices/notice-watch.ts";
import type { PoolTasks } from "../agent/pool/pool-tasks.ts";
import { readBootId } from "../executor/boot-clock.ts";
import { checkDeviceAccess } from "../executor/device-groups.ts";
import { files } from "../guarded-fs/files.ts";
import { checkGpuDevices, EXPOSED_GPU_FAULT, lostDevices } from "../hardware/gpu-devices.ts";
import type { GpuInventory } from "../hardware/gpu-inventory.ts";
import type { GpuSample } from "../hardware/nvidia-smi-parser/samples.ts";
import { InventoryWatch } from "../hardware/inventory-watch.ts";
import { interfaceOfAddress } from "../hardware/interfaces.ts";
import { readInventory } from "../hardware/inventory.ts";
import { checkMachineHealth, hasNvidiaGpu, readWorstDisk } from "../hardware/machine-health.ts";
import { KernelLog } from "../hardware/kernel-log.ts";
import { readKnownGpus, writeKnownGpus } from "../hardware/known-gpus.ts";
import { readLinks } from "../hardware/nvidia-smi.ts";
import { resetGpus } from "../hardware/reset-gpus.ts";
import { XidLog } from "../hardware/xid-log.ts";
import { canMount } from "../executor/processes/own-mounts.ts";
import { findLocalHost } from "../setup/listen-address.ts";
import { mountableKinds } from "../volumes/kinds.ts";
import { DataFolder, type DaemonConfig } from "../setup/data-folder.ts";
import { VERSION } from "../setup/version.ts";
import { readRdmaPorts, toRdmaPorts, type RdmaReading } from "../hardware/rdma.ts";
import { RdmaFlaps } from "../hardware/rdma-flaps.ts";
import type { GpuReading } from "../../proto/gen/gpumesh/v1/GpuReading.ts";
import { toGpuReading } from "./gpu-reading.ts";
import { readMachineId } from "./machine-id.ts";
import type { Links } from "./link-watch.ts";
import { CONTAINER_KIND } from "../../model/job/needed-tools.ts";
import { installAdvice } from "../../runtime/system-packages.ts";
import { hasContainerEngine } from "../executor/containers/toolkit.ts";

const GPU_READ_TIMEOUT_MS = 30_000;
const KNOWN_GPUS_FILE = "gpus.json";
export const HEALTH_INTERVAL_MS = 30_000;

export interface OwnFactsOptions {
  readonly config: DaemonConfig;
  readonly dataDir: string;
  /** The folder in which jobs run, if that is another. */
  readonly scratch?: { readonly path: string; readonly problem: string | null };
  /** Has the folders of its attempts. */
  readonly jobsDir?: string;
  /** See `MachineReadings`. */
  readonly folderProblem: () => string | null;
  readonly log: Logger;
}

/** The facts about this machine that the daemon reports to the leader. They are kept current while it runs. */
export class OwnFacts {
  readonly #options: OwnFactsOptions;
  readonly #xids: XidLog;
  #gpus: GpuInventory;
  #facts: NodeFacts;
  readonly #flaps = new RdmaFlaps();
  #rdma: readonly RdmaReading[] = [];
  #clockAheadMs = 0;
  #links: Links = { whyUnreachable: null, site: FIRST_SITE };
  #linkFaults: readonly NodeFault[] = [];
  #machineFaults: readonly NodeFault[] = [];
  #poolTasks: PoolTasks | null = null;
  /** The version of the set-up task that is reported as done. */
  #setup: number | null = null;
  #watch: InventoryWatch | null = null;
  #notices: NoticeWatch | null = null;
  #healthTimer: NodeJS.Timeout | undefined;
  #diskFilledBy: string | null = null;
  #onChange = (): void => {};
  #stopped = false;

  private constructor(options: OwnFactsOptions, xids: XidLog, gpus: GpuInventory, facts: NodeFacts) {
    this.#options = options;
    this.#xids = xids;
    this.#gpus = gpus;
    this.#facts = facts;
  }

  static async read(options: OwnFactsOptions): Promise<OwnFacts> {
    const { config, log } = options;
    const xids = new XidLog(new KernelLog(), join(options.dataDir, "gpu-resets.json"));
    const { inventory, gpus } = await readInventory({
      timeoutMs: GPU_READ_TIMEOUT_MS,
      xids: () => xids.read(),
      known: readKnownGpus(join(options.dataDir, KNOWN_GPUS_FILE), readBootId()),
      ...(config.slots === null ? {} : { slots: config.slots }),
    });
    for (const problem of gpus.problems) log(`GPUs: ${problem}`, "warn");
    const host = await findLocalHost(config);
    const facts: NodeFacts = {
      id: nodeId(config.name),
      address: config.advertise,
      ...(config.httpPort !== undefined && { httpPort: config.httpPort }),
      network: interfaceOfAddress(inventory.interfaces, host),
      pool: poolId(config.pool),
      spot: config.spot,
      failureDomain: config.failureDomain,
      ...(config.labels === undefined ? {} : { labels: config.labels.toSorted() }),
      bootId: readBootId(),
      version: VERSION,
      format: FORMAT,
      inventory,
      volumes: readToolSupport(),
      architecture: process.arch,
      canMount: canMount(),
      ...(options.jobsDir !== undefined && { machine: { id: readMachineId(), jobsDir: options.jobsDir } }),
      ...(config.spot &&
        config.cloud && { noticeMs: config.evictionNoticeMs ?? (config.cloud === "aws" ? 120_000 : 30_000) }),
    };
    const own = new OwnFacts(options, xids, gpus, facts);
    own.#recordGpus();
    await own.#checkHealth();
    return own;
  }

  current(): NodeFacts {
    // Also a daemon that no longer votes may still have this folder.
    const holdsKey = existsSync(new DataFolder(this.#options.dataDir).raft);
    const { nvlinkDomain } = this.#gpus;
    const labels = nvlinkDomain && [...(this.#facts.labels ?? []), `nvlink=${nvlinkDomain}`].toSorted();
    return { ...this.#facts, ...(holdsKey && { holdsKey }), ...(labels && areLabels(labels) && { labels }) };
  }

  /** Null before the first sample. */
  gpuSample(uuid: string): GpuSample | null {
    return this.#watch?.latest(uuid)?.sample ?? null;
  }

  /** By uuid. */
  gpuReadings(): Record<string, GpuReading> {
    return Object.fromEntries(
      this.current().inventory.gpus.flatMap(({ uuid }) => {
        const reading = toGpuReading(this.#watch?.latest(uuid) ?? null);
        return reading === null ? [] : [[uuid, reading]];
      }),
    );
  }

  /** How long the samples have shown the GPU idle; 0 if there are none. */
  gpuIdleMs(uuid: string): number {
    return this.#watch?.latest(uuid)?.idleMs ?? 0;
  }

  /** The device files of a MIG device; undefined if they are unknown. */
  migFiles(uuid: string): readonly string[] | undefined {
    return this.#gpus.migFiles?.get(uuid);
  }

  /** As of the last health check. */
  rdmaReadings(): readonly RdmaReading[] {
    return this.#rdma;
  }

  /** Takes the time that the leader's wall clock showed a moment ago (Unix ms). */
  leaderClock(nowMs: number): void {
    const before = this.#clockAheadMs;
    this.#clockAheadMs = Date.now() - nowMs;
    if (Math.abs(this.#clockAheadMs - before) > HEALTH_INTERVAL_MS) void this.#checkHealth();
  }

  readonly setLinks = (links: Links): void => {
    if (isDeepStrictEqual(links, this.#links)) return;
    const reason = links.whyUnreachable;
    if (reason !== null) this.#options.log(`this machine: ${reason}`, "warn");
    this.#links = links;
    this.#linkFaults =
      reason === null ? [] : [{ kind: UNREACHABLE_FAULT, reason, since: Date.now(), stopsJobs: true }];
    this.#deliver();
  };

  /** Checks the machine for faults at once. */
  diskChanged(filledBy: string | null): void {
    this.#diskFilledBy = filledBy;
    void this.#checkHealth();
  }

  /** Runs the set-up task and the health checks that the node's pool defines. */
  async followPool(settingsJson: string): Promise<void> {
    const settings = parsePoolSettings(settingsJson);
    const { dataDir, log } = this.#options;
    if (settings.kind === "malformed")
      return log(`cannot parse the pool's settings: ${settings.reason}`, "error");
    // This module is loaded on first use, because most pools define no such tasks.
    const { PoolTasks } = await import("../agent/pool/pool-tasks.ts");
    if (this.#stopped) return;
    this.#poolTasks ??= new PoolTasks({
      folder: join(dataDir, "pool"),
      bootId: this.#facts.bootId,
      onChange: () => void this.#poolTasksChanged(),
      now: () => Date.now(),
      log,
    });
    this.#poolTasks.follow(settings.value);
  }

  /** Calls `onChange` whenever the facts change, until `stop`. */
  async watch(onChange: () => void): Promise<void> {
    this.#onChange = onChange;
    files.onChange = () => void this.#checkHealth();
    this.#healthTimer = setInterval(() => void this.#checkHealth(), HEALTH_INTERVAL_MS).unref();
    if (this.#stopped) return;
    this.#watch = new InventoryWatch({
      first: this.#gpus,
      log: this.#options.log,
      xids: () => this.#xids.read(),
      onChange: (told) => void this.#gpusChanged(told),
    });
    this.#watch.start();
    await this.#heedCloud();
  }

  async #gpusChanged(told: GpuInventory): Promise<void> {
    const { driver, gpus } = told;
    const lacksLinks = gpus.length > (this.#facts.inventory.links?.length ?? 0);
    this.#gpus = told;
    this.#recordGpus();
    this.#facts = { ...this.#facts, inventory: { ...this.#facts.inventory, driver, gpus } };
    this.#onChange();
    await this.#checkHealth();
    const links = lacksLinks ? await readLinks({ timeoutMs: GPU_READ_TIMEOUT_MS }) : null;
    if (links?.length !== this.#gpus.gpus.length) return;
    this.#facts = { ...this.#facts, inventory: { ...this.#facts.inventory, links } };
    this.#onChange();
  }

  /** A full disk must not hold back the report of a lost GPU. */
  #recordGpus(): void {
    const { dataDir, log } = this.#options;
    try {
      writeKnownGpus(join(dataDir, KNOWN_GPUS_FILE), this.#facts.bootId, this.#gpus);
    } catch (error) {
      log(`GPUs: cannot record them for the next daemon: ${errorMessage(error)}`, "warn");
    }
  }

  /** The set-up task may have installed the driver. Its end is reported after the GPUs, so no job starts without them. */
  async #poolTasksChanged(): Promise<void> {
    const setup = this.#poolTasks?.setup ?? null;
    if (this.#gpus.gpus.length === 0 && setup !== this.#setup) await this.refreshGpus();
    if (setup === this.#poolTasks?.setup) this.#setup = setup;
    this.#deliver();
  }

  /** As `resetGpus`, while the GPUs are not sampled. Their Xid errors no longer count afterwards. */
  async resetGpus(gpus: readonly Gpu[], mig: boolean | undefined): Promise<void> {
    if (this.#watch === null) throw new Error("the node's daemon is still starting: try again");
    await this.#watch.pauseDuring(async () => {
      await resetGpus(gpus, mig);
      const pciBusIds = (gpus.length === 0 ? this.#gpus.gpus : gpus).map(({ pciBusId }) => pciBusId);
      this.#options.log(`GPUs: reset ${pciBusIds.join(", ")}`);
      await this.#xids.noteReset(pciBusIds, Date.now());
    });
  }

  /** Listens to the cloud that the settings name, and to no other. */
  async #heedCloud(): Promise<void> {
    const { config, log } = this.#options;
    const { cloud, metadataUrl: url, evictionNoticeMs } = config;
    if (cloud === undefined) return;
    const hasGpus = this.#gpus.state !== "absent" || (await hasNvidiaGpu());
    const { NoticeWatch } = await import("../cloud/notices/notice-watch.ts");
    if (this.#stopped) return;
    this.#notices = new NoticeWatch({
      cloud,
      url,
      hasGpus,
      evictionNoticeMs,
      log,
      onChange: () => this.#deliver(),
    });
  }

  /** Reads the health of the GPUs again. Resolves when it is known. */
  async refreshGpus(): Promise<void> {
    await this.#watch?.refresh();
  }

  stop(): void {
    this.#stopped = true;
    clearInterval(this.#healthTimer);
    files.onChange = () => {};
    this.#watch?.stop();
    this.#poolTasks?.stop();
    this.#notices?.stop();
    this.#xids.close();
  }

  /** Checks the machine as a whole for faults. */
  async #checkHealth(): Promise<void> {
    const { dataDir, scratch, log } = this.#options;
    const disk = await readWorstDisk([dataDir, scratch?.path ?? dataDir]);
    const flaps = await this.#checkRdma();
    const { state, gpus, problems } = this.#gpus;
    // If GPUs were known before, each of them is reported as unhealthy instead.
    const isBlind = state === "failed" && gpus.length === 0 && (await hasNvidiaGpu());
    const exposed = !canMount() && lostDevices(gpus).length > 0 ? [EXPOSED_GPU_FAULT] : [];
    const readings = {
      disk,
      diskFilledBy: this.#diskFilledBy,
      folderProblem: this.#options.folderProblem(),
      scratchProblem: scratch?.problem ?? null,
      hanging: files.hanging(),
      gpuProblem: isBlind ? problems.join("; ") : null,
      lacksDriver: state === "absent" && (await hasNvidiaGpu()),
      deviceFaults: [...exposed, ...(await checkGpuDevices(this.#gpus)), ...(await checkDeviceAccess())],
      clockAheadMs: this.#clockAheadMs,
    };
    const known = this.#machineFaults;
    const faults = [...checkMachineHealth(readings, known, Date.now()), ...flaps];
    const areSameVolumes = isDeepStrictEqual(readToolSupport(), this.#facts.volumes);
    if (areSameVolumes && faults.length === known.length && faults.every((fault) => known.includes(fault)))
      return;
    for (const { reason } of faults) log(`this machine: ${reason}`, "warn");
    this.#machineFaults = faults;
    this.#deliver();
  }

  /** Reports the RDMA ports if they have changed, and returns the faults of their links. */
  async #checkRdma(): Promise<readonly NodeFault[]> {
    const readings = await readRdmaPorts();
    this.#rdma = readings;
    const rdma = toRdmaPorts(readings);
    const { rdma: known = [], ...inventory } = this.#facts.inventory;
    if (!isDeepStrictEqual(rdma, known)) {
      this.#facts = { ...this.#facts, inventory: { ...inventory, ...(rdma.length > 0 && { rdma }) } };
      this.#onChange();
    }
    return this.#flaps.check(readings, Date.now());
  }

  /** Updates the facts after the faults or the set-up of the machine have changed. */
  #deliver(): void {
    const { faults: _faults, setup: _setup, site: _site, ...facts } = this.#facts;
    const { site } = this.#links;
    const faults = [
      ...this.#linkFaults,
      ...(this.#notices?.faults() ?? []),
      ...this.#machineFaults,
      ...(this.#poolTasks?.faults() ?? []),
    ];
    const setup = this.#setup;
    this.#facts = {
      ...facts,
      // The set-up task may have installed what mounts them.
      volumes: readToolSupport(),
      ...(faults.length === 0 ? {} : { faults }),
      ...(setup === null ? {} : { setup }),
      ...(site !== FIRST_SITE && { site }),
    };
    this.#onChange();
  }
}

/** The kinds of volumes that this node can mount now, and the container engine if it has none. */
function readToolSupport(): readonly VolumeSupport[] {
  if (hasContainerEngine()) return mountableKinds();
  const missing = `start Docker, or ${installAdvice(["docker.io"])}`;
  return [...mountableKinds(), { kind: CONTAINER_KIND, missing }];
}
