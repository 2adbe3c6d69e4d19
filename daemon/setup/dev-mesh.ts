import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { writeDisposable, writeDurablySync } from "../../runtime/node-files.ts";
import { parseAddress } from "../../model/text/address.ts";
import { DataFolder, SetupError } from "./data-folder.ts";
import { countFakeGpus, writeFakeGpus } from "./fake-gpus.ts";
import { checkAddress, freeAddress } from "./free-address.ts";
import { initMesh } from "./init.ts";
import { joinMesh } from "./join.ts";
import { daemonOf } from "./lock.ts";
import { newJoinToken } from "./new-token.ts";
import { startInBackground } from "./start.ts";
import { stopDaemon } from "./stop-daemon.ts";

const DAEMONS_MAX = 50;
const FAKE_GPUS_MAX = 16;
const WELCOME_TIMEOUT_MS = 30_000;
const LOOK_INTERVAL_MS = 50;

export interface DevMeshOptions {
  readonly daemons: number;
  /** The folder for the daemons' data folders, the client context and the list of running daemons. */
  readonly dir: string;
  readonly program: string;
  /** CPU slots of each daemon; null for the number of CPUs. */
  readonly slots: number | null;
  /** Fake GPUs of each daemon; null for as many as the mesh was made with. */
  readonly fakeGpus: number | null;
}

export interface DevDaemon {
  readonly name: string;
  readonly address: string;
  readonly folder: string;
  readonly pid: number;
}

export interface DevMesh {
  readonly contextDir: string;
  readonly daemons: readonly DevDaemon[];
  readonly fakeGpus: number;
}

/**
 * Starts a mesh of several daemons on this machine. Each has its own loopback address, port and data folder, and is set
 * up with the same init and join as on real VMs. If the folder already has a mesh, all its daemons start again with
 * their old settings.
 */
export async function startDevMesh(options: DevMeshOptions): Promise<DevMesh> {
  if (options.daemons < 1 || options.daemons > DAEMONS_MAX)
    throw new SetupError(`a development mesh has 1 to ${DAEMONS_MAX} daemons, not ${options.daemons}`);
  const dir = resolve(options.dir);
  const fakeGpus = chooseFakeGpus(dir, options.fakeGpus);
  const isNew = mkdirSync(dir, { recursive: true }) !== undefined;
  // It holds credentials, and is often inside a checkout.
  if (isNew || basename(dir) === ".gpumesh-dev") writeDisposable(join(dir, ".gitignore"), "*\n", 0o644);
  // Daemons of root run jobs of other users. Those must pass this folder to reach their own.
  if (process.getuid?.() === 0) chmodSync(dir, statSync(dir).mode | 0o011);
  const contextDir = join(dir, "context");
  const daemons: DevDaemon[] = [];
  let token: string | null = null;
  const folderOf = (number: number): DataFolder => new DataFolder(join(dir, nameOf(number)));
  // Start all daemons that were made before, because a leader needs more than half of the voters.
  for (let number = 1; number <= options.daemons || folderOf(number).readConfig() !== null; number += 1) {
    const name = nameOf(number);
    const folder = folderOf(number);
    const { meshId: _, ...settings } = folder.readConfig() ?? {
      meshId: "",
      name,
      advertise: await freeAddress(`127.0.0.${number}`),
      pool: "default",
      spot: false,
      failureDomain: null,
      slots: options.slots,
    };
    if (number === 1)
      ({ token } = await initMesh({ ...settings, folder, contextDir, now: () => Date.now() }));
    else if (folder.readConfig() === null) {
      token ??= await newJoinToken(folderOf(1));
      await joinMesh({ ...settings, folder, token, contextDir: null });
    }
    if (daemonOf(folder) === null)
      await checkAddress(settings.advertise, "stop that program, or make another mesh with --data");
    if (countFakeGpus(folder) < fakeGpus) writeFakeGpus(folder, fakeGpus);
    await complete(folder, machinesOf(dir));
    const pid = await startInBackground(options.program, folder);
    daemons.push({ name, address: settings.advertise, folder: folder.path, pid });
    writeDisposable(join(dir, "daemons.json"), `${JSON.stringify(daemons, null, 2)}\n`);
  }
  writeAllAddresses(contextDir, daemons);
  await untilWelcomed(daemons);
  return { contextDir, daemons, fakeGpus };
}

