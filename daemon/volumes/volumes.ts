import { createHash } from "node:crypto";
import { chmodSync, chownSync, existsSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import type { Volume } from "../../model/job/volume.ts";
import type { PartVolumes, VolumeMounts } from "../agent/part/hooks/volumes.ts";
import { readyUnless, type Readiness } from "../agent/part/hooks/hook.ts";
import { FIRST_PART_FOLDER, isOfPool } from "../../model/job/volume.ts";
import { setDeadlineIfOpen, type Executor, type PartHandle } from "../executor/executor.ts";
import { runAs } from "../executor/run-as.ts";
import { mayEnter } from "../executor/may-enter.ts";
import { keepOutputs, makeTarget } from "./keep-outputs.ts";
import { bindRoot, mountsBelow, removeFolders, unmount } from "./mount-point.ts";
import { MountedVolume } from "./mounted-volume.ts";
import { isServerDown } from "./outage.ts";
import { unsavedFiles } from "./unsaved.ts";

export const STALL_MS_MAX = 600_000;
const END_MS_MAX = 2_000;

export interface VolumesOptions {
  /** Runs only what serves volumes. */
  readonly executor: Executor;
  /** The folder that has the roots of all parts. */
  readonly roots: string;
  /** For logs, and for copies of files on their way to or from a volume. Only the daemon's user may read it. */
  readonly folder: string;
  /** For configurations with passwords; on tmpfs if there is one. */
  readonly privateFolder: string;
  /** The command that mounts folders of other nodes. */
  readonly otherNodes: readonly string[];
  readonly log: Logger;
  /** A save without progress fails after this time; 10 minutes by default. */
  readonly stallMsMax?: number;
}

/** The volumes of all parts on this node. */
export class Volumes implements VolumeMounts {
  readonly #options: VolumesOptions;
  /** By the names of the parts. */
  readonly #mounted = new Map<string, readonly MountedVolume[]>();

  constructor(options: VolumesOptions) {
    this.#options = options;
  }

  async mount(
    wanted: PartVolumes,
    passwords: Readonly<Record<string, string>>,
    deadlineMs: number,
    signal: AbortSignal,
  ): Promise<Readiness> {
    try {
      const forbidden = await whyForbidden(wanted);
      if (forbidden !== null) return readyUnless(forbidden);
    } catch (error) {
      return { kind: "refused", reason: errorMessage(error), outage: "storage" };
    }
    const { executor } = this.#options;
    const handle = this.#handleOf(wanted.part);
    // What is mounted may hang.
    if (mountsBelow(wanted.root).length === 0) makeRoot(wanted);
    await bindRoot(wanted.root);
    await executor.openPart(handle);
    await executor.setDeadline(handle, deadlineMs);
    const volumes = await this.#of(wanted);
    const faults = await Promise.all(
      volumes.map(async (mounted) => {
        const reason = await mounted.mount(passwords[mounted.volume.path] ?? "");
        return reason === null ? null : { reason, isOutage: isServerDown(reason, mounted.volume) };
      }),
    );
    signal.throwIfAborted();
    const known = faults.filter((fault) => fault !== null);
    const refusal = known.find(({ isOutage }) => !isOutage);
    const [outage] = known;
    if (refusal !== undefined || outage === undefined) return readyUnless(refusal?.reason ?? null);
    return { kind: "refused", reason: outage.reason, outage: "storage" };
  }

  async setDeadline({ part }: PartVolumes, deadlineMs: number): Promise<void> {
    await setDeadlineIfOpen(this.#options.executor, this.#handleOf(part), deadlineMs);
  }

  async kill({ part }: PartVolumes): Promise<void> {
    await this.#options.executor.endPart(this.#handleOf(part), 0);
  }

  activity({ part }: PartVolumes): string | null {
    return this.#mounted.get(part)?.find(({ activity }) => activity !== null)?.activity ?? null;
  }

  async listEmpty({ part }: PartVolumes): Promise<readonly Volume[]> {
    const empty: Volume[] = [];
    for (const mounted of this.#mounted.get(part) ?? [])
      if (await mounted.mayBeMissing()) empty.push(mounted.volume);
    return empty;
  }

  async save(wanted: PartVolumes): Promise<string | null> {
    await keepOutputs(wanted);
    const faults = await Promise.all(
      (await this.#of(wanted)).map((mounted) => mounted.save().catch(errorMessage)),
    );
    return faults.find((fault) => fault !== null) ?? null;
  }

  async free(wanted: PartVolumes): Promise<void> {
    await Promise.all((await this.#of(wanted)).map((mounted) => mounted.free()));
  }

  async leaveSharedFolder(wanted: PartVolumes): Promise<void> {
    await (await this.#of(wanted)).find(({ volume }) => volume.path === FIRST_PART_FOLDER)?.end();
  }

  async unmount(wanted: PartVolumes): Promise<void> {
    await Promise.all((await this.#of(wanted)).map((mounted) => mounted.end()));
    this.#mounted.delete(wanted.part);
    await this.#remove(wanted.part, wanted.root);
  }

  async clean(present: readonly string[]): Promise<void> {
    const { roots, executor } = this.#options;
    // Taken before any new part can have volumes: below, only folders of parts that are over may be removed.
    const over = namesIn(roots).filter((part) => !present.includes(part));
    const mounted = mountsBelow(roots).map((path) => path.slice(roots.length + 1).split("/")[0] ?? "");
    const begun = (await executor.list()).map(({ part }) => part.id);
    const left = new Set([...mounted, ...begun].filter((part) => part !== "" && !present.includes(part)));
    for (const part of left) await this.#remove(part, join(roots, part));
    // Links to output files stay as long as the job's own folder.
    for (const part of over)
      if (mountsBelow(join(roots, part)).length === 0 && !existsSync(join(dirname(roots), "jobs", part)))
        rmSync(join(roots, part), { recursive: true, force: true });
  }

  /** Ends everything that serves volumes of the part, and removes all traces but files that are not saved. */
  async #remove(part: string, root: string): Promise<void> {
    const { executor } = this.#options;
    const handle = this.#handleOf(part);
    for (const target of mountsBelow(root)) await unmount(target);
    await executor.endPart(handle, END_MS_MAX);
    await executor.forgetPart(handle);
    for (const number of namesIn(handle.dir).filter((name) => /^\d+$/.test(name))) {
      const cache = join(handle.dir, number);
      if ((await unsavedFiles(cache)).length === 0) rmSync(cache, { recursive: true, force: true });
    }
    if (!namesIn(handle.dir).some((name) => /^\d+$/.test(name)))
      rmSync(handle.dir, { recursive: true, force: true });
    rmSync(join(this.#options.privateFolder, part), { recursive: true, force: true });
    await removeFolders(root);
  }

  async #of(wanted: PartVolumes): Promise<readonly MountedVolume[]> {
    const known = this.#mounted.get(wanted.part);
    if (known !== undefined) return known;
    const { executor, privateFolder, otherNodes, log, stallMsMax = STALL_MS_MAX } = this.#options;
    const handle = this.#handleOf(wanted.part);
    const found = (await executor.list()).find(({ part }) => part.id === wanted.part);
    const as = runAs(wanted.user);
    const user =
      as.kind === "user" ? as.user : { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };
    const volumes = wanted.volumes.map((volume, number) => {
      const place = {
        target: join(wanted.root, volume.path),
        cache: join(handle.dir, String(number)),
        file: join(privateFolder, wanted.part, String(number)),
        user,
        otherNodes: [...otherNodes, "--job", String(Number.parseInt(wanted.part, 10))],
        ...(wanted.user !== undefined && { userName: wanted.user }),
      };
      const begun = found?.commands.filter(({ name }) => name.startsWith(`volume-${number}-`)).length ?? 0;
      return new MountedVolume({
        volume,
        place,
        executor,
        part: handle,
        number,
        begun,
        stallMsMax,
        log,
      });
    });
    // Another call may have been faster.
    const first = this.#mounted.get(wanted.part) ?? volumes;
    this.#mounted.set(wanted.part, first);
    return first;
  }

  #handleOf(part: string): PartHandle {
    const dir = join(this.#options.folder, part);
    // All processes with the token end with the part. Another daemon of this machine may have one of the same name.
    const owner = createHash("sha256").update(join(this.#options.privateFolder, dir)).digest("hex");
    return { id: part, dir, token: `volumes-of-part-${owner}` };
  }
}

/**
 * Makes the mount points. A volume serves anyone who reaches it with the job's credentials, so only the job's user may
 * pass the root. That goes by the group: as its owner, the user could redirect the daemon's mounts.
 */
function makeRoot({ root, volumes, kept, user }: PartVolumes): void {
  const as = runAs(user);
  mkdirSync(root, { recursive: true });
  if (as.kind === "user") chownSync(root, 0, as.user.gid);
  chmodSync(root, 0o750);
  for (const { path } of volumes) makeTarget(join(root, path), kept);
}

/** Why a job of this user may not have one of its own volumes; null if it may. Operators chose those of the pool. */
async function whyForbidden({ volumes, user }: PartVolumes): Promise<string | null> {
  if (runAs(user).kind !== "user") return null;
  for (const { kind, source, path } of volumes.filter((volume) => !isOfPool(volume))) {
    const start = `volume ${path} cannot be mounted: `;
    // rclone and commands would do on this node whatever their settings say, with the rights of the daemon.
    if (kind === "rclone" || kind === "command")
      return `${start}this node runs the job as ${user}, but ${kind} volumes are mounted as root. Give the volume as a URL instead`;
    if (kind === "folder" && !(await mayEnter(source, user)))
      return `${start}${source} does not exist on this node, or user ${user} has no permission to enter it`;
  }
  return null;
}

function namesIn(folder: string): readonly string[] {
  return existsSync(folder) ? readdirSync(folder) : [];
}
