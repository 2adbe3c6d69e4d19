import { mkdirSync, readFileSync, rmSync, statfsSync } from "node:fs";
import { open } from "node:fs/promises";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Logger } from "../../runtime/logger.ts";
import { readIfThere } from "../../runtime/read-if-there.ts";
import { warnOfMissingKey } from "../../model/job/bucket-advice.ts";
import { GANG_FOLDER, type Volume } from "../../model/job/volume.ts";
import type { Executor, PartHandle } from "../executor/executor.ts";
import { adminPath } from "../executor/processes/system-programs.ts";
import { attempt } from "./attempt.ts";
import { toolFor } from "./kinds.ts";
import { abortConnection, isEmpty, isMounted, lookInto, setReadAhead, unmount } from "./mount-point.ts";
import { findReadError } from "./observers/guard-volume.ts";
import { toolSays } from "./outage.ts";
import type { Mounting, VolumePaths } from "./tool.ts";
import { lastErrorIn } from "../buckets/rclone-log.ts";
import { SaveProgress } from "./save-progress.ts";
import { whyOutOfReach } from "./server-reach.ts";
import { setAsideDoubtfulFiles, unsavedFiles, type UnsavedFile } from "./unsaved.ts";

const MOUNT_MS_MAX = 60_000;
/** A bucket that takes longer has many entries, so it exists. */
const EXISTENCE_MS_MAX = 10_000;
const LOOK_MS = 100;
/** The start of a gang waits for this. */
const MOUNT_LOOK_MS = 20;
const MOUNT_AGAIN_MS = 2_000;
const LOG_BYTES = 8_192;
/** The part of the free disk that the copies of one volume may take. */
export const CACHE_PART = 0.2;
const NAMED_MAX = 3;

/**
 * Writes the text of `Mounting.file` where only this user can read it, and the pid of the program that follows. The text
 * comes through a variable, because arguments can be read by everybody. The program writes its log itself: through the
 * executor's pipe, the cause of an I/O error could arrive after the error.
 */
const SCRIPT = `umask 077
[ -z "$GPUMESH_VOLUME_FILE" ] || printf %s "$GPUMESH_VOLUME_FILE" >"$1"
unset GPUMESH_VOLUME_FILE
echo $$ >"$2"
exec >>"$3" 2>&1
shift 3
exec "$@"`;

export interface VolumeOptions {
  readonly volume: Volume;
  readonly place: Omit<VolumePaths, "cacheMiB">;
  readonly executor: Executor;
  /** All volumes of a job's part have one part of this executor. */
  readonly part: PartHandle;
  /** Distinguishes the volume among those. */
  readonly number: number;
  /** How many helpers of this volume earlier daemons have started. */
  readonly begun: number;
  /** A save without progress fails after this time. */
  readonly stallMsMax: number;
  readonly log: Logger;
}

/** One volume of a part on this node. Its helper may have been started by an earlier daemon. */
export class MountedVolume {
  readonly volume: Volume;
  readonly #options: VolumeOptions;
  readonly #watching = new AbortController();
  #password = "";
  /** The volume is mounted again if its helper ends. */
  #isWatched = false;
  /** How many helpers were started. The newest one may run. */
  #starts: number;
  #trouble: string | null = null;
  /** It had no files when rclone mounted it. Other tools refuse a folder that does not exist. */
  #wasEmpty = false;
  #saving: SaveProgress | null = null;

  constructor(options: VolumeOptions) {
    this.volume = options.volume;
    this.#options = options;
    this.#starts = options.begun;
  }

  /** What takes long, or is wrong with it; null if nothing is. */
  get activity(): string | null {
    return this.#saving?.text ?? this.#trouble;
  }