/** The number is fixed when the mesh is made, because a node reports a GPU that has gone as a fault. */
function chooseFakeGpus(dir: string, wanted: number | null): number {
  if (wanted !== null && wanted > FAKE_GPUS_MAX)
    throw new SetupError(`--fake-gpus takes 1 to ${FAKE_GPUS_MAX} GPUs for each daemon, not ${wanted}`);
  const first = new DataFolder(join(dir, nameOf(1)));
  if (first.readConfig() === null) return wanted ?? 0;
  const count = countFakeGpus(first);
  if (wanted === null || wanted === count) return count;
  const how = count === 0 ? "without --fake-gpus" : `with --fake-gpus ${count}`;
  throw new SetupError(
    `the mesh in ${dir} was created ${how}; leave out --fake-gpus, or create another mesh with --data`,
  );
}

/**
 * Lets the daemon start further ones for pools, in this folder, and gives it an HTTPS port. The whole mesh may have been
 * moved since its last start, or come from an older version.
 */
async function complete(folder: DataFolder, machines: string): Promise<void> {
  const config = folder.readConfig();
  if (config === null || daemonOf(folder) !== null) return;
  const { host = "" } = parseAddress(config.advertise) ?? {};
  const httpPort = config.httpPort ?? parseAddress(await freeAddress(host))?.port;
  if (config.machines === machines && config.httpPort === httpPort) return;
  await folder.writeConfig({ ...config, machines, ...(httpPort === undefined ? {} : { httpPort }) });
}

/** Waits until a leader has accepted all daemons. Before that, it would refuse a job that needs them all. */
async function untilWelcomed(daemons: readonly DevDaemon[]): Promise<void> {
  const isNew = ({ folder }: DevDaemon): boolean => new DataFolder(folder).readWelcomedBoot() === null;
  for (let waited = 0; waited < WELCOME_TIMEOUT_MS && daemons.some(isNew); waited += LOOK_INTERVAL_MS)
    await sleep(LOOK_INTERVAL_MS);
}

/**
 * Stops all running daemons of the folder, including those that did not serve in time and those of pools. Resolves to
 * their names.
 */
export async function stopDevMesh(
  dir: string,
  endJobs: (folder: DataFolder) => Promise<void>,
): Promise<readonly string[]> {
  const names = existsSync(dir) ? readdirSync(dir).filter((name) => /^dev\d+$/.test(name)) : [];
  if (names.length === 0)
    throw new SetupError(`no development mesh was started in ${resolve(dir)}; name its folder with --data`);
  const stopped: string[] = [];
  const stop = async (parent: string, name: string): Promise<void> => {
    const folder = new DataFolder(join(parent, name));
    if (await stopDaemon(folder)) stopped.push(name);
    await endJobs(folder);
  };
  for (const name of names) await stop(dir, name);
  // Now nobody can start another machine.
  const machines = machinesOf(dir);
  for (const name of existsSync(machines) ? readdirSync(machines) : []) await stop(machines, name);
  rmSync(join(dir, "daemons.json"), { force: true });
  return stopped;
}

/** Writes the addresses of all daemons into the client context, so that the client needs only one running daemon. */
function writeAllAddresses(contextDir: string, daemons: readonly DevDaemon[]): void {
  const path = join(contextDir, "context.json");
  const context = z.looseObject({}).parse(JSON.parse(readFileSync(path, "utf8")));
  const addresses = daemons.map((daemon) => daemon.address);
  writeDurablySync(path, `${JSON.stringify({ ...context, addresses }, null, 2)}\n`);
}

/** The data folders of the machines that the mesh makes for its pools. */
function machinesOf(dir: string): string {
  return join(resolve(dir), "machines");
}

function nameOf(number: number): string {
  return `dev${number}`;
}
