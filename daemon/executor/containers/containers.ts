import { existsSync, mkdirSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { dropOwnEntry } from "../../../model/text/search-paths.ts";
import type { ContainerPlan } from "./engine.ts";
import { ExecutorError, type ContainerSetup, type ImageConfig } from "../executor.ts";
import { PartFolder, tokenEntry, type PartRecord } from "../part-folder.ts";
import { findTaggedProcesses } from "../processes/tagged-processes.ts";
import { isAlive, liveProcess } from "../processes/processes.ts";
import { runAs, type User } from "../run-as.ts";
import { needProgram } from "../processes/system-programs.ts";
import { addAccount, findGroups, giveFolders, type Group } from "../accounts.ts";
import { grantDevices } from "../device-groups.ts";
import { PulledImages } from "./pulled-images.ts";

/** A container as its commands find it. */
export interface Inside extends ImageConfig {
  /** A process in the container, through which other commands enter. */
  readonly pid: number;
  /** The groups that the job's user has on the node, and those of its devices; none for root. */
  readonly groups: readonly Group[];
}

interface ContainersOptions {
  readonly stateDir: string;
  /** Labels this daemon's containers too, because a machine may have several daemons. */
  readonly cgroupBaseName: string;
  readonly containerFolders?: readonly string[];
}

const CLEAR_RETRY_MS = 5_000;
/** An empty folder, which says that this node has made containers. */
const USED_MARK = "has-containers";

type Making = Pick<ContainerPlan, "login" | "mountsAreThere">;
type Entered = Inside & { readonly startTime: number };

/**
 * The containers of this node's parts. The engine makes one for each part, with a process that does nothing. It does
 * not run the commands: they run under their shims as all others do, and enter the container's file system. So they
 * keep their deadline, and run on when the engine stops.
 */
export class Containers {
  readonly #options: ContainersOptions;
  readonly #entered = new Map<string, Promise<Entered>>();
  readonly #pulls = new Map<string, string>();
  #clearing: Promise<void> = Promise.resolve();
  #retry: NodeJS.Timeout | undefined;

  constructor(options: ContainersOptions) {
    this.#options = options;
    // The last daemon may have ended, or lost power, before a removal was on the engine's disk.
    if (existsSync(join(options.stateDir, USED_MARK))) this.#clearLater();
  }

  /** The progress of the images that are being pulled, in words, by the id of the part. */
  get pulls(): ReadonlyMap<string, string> {
    return this.#pulls;
  }

  /**
   * Makes the part's container if there is none. Null for a part without a container.
   * @throws ExecutorError `no-container`; the signal's reason when aborted.
   */
  async enter(record: PartRecord, signal?: AbortSignal, making: Making = {}): Promise<Inside | null> {
    const as = runAs(record.setup.user);
    if (record.setup.container === undefined || as.kind === "refused") return null;
    for (let known; (known = this.#entered.get(record.id)) !== undefined;) {
      const entered = await known.catch(() => null);
      if (entered !== null && isAlive(entered.pid, entered.startTime)) return entered;
      if (this.#entered.get(record.id) === known) this.#entered.delete(record.id);
    }
    const user = as.kind === "user" ? as.user : null;
    const entering = unlessAborted(this.#open(record, record.setup.container, user, making, signal), signal);
    this.#entered.set(record.id, entering);
    return entering;
  }

  /**
   * Removes the containers of forgotten parts, which takes long if a job has written much. If the engine fails, this
   * is repeated for as long as the node has its records.
   */
  clear(): void {
    clearTimeout(this.#retry);
    this.#clearing = this.#clearing.then(() => this.#clear());
  }

  async #clear(): Promise<void> {
    const { stateDir, cgroupBaseName } = this.#options;
    const isForgotten = (id: string): boolean => new PartFolder(stateDir, id).record() === undefined;
    for (const id of this.#entered.keys()) if (isForgotten(id)) this.#entered.delete(id);
    const { removeContainers } = await import("./engine.ts");
    await removeContainers(cgroupBaseName, isForgotten).catch(() => this.#clearLater());
  }

  #clearLater(): void {
    const { stateDir } = this.#options;
    clearTimeout(this.#retry);
    this.#retry = setTimeout(() => existsSync(stateDir) && this.clear(), CLEAR_RETRY_MS).unref();
  }

  async #open(
    part: PartRecord,
    setup: ContainerSetup,
    user: User | null,
    making: Making,
    signal?: AbortSignal,
  ): Promise<Entered> {
    if (process.getuid?.() !== 0)
      throw new ExecutorError(
        "no-container",
        "the daemon of this node is not root, so it cannot run containers",
      );
    mkdirSync(join(this.#options.stateDir, USED_MARK), { recursive: true });
    // Most nodes run no containers, and do not need to load the client of the engine.
    const { makeContainer, startContainer } = await import("./engine.ts");
    const { cgroupBaseName: daemon, containerFolders = [] } = this.#options;
    const folders = [...containerFolders, ...setup.folders];
    const source = new PartFolder(this.#options.stateDir, part.id).hostsFile;
    const hosts = part.setup.hosts === undefined ? [] : [{ source, target: "/etc/hosts", readOnly: false }];
    const plan = {
      daemon,
      part,
      setup: { ...setup, folders, mounts: [...hosts, ...(setup.mounts ?? [])] },
      user,
      ...making,
    };
    // A part that is opened again after it was forgotten uses the same name for its container.
    await this.#clearing;
    const onPull = (progress: string): unknown => this.#pulls.set(part.id, progress);
    const image = await makeContainer(plan, signal, onPull, new PulledImages(this.#options.stateDir)).finally(
      () => this.#pulls.delete(part.id),
    );
    const environment = { HOME: user === null ? "/root" : part.dir, ...image.environment };
    const grant = user && (await grantDevices(user, setup.gpus.length > 0));
    const groups = user === null ? [] : (grant?.groups ?? (await findGroups(user)));
    // When an engine stops, the container's own process ends. Then others enter through a command that still runs.
    const there = await findTaggedProcesses(tokenEntry(part));
    let pid = there.find(isInContainer);
    if (pid === undefined) {
      pid = await startContainer(plan);
      if (user !== null) {
        const root = `/proc/${pid}/root`;
        await addAccount(root, { ...user, home: environment.HOME }, groups);
        // The job's user takes the place of the image's. uv, for one, keeps its Pythons in the home folder.
        await giveFolders(root, user, [image.environment["HOME"] ?? "/root", image.workingDirectory]);
      }
    }
    return { ...image, environment, groups, pid, startTime: liveProcess(pid)?.startTime ?? 0 };
  }
}

/** False for a command of the part that is just about to enter. */
function isInContainer(pid: number): boolean {
  try {
    return readlinkSync(`/proc/${pid}/ns/mnt`) !== readlinkSync("/proc/self/ns/mnt");
  } catch {
    // The process has just ended.
    return false;
  }
}

/** Most calls to the engine cannot be taken back, and one that hangs must not delay the end of a job. */
function unlessAborted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined) return work;
  const aborted = new Promise<never>((_, reject) => {
    signal.addEventListener("abort", () => reject(signal.reason as Error), { once: true });
  });
  return Promise.race([work, aborted]);
}

/**
 * The words that run a program in the container with the rights of this user; null for the daemon's own. If that is not
 * root, no program of the image may raise its rights: anybody can make an image with a program that would.
 */
export function entrance({ pid, groups }: Inside, user: User | null): readonly string[] {
  const nsenter = [needProgram("nsenter", "util-linux"), "--target", String(pid), "--mount", "--ipc"];
  const setpriv = needProgram("setpriv", "util-linux");
  // Commands are outside the container's device cgroup, and NVIDIA's libraries would make the files of all GPUs.
  if (user === null) return [setpriv, "--bounding-set=-mknod", "--inh-caps=-mknod", "--", ...nsenter, "--"];
  // nsenter's --setgid would drop the supplementary groups.
  const gids = [`--regid=${user.gid}`, `--groups=${groups.map(({ gid }) => gid).join(",")}`];
  // A change of the user clears the parent-death signal in the kernel. The guard kills these when their shim dies.
  return [setpriv, "--no-new-privs", ...gids, "--", ...nsenter, "--setuid", String(user.uid), "--"];
}

/** The image's environment and `own`, which may refer to the image's variables, except in `literals`. */
export function environmentInside(
  { environment }: Pick<Inside, "environment">,
  own: Readonly<Record<string, string>>,
  literals: readonly string[] = [],
): Readonly<Record<string, string>> {
  const fill = (text: string): string =>
    text.replaceAll(
      /\$(?:\{(\w+)\}|(\w+))/g,
      (whole, braced?: string, plain?: string) => environment[braced ?? plain ?? ""] ?? whole,
    );
  // In `PYTHONPATH=$PYTHONPATH:/more`, an image without that variable contributes no entry.
  const trim = (name: string, text: string): string =>
    dropOwnEntry(name, text.startsWith(`$${name}:`) ? text.slice(`$${name}:`.length) : text);
  return {
    ...environment,
    ...Object.fromEntries(
      Object.entries(own).map(([name, value]) => [
        name,
        literals.includes(name) ? value : trim(name, fill(value)),
      ]),
    ),
  };
}