  /** Mounts the volume, unless an earlier daemon has. Returns why that fails, or null. */
  async mount(password: string): Promise<string | null> {
    this.#password = password;
    const { target } = this.#options.place;
    const tool = toolFor(this.volume);
    if (this.volume.path === GANG_FOLDER && this.volume.kind === "node" && "missing" in tool)
      return `this node cannot share $GPUMESH_SHARED_JOB_TEMP: ${tool.missing}. For a folder on each node, use $GPUMESH_JOB_TEMP`;
    const helper = this.#helper;
    if (isMounted(target) && (helper === null || (await this.#isHelperAlive()))) {
      if (helper !== null && !this.#isWatched) void this.#watch(helper);
      return null;
    }
    const fault = await this.#mount().catch(String);
    if (fault === null) return null;
    await this.#end();
    const isDenied = toolSays(/AccessDenied/, fault, this.volume);
    const missingKey = isDenied ? warnOfMissingKey(this.volume) : undefined;
    return `volume ${this.volume.path} cannot be mounted: ${fault}${missingKey ? ` (${missingKey})` : ""}`;
  }

  /**
   * Waits until everything that was written is where it belongs. Returns why that fails, or null. The only copies of files
   * that are not saved stay on this node. A read error on another node's folder counts too, since the job may have ignored it.
   */
  async save(): Promise<string | null> {
    const { place, stallMsMax } = this.#options;
    const path = this.volume.path;
    if (this.#helper === null) {
      if (!isMounted(place.target)) return null;
      const done = await attempt(["sync", "--file-system", place.target], stallMsMax);
      if (done?.code === 0) return null;
      return `volume ${path} failed to store some writes: ${done?.said ?? "it does not answer"}`;
    }
    const readError =
      this.volume.kind === "node" ? findReadError(readIfThere(this.#logFile) ?? "") : undefined;
    if (readError !== undefined) return `volume ${path} on ${readError}`;
    const saving = new SaveProgress(path, performance.now());
    for (;;) {
      const unsaved = await unsavedFiles(place.cache);
      const [first, ...others] = unsaved;
      if (first === undefined) break;
      this.#saving = saving;
      const stillMs = saving.look(performance.now(), unsaved, this.#sentBytes(), await this.#logTail());
      const hasEnded = this.#watching.signal.aborted || !(this.#isWatched || (await this.#isHelperAlive()));
      if (stillMs > stallMsMax || hasEnded) {
        this.#saving = null;
        return this.#unsaved([first, ...others], hasEnded ? "the mount process exited" : saving.trouble);
      }
      await sleep(LOOK_MS);
    }
    this.#saving = null;
    return null;
  }

  /** Whether its folder may not exist. A bucket cannot tell that from an empty one. */
  async mayBeMissing(): Promise<boolean> {
    return this.#wasEmpty && isEmpty(this.#options.place.target);
  }

  /** Frees processes that wait for it, because its server does not answer. */
  async free(): Promise<void> {
    if (this.#helper !== null) await abortConnection(this.#options.place.target);
  }

  /** Unmounts it. What is not saved stays on the disk of this node. */
  async end(): Promise<void> {
    this.#watching.abort();
    await this.#end();
    const { place } = this.#options;
    if ((await unsavedFiles(place.cache)).length === 0) rmSync(place.cache, { recursive: true, force: true });
  }

  /** The name of the newest program that serves the volume; null if the kernel does. */
  get #helper(): string | null {
    return this.#starts === 0 ? null : `volume-${this.#options.number}-${this.#starts}`;
  }

  async #end(): Promise<void> {
    const { place, executor, part } = this.#options;
    await unmount(place.target);
    if (this.#helper !== null) await executor.stop(part, this.#helper, 2_000).catch(() => undefined);
    await unmount(place.target);
    rmSync(place.file, { force: true });
  }

  async #mount(): Promise<string | null> {
    const { place } = this.#options;
    const tool = toolFor(this.volume);
    if ("missing" in tool) return `this node lacks the mount tool: ${tool.missing}`;
    const outOfReach = await whyOutOfReach(this.volume);
    if (outOfReach !== null) return outOfReach;
    await unmount(place.target);
    mkdirSync(place.cache, { recursive: true, mode: 0o700 });
    mkdirSync(dirname(place.file), { recursive: true, mode: 0o700 });
    const { bavail, bsize } = statfsSync(place.cache);
    const cacheMiB = Math.max(64, Math.floor((bavail * bsize * CACHE_PART) / 2 ** 20));
    const mounting = await tool.mounting(this.volume, this.#password, { ...place, cacheMiB });
    if (this.#helper !== null && this.volume.readOnly !== true) await setAsideDoubtfulFiles(place.cache);
    if (mounting.keepsRunning) return this.#serve(mounting);
    const done = await attempt(mounting.argv, MOUNT_MS_MAX, mounting.secrets);
    if (done === null) return `${mounting.argv[0]} does not end within ${MOUNT_MS_MAX / 1_000} s`;
    if (done.code !== 0) return this.#withSource(done.said || `${mounting.argv[0]} exited with ${done.code}`);
    return isMounted(place.target) ? null : `${mounting.argv[0]} exited without mounting anything`;
  }

  /** mount.cifs names no share in its errors. The source of a command may contain a password. */
  #withSource(cause: string): string {
    const { kind, source } = this.volume;
    return kind === "command" || cause.includes(source) ? cause : `${source}: ${cause}`;
  }

  /** rclone shows a missing bucket, and a file, as an empty folder. */
  async #whyNoFolder({ existence, fileTest, secrets }: Mounting): Promise<string | null> {
    if (fileTest === undefined || !(await isEmpty(this.#options.place.target))) return null;
    this.#wasEmpty = true;
    const listed = existence && (await attempt(existence, EXISTENCE_MS_MAX, secrets));
    if (listed && listed.code !== 0) {
      const verdict = toolSays(/not found/, listed.said, this.volume) ? "there is no" : "cannot list";
      return `${verdict} ${this.volume.source}: ${listed.said}`;
    }
    const tested = await attempt(fileTest, EXISTENCE_MS_MAX, secrets);
    return tested?.code === 0 ? "its address is that of a file; give the file's folder" : null;
  }

  /** Starts a helper, and waits until it serves the volume's files. */
  async #serve(mounting: Mounting): Promise<string | null> {
    const { argv, secrets = {}, file = "", readAheadKiB } = mounting;
    const { place, executor, part } = this.#options;
    this.#starts += 1;
    const name = this.#helper ?? "";
    const log = this.#logFile;
    await executor.start(part, {
      name,
      argv: ["/bin/sh", "-c", SCRIPT, "sh", place.file, this.#pidFile, log, ...argv],
      env: { PATH: adminPath, HOME: place.cache, ...proxies(), ...secrets, GPUMESH_VOLUME_FILE: file },
      cwd: "/",
      stdoutPath: log,
      stderrPath: log,
    });
    const untilMs = performance.now() + MOUNT_MS_MAX;
    for (;;) {
      if (isMounted(place.target)) {
        const fault = await lookInto(place.target, MOUNT_MS_MAX);
        if (fault !== null) return (await this.#lastError()) ?? fault;
        // sshfs mounts before it connects. If it has given up since, the empty mount point has answered.
        if (isMounted(place.target)) break;
      }
      if (!(await this.#isHelperAlive())) {
        const { code } = await executor.wait(part, name);
        return (await this.#lastError()) ?? `${argv[0]} exited with ${code}, without mounting anything`;
      }
      if (performance.now() > untilMs) return `${argv[0]} does not mount within ${MOUNT_MS_MAX / 1_000} s`;
      await sleep(MOUNT_LOOK_MS);
    }
    const noFolder = await this.#whyNoFolder(mounting);
    if (noFolder !== null) return noFolder;
    if (readAheadKiB !== undefined) setReadAhead(place.target, readAheadKiB);
    void this.#watch(name);
    return null;
  }

  /** Mounts the volume again when its helper ends. Programs that have files open there get errors, and must open them anew. */
  async #watch(name: string): Promise<void> {
    const { executor, part, log } = this.#options;
    const { signal } = this.#watching;
    this.#isWatched = true;
    const exit = await executor.wait(part, name, signal).catch(() => null);
    // The attempt is over.
    if (exit === null || signal.aborted || exit.endedBy === "deadline" || exit.endedBy === "stopped") {
      this.#isWatched = false;
      return;
    }
    const why = (await this.#lastError()) ?? `the mount process exited with ${exit.code}`;
    this.#trouble = `is remounting volume ${this.volume.path}: ${why}`;
    log(`${part.id} ${this.#trouble}`, "warn");
    for (let fault: string | null = ""; fault !== null && !signal.aborted;) {
      fault = await this.#mount().catch(String);
      if (fault === null) break;
      this.#trouble = `has lost volume ${this.volume.path} and cannot remount it: ${fault}`;
      await sleep(MOUNT_AGAIN_MS);
    }
    this.#trouble = null;
  }

  async #isHelperAlive(): Promise<boolean> {
    const { executor, part } = this.#options;
    const found = (await executor.list()).find(({ part: { id } }) => id === part.id);
    const state = found?.commands.find(({ name }) => name === this.#helper)?.state.kind;
    return state === "running" || state === "not-started";
  }

  #unsaved(files: readonly [UnsavedFile, ...UnsavedFile[]], why: string): string {
    const named = files.slice(0, NAMED_MAX).map(({ path }) => path);
    const more = files.length > NAMED_MAX ? ` and ${files.length - NAMED_MAX} more` : "";
    const [{ copy, path: first }] = files;
    const folder = copy.slice(0, -first.length - 1);
    return `cannot save ${named.join(", ")}${more} to volume ${this.volume.path}: ${why}. The node keeps the unsaved files in ${folder}`;
  }

  /** All that the helper has written, to the network and elsewhere (proc_pid_io(5)). */
  #sentBytes(): number {
    try {
      const pid = readFileSync(this.#pidFile, "utf8").trim();
      return Number(/^wchar: (\d+)$/m.exec(readFileSync(`/proc/${pid}/io`, "utf8"))?.[1] ?? 0);
    } catch {
      return 0;
    }
  }

  get #pidFile(): string {
    return `${this.#options.place.cache}.pid`;
  }

  get #logFile(): string {
    return `${this.#options.place.cache}.log`;
  }

  async #lastError(): Promise<string | null> {
    return lastErrorIn(await this.#logTail());
  }

  async #logTail(): Promise<string> {
    const file = await open(this.#logFile).catch(() => null);
    if (file === null) return "";
    try {
      const { size } = await file.stat();
      const { buffer, bytesRead } = await file.read(
        Buffer.alloc(LOG_BYTES),
        0,
        LOG_BYTES,
        Math.max(0, size - LOG_BYTES),
      );
      return buffer.toString("utf8", 0, bytesRead);
    } finally {
      await file.close();
    }
  }
}

/** How this machine reaches servers elsewhere, as the daemon was told. */
function proxies(): Readonly<Record<string, string>> {
  const names = ["http_proxy", "https_proxy", "no_proxy", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"];
  return Object.fromEntries(
    [...names, "SSL_CERT_FILE", "SSL_CERT_DIR"].flatMap((name) => {
      const value = process.env[name];
      return value === undefined ? [] : [[name, value]];
    }),
  );
}
