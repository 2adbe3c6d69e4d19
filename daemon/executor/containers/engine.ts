import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { totalmem } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import Docker from "dockerode";
import { files } from "../../guarded-fs/files.ts";
import {
  ExecutorError,
  type ContainerSetup,
  type ImageConfig,
  type PartHandle,
  type RegistryLogin,
} from "../executor.ts";
import { type FolderMount, mountFor } from "./folder-mount.ts";
import { ImageError, invalidName, isInNoRegistry, OutageError, pullError } from "./outage.ts";
import { failureOf, parsePullStep, PullProgress } from "./pull-progress.ts";
import type { PulledImages } from "./pulled-images.ts";
import { tokenEntry } from "../part-folder.ts";
import { registryCredentials } from "./registry-credentials.ts";
import type { User } from "../run-as.ts";
import { hasContainerToolkit, TOOLKIT_CURE } from "./toolkit.ts";
import { findDigest, findNameFault, repositoryOf } from "./image-name.ts";
import { defined } from "../../../model/defined.ts";
import type { ResolvedImage } from "../../../model/job/resolved-image.ts";
import { hasErrorCode } from "../../../runtime/errors.ts";
import { installAdvice } from "../../../runtime/system-packages.ts";

/** Docker's search path for an image that sets none. */
const PATH_DEFAULT = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
const CONTAINERD_ROOT_DEFAULT = "/var/lib/containerd";
/** How long the engine may be silent. During a pull it reports the progress now and then. */
const SILENCE_MS_MAX = 300_000;
const PING_MS_MAX = 30_000;

/** The engine's answer while its own containerd is down. */
const UNAVAILABLE = 503;
const BAD_REQUEST = 400;

/** The labels of a container: its daemon, and the id of its part. */
const DAEMON_LABEL = "gpumesh.daemon";
const PART_LABEL = "gpumesh.part";

export interface ContainerPlan {
  /** The daemon to which it belongs, because a machine may have several. */
  readonly daemon: string;
  readonly part: PartHandle;
  readonly setup: ContainerSetup;
  /** The user whose commands run in it; null for the daemon's own. */
  readonly user: User | null;
  /** Login for the image's registry; by default the one that this node has. */
  readonly login?: RegistryLogin | undefined;
  /** The folders that it mounts exist once this resolves, unless the signal has aborted. */
  readonly mountsAreThere?: Promise<void> | undefined;
}

/**
 * Makes a container if there is none, and pulls its image if this node does not have it. Returns the image's
 * configuration. The engine is the one that DOCKER_HOST names, else Docker at its usual socket.
 * @param onPull is called again and again with the progress of the image
 * @throws ExecutorError `no-container`; the signal's reason when aborted.
 */
export function makeContainer(
  plan: ContainerPlan,
  signal?: AbortSignal,
  onPull: (progress: string) => void = () => undefined,
  pulled?: PulledImages,
): Promise<ImageConfig> {
  const { setup } = plan;
  const name = nameOf(plan);
  return withEngine(async (engine) => {
    for (;;) {
      signal?.throwIfAborted();
      const made = await unless(404, engine.getContainer(name).inspect());
      if (made !== null) {
        await pulled?.touch(made.Image);
        const found = await findImage(engine, made.Image);
        const image = found?.Config;
        const resolved = resolveImage(made.Config.Image, found ?? { Id: made.Image });
        const tagged = setup.pinned && (await findImage(engine, setup.image));
        const overridesTag = tagged && tagged.Id !== made.Image;
        return {
          resolved: { ...resolved, name: setup.image, ...(overridesTag && { overridesTag }) },
          environment: environmentOf(made.Config.Env),
          entrypoint: [image?.Entrypoint ?? []].flat(),
          workingDirectory: image?.WorkingDir || "/",
        };
      }
      const info: unknown = setup.gpus.length === 0 ? null : await engine.info();
      const devices = info === null ? null : deviceRequest(info, setup.gpus);
      const Image = await chooseImage(engine, plan, async (reference) => {
        if (devices?.Driver === "nvidia" && !hasContainerToolkit(info))
          throw new ExecutorError(
            "no-container",
            `this node cannot give GPUs to containers: ${TOOLKIT_CURE}`,
          );
        const before = await listImageIds(engine);
        const onProgress = (progress: PullProgress): void =>
          onPull(`is pulling ${reference}${progress.text()}`);
        await pull(engine, reference, plan.login, onProgress, signal);
        const { Id } = await engine.getImage(reference).inspect();
        if (!before.has(Id)) await pulled?.add(Id, plan.login);
      });
      const chosen = resolveImage(setup.image, await engine.getImage(Image).inspect());
      if (pulled !== undefined && !(await pulled.admits(chosen.id, plan.login))) {
        await requireAccess(engine, chosen, plan.login);
        pulled.admit(chosen.id, plan.login);
      }
      await plan.mountsAreThere;
      signal?.throwIfAborted();
      // A file system that hangs would block the engine, and this process too when it checks the paths.
      for (const path of [...setup.folders, ...(setup.files ?? [])]) await files.mustAnswer(path);
      // Conflict: another run of this daemon is just making a container with this name.
      await unless(409, engine.createContainer({ name, ...containerOptions(plan, devices), Image }));
    }
  }, signal);
}

export interface PrefetchedImage {
  readonly name: string;
  /** Undefined for the one that the name has now. */
  readonly digest: string | undefined;
  readonly alwaysPulls: boolean;
  readonly login: RegistryLogin | undefined;
}

interface PrefetchHooks {
  /** Throws if the disk of this folder is too small for so many bytes. */
  readonly mustHaveSpace: (folder: string, bytes: number) => Promise<void>;
  readonly onPull: (progress: string) => void;
  /** The engine did not have the image with this id before. */
  readonly onPulled: (id: string) => Promise<void>;
}

/** Pulls the layers that `makeContainer` would pull. It sets no tag, so it changes no job's image. */
export function prefetchImage(
  image: PrefetchedImage,
  hooks: PrefetchHooks,
  signal: AbortSignal,
): Promise<void> {
  const { name, login } = image;
  const over = new AbortController();
  return withEngine(async (engine) => {
    const own = await findImage(engine, name);
    if (own !== null && image.digest === undefined && !image.alwaysPulls) return;
    const folders = await listImageFolders();
    const mustHaveSpace = async (bytes: number): Promise<void> => {
      for (const folder of folders) await hooks.mustHaveSpace(folder, bytes);
    };
    if (folders.length === 0)
      throw new ExecutorError("no-container", "the free space of the container engine's disk is unknown");
    await mustHaveSpace(0);
    const digest = image.digest ?? name.split("@")[1] ?? (await askForDigest(engine, name, login));
    const exact = `${repositoryOf(name)}@${digest}`;
    if ((await findImage(engine, exact)) !== null) return;
    const before = await listImageIds(engine);
    let checkedBytes = 0;
    const onProgress = async (progress: PullProgress): Promise<void> => {
      hooks.onPull(progress.text().replace(/^: /, ""));
      if (progress.totalBytes > checkedBytes) await mustHaveSpace((checkedBytes = progress.totalBytes));
    };
    await pull(engine, exact, login, onProgress, AbortSignal.any([signal, over.signal])).finally(() =>
      over.abort(),
    );
    const { Id } = await engine.getImage(exact).inspect();
    if (!before.has(Id)) await hooks.onPulled(Id);
  }, signal);
}

/** A pull may bring an image that the engine has under another name, such as a local build that was pushed. */
async function listImageIds(engine: Docker): Promise<ReadonlySet<string>> {
  return new Set((await engine.listImages({ all: true })).map(({ Id }) => Id));
}

async function askForDigest(engine: Docker, name: string, login: RegistryLogin | undefined): Promise<string> {
  const authconfig = login ?? (await registryCredentials(name));
  return (await engine.getImage(name).distribution({ authconfig })).Descriptor.digest;
}

/** Returns the name or id of the image to use, which the engine then has. */
async function chooseImage(
  engine: Docker,
  { setup, login }: ContainerPlan,
  download: (reference: string) => Promise<void>,
): Promise<string> {
  const { image, pinned, refresh, pull: policy } = setup;
  const has = async (reference: string): Promise<boolean> => (await findImage(engine, reference)) !== null;
  if (pinned !== undefined && (await has(pinned.id))) return pinned.id;
  const own = await findImage(engine, image);
  const exact = pinned?.digest && `${repositoryOf(image)}@${pinned.digest}`;
  if (!exact && !refresh) {
    if (own === null || policy === "always") await download(image);
    return image;
  }
  // By its id it is reported without a digest, as a local build is in the classic image store.
  if (
    !exact &&
    own !== null &&
    policy !== "always" &&
    (await mayBeLocalBuild(engine, resolveImage(image, own), login))
  )
    return own.Id;
  const wanted = exact ?? image;
  try {
    if (refresh || !(await has(wanted))) await download(wanted);
    return wanted;
  } catch (error) {
    // The leader warns of the difference.
    if (own !== null && isInNoRegistry(pinned ?? resolveImage(image, own), error)) return image;
    if (own !== null && !exact && setup.checksTag && error instanceof ExecutorError)
      error.message += "; to use the image that this node has, submit the job with --pull missing";
    throw error;
  }
}

/**
 * Whether a pull of its tag might replace an image that exists nowhere else. The containerd image store gives a local build its
 * id as a digest, as it does a pulled image (seen with Docker 28). Only the registry can tell them apart.
 */
async function mayBeLocalBuild(
  engine: Docker,
  { name, id, digest }: ResolvedImage,
  login: RegistryLogin | undefined,
): Promise<boolean> {
  if (digest === undefined) return true;
  if (digest !== id) return false;
  const authconfig = login ?? (await registryCredentials(name));
  try {
    await engine.getImage(`${repositoryOf(name)}@${digest}`).distribution({ authconfig });
    return false;
  } catch (error) {
    if (isAnswer(error)) return true;
    throw error;
  }
}

/** Has the registry check the job's access to an image that the node has. A pull by digest may not ask it (seen with Docker 20.10). */
async function requireAccess(
  engine: Docker,
  { name, digest }: ResolvedImage,
  login: RegistryLogin | undefined,
): Promise<void> {
  if (digest === undefined) {
    const reason = `image ${name} was pulled with another job's credentials: give its name in the registry, and your own credentials`;
    throw new ImageError("imageAccess", reason);
  }
  const { authconfig, failed } = await findCredentials(name, login);
  await engine
    .getImage(`${repositoryOf(name)}@${digest}`)
    .distribution({ authconfig })
    .catch((error: unknown) => {
      throw isAnswer(error) ? failed(answerOf(error), error.statusCode) : error;
    });
}

function resolveImage(
  name: string,
  found: Partial<Docker.ImageInspectInfo> & { readonly Id: string },
): ResolvedImage {
  const digest = findDigest(name, found.RepoDigests ?? []);
  return defined({ name, id: found.Id, digest, createdAt: Date.parse(found.Created ?? "") || 0 });
}

async function findImage(engine: Docker, reference: string): Promise<Docker.ImageInspectInfo | null> {
  const fault = findNameFault(reference);
  if (fault !== null) throw invalidName(reference, `${fault}; use the form [REGISTRY/]NAME[:TAG]`);
  return unless(404, engine.getImage(reference).inspect()).catch((error: unknown) => {
    throw isAnswer(error) && error.statusCode === BAD_REQUEST
      ? invalidName(reference, answerOf(error))
      : error;
  });
}

function nameOf({ daemon, part }: ContainerPlan): string {
  return `${daemon}-${part.id}`;
}

function environmentOf(entries: readonly string[]): Readonly<Record<string, string>> {
  const pairs = entries.map((entry) => [
    entry.slice(0, entry.indexOf("=")),
    entry.slice(entry.indexOf("=") + 1),
  ]);
  return { PATH: PATH_DEFAULT, ...(Object.fromEntries(pairs) as Record<string, string>) };
}

/**
 * Starts the container unless it runs, and returns the pid of its process.
 * @throws ExecutorError `no-container`.
 */
export function startContainer(plan: ContainerPlan): Promise<number> {
  return withEngine(async (engine) => {
    const container = engine.getContainer(nameOf(plan));
    await unless(304, container.start()).catch(async (error: unknown) => {
      // A CDI specification goes stale at a driver update (containers/podman#23935).
      const { HostConfig, Image } = await container.inspect();
      const [request] = HostConfig.DeviceRequests ?? [];
      if (!isAnswer(error) || request?.Driver !== "cdi") throw error;
      // Where the first of these exists, the second tries CDI again (moby, daemon/devices_nvidia_linux.go).
      for (const Driver of ["nvidia.runtime-hook", "nvidia"]) {
        await container.remove({ force: true });
        const gpus = { ...deviceRequest({}, plan.setup.gpus), Driver };
        await engine.createContainer({ name: nameOf(plan), ...containerOptions(plan, gpus), Image });
        const [start] = await Promise.allSettled([container.start()]);
        if (start.status === "fulfilled") return;
      }
      throw error;
    });
    const { State } = await container.inspect();
    if (State.Running) return State.Pid;
    throw new ImageError(
      "image",
      `the container's image must have /bin/sh and sleep: the container exited immediately with code ${State.ExitCode}`,
    );
  });
}

/**
 * Removes those of this daemon's containers for which `isOver` is true, even if they run.
 * @throws ExecutorError `no-container`.
 */
export function removeContainers(daemon: string, isOver: (partId: string) => boolean): Promise<void> {
  return withEngine(async (engine) => {
    const filters = { label: [`${DAEMON_LABEL}=${daemon}`] };
    for (const { Id, Labels } of await engine.listContainers({ all: true, filters })) {
      if (!isOver(Labels[PART_LABEL] ?? "")) continue;
      // Conflict: another process is just removing it.
      await unless(409, unless(404, engine.getContainer(Id).remove({ force: true, v: true })));
    }
  });
}

/**
 * The folders of this machine in which the engine keeps images. Those of the containerd image store lie outside
 * `data-root` if containerd is a service (moby/moby#50103), and the engine does not say where.
 */
export function listImageFolders(): Promise<readonly string[]> {
  return withEngine(async (engine) => {
    const { DockerRootDir: root, DriverStatus: status } = (await engine.info()) as StorageInfo;
    const usesContainerd = status?.flat().includes("io.containerd.snapshotter.v1") === true;
    const folders = usesContainerd ? [root, CONTAINERD_ROOT_DEFAULT] : [root];
    return folders.filter((folder) => existsSync(folder));
  });
}

interface StorageInfo {
  readonly DockerRootDir: string;
  readonly DriverStatus?: readonly (readonly string[])[] | null;
}

/** False if the engine refuses: a container uses the image, or somebody has given it another name. */
export function removeImage(id: string): Promise<boolean> {
  return withEngine(
    async (engine) =>
      (await unless(
        409,
        unless(404, engine.getImage(id).remove()).then(() => true),
      )) ?? false,
  );
}

/**
 * The options for a part's container. Network, processes and limits are the node's. The container is there for its
 * files, its devices and its shared memory, which ends with it. Its own process comes from the image, so it has no more
 * rights than the job.
 * @param gpuRequest asks for its GPUs; null if it has none
 */
export function containerOptions(
  { daemon, part, setup, user }: ContainerPlan,
  gpuRequest: Docker.DeviceRequest | null,
): Docker.ContainerCreateOptions {
  const {
    image,
    shmBytes = Math.floor(totalmem() / 2),
    folders,
    files = [],
    readable: asked = [],
    gpus,
    mountRoot,
  } = setup;
  const there = (paths: readonly string[]): readonly FolderMount[] =>
    paths.flatMap((path) => mountFor(path, user) ?? []);
  // A folder that is mounted on the way to a file would hide what the image has there.
  const readable = there(files).filter(({ target }) => files.includes(target));
  const changing = { BindOptions: { Propagation: "rslave" as const } };
  const volumes =
    mountRoot === undefined ? [] : there([mountRoot]).map((mount) => ({ ...mount, ...changing }));
  const mounts = [
    ...readable.map((mount) => ({ ...mount, ReadOnly: true })),
    ...there(folders),
    ...asked.map((mount) => ({ ...mount, ReadOnly: true })),
    ...(setup.mounts ?? []).map(({ readOnly, ...mount }) => ({ ...mount, ReadOnly: readOnly })),
    ...volumes,
    ...(setup.view?.mounts ?? []).map(({ source, target, receivesMounts = false }) =>
      receivesMounts || source === mountRoot ? { source, target, ...changing } : { source, target },
    ),
  ];
  const devices = new Set([...findFabricDevices(gpus.length > 0), ...(setup.devices ?? [])]);
  return {
    Image: image,
    User: user === null ? "0:0" : `${user.uid}:${user.gid}`,
    WorkingDir: "/",
    Entrypoint: ["/bin/sh", "-c", "exec sleep 2147483647"],
    Cmd: [],
    Labels: { [DAEMON_LABEL]: daemon, [PART_LABEL]: part.id },
    // If NVIDIA's runtime is the engine's default, images ask it for all GPUs.
    Env: [tokenEntry(part), `NVIDIA_VISIBLE_DEVICES=${gpus.join(",") || "void"}`],
    HostConfig: {
      NetworkMode: "host",
      PidMode: "host",
      IpcMode: "private",
      UsernsMode: "host",
      ...(user === null ? {} : { CapDrop: ["ALL"], SecurityOpt: ["no-new-privileges"] }),
      ShmSize: shmBytes,
      Mounts: [...new Map(mounts.map((mount) => [mount.target, mount])).values()].map(
        ({ source, target, ...options }) => ({ Type: "bind", Source: source, Target: target, ...options }),
      ),
      Devices: [...devices].map((path) => ({
        PathOnHost: path,
        PathInContainer: path,
        CgroupPermissions: "rwm",
      })),
      DeviceRequests: gpuRequest === null ? [] : [gpuRequest],
      RestartPolicy: { Name: "no" },
      LogConfig: { Type: "none", Config: {} },
    },
  };
}

/**
 * The node's devices for RDMA, and with GPUs those for GDRCopy and for NVLink between nodes, as in enroot's
 * conf/hooks/98-nvidia.sh. The engine refuses an empty folder.
 */
export function findFabricDevices(hasGpus: boolean, folder = "/dev"): readonly string[] {
  return ["infiniband", ...(hasGpus ? ["gdrdrv", "nvidia-caps-imex-channels"] : [])]
    .map((name) => join(folder, name))
    .filter((path) => existsSync(path) && (!statSync(path).isDirectory() || readdirSync(path).length > 0));
}

/**
 * Asks for GPUs by their CDI names if the engine reads a specification that has them, else in the way of NVIDIA's
 * container toolkit. Engines before Docker 25 read none.
 * @param info what the engine says of itself
 */
export function deviceRequest(info: unknown, gpus: readonly string[]): Docker.DeviceRequest {
  const { CDISpecDirs: dirs } = info as { readonly CDISpecDirs?: readonly string[] | null };
  const specs = (dirs ?? [])
    .filter((dir) => existsSync(dir))
    .flatMap((dir) => readdirSync(dir).map((file) => join(dir, file)))
    // The engine reads no others (container-device-interface, pkg/cdi/spec-dirs.go).
    .filter((path) => /\.(?:json|yaml)$/.test(path) && statSync(path, { throwIfNoEntry: false })?.isFile())
    .map((path) => readFileSync(path, "utf8"));
  const isKnown = specs.some(
    (spec) => spec.includes("nvidia.com/gpu") && gpus.every((uuid) => spec.includes(uuid)),
  );
  return isKnown
    ? { Driver: "cdi", DeviceIDs: gpus.map((uuid) => `nvidia.com/gpu=${uuid}`) }
    : { Driver: "nvidia", DeviceIDs: [...gpus], Capabilities: [["gpu"]] };
}

/** `failed` makes the error for the registry's refusal, which says whose credentials it has got. */
async function findCredentials(image: string, login: RegistryLogin | undefined) {
  const authconfig = login ?? (await registryCredentials(image));
  const whose =
    authconfig === undefined ? "without" : login === undefined ? "with this node's" : "with the job's";
  const failed = (answer: string, status: number | null): ExecutorError =>
    pullError(image, whose, answer, status);
  return { authconfig, failed };
}

async function pull(
  engine: Docker,
  image: string,
  login: RegistryLogin | undefined,
  onProgress: (progress: PullProgress) => Promise<void> | void,
  abortSignal?: AbortSignal,
): Promise<void> {
  const { authconfig, failed } = await findCredentials(image, login);
  const stream = await engine.pull(image, { abortSignal, authconfig }).catch((error: unknown) => {
    throw isAnswer(error) ? failed(answerOf(error), error.statusCode) : error;
  });
  // The engine's answer has begun. From here on, an error comes as one of its lines.
  const progress = new PullProgress();
  for await (const line of createInterface({ input: stream })) {
    const step = parsePullStep(line);
    const failure = failureOf(step);
    if (failure !== null) throw failed(failure, null);
    progress.take(step);
    await onProgress(progress);
  }
}

/** What dockerode rejects with if the engine has answered. */
interface Answer extends Error {
  readonly statusCode: number;
  readonly json?: { readonly message?: string };
}

function isAnswer(error: unknown): error is Answer {
  return error instanceof Error && "statusCode" in error;
}

/** The engine's own words. If the answer should be a stream, dockerode puts words of its own in front of them. */
function answerOf({ json, message }: Answer): string {
  return json?.message ?? message.replace(/^\(HTTP code \d+\) .*? - /, "").trim();
}

/** Null if the engine answers with this status. */
async function unless<T>(status: 304 | 404 | 409, answer: Promise<T>): Promise<T | null> {
  try {
    return await answer;
  } catch (error) {
    if (isAnswer(error) && error.statusCode === status) return null;
    throw error;
  }
}

async function withEngine<T>(work: (engine: Docker) => Promise<T>, signal?: AbortSignal): Promise<T> {
  try {
    return await work(new Docker({ timeout: SILENCE_MS_MAX }));
  } catch (error) {
    signal?.throwIfAborted();
    if (error instanceof ExecutorError || !(error instanceof Error)) throw error;
    if (isAnswer(error)) {
      const message = `the container engine says: ${answerOf(error)}`;
      throw error.statusCode === UNAVAILABLE
        ? new OutageError("engine", message)
        : new ExecutorError("no-container", message);
    }
    if (!("code" in error)) throw error;
    throw await blameFailedRequest(error);
  }
}

/** A pool replaces a machine whose engine is down, so that verdict rests on nothing that a job has named. */
async function blameFailedRequest(error: Error): Promise<ExecutorError> {
  const couldNotConnect = "syscall" in error && error.syscall === "connect";
  if (couldNotConnect || !(await answersPing())) {
    const why = `the container engine of this node does not answer (${error.message})`;
    return new OutageError("engine", `${why}: start it, or ${installAdvice(["docker.io"])}`);
  }
  // A pull has stalled, or the engine has restarted meanwhile. The job tries again.
  if (hasErrorCode(error, "ECONNRESET", "EPIPE"))
    return new OutageError("registry", `a request to the container engine broke off (${error.message})`);
  return new ExecutorError("no-container", `the container cannot be prepared: ${error.message}`);
}

async function answersPing(): Promise<boolean> {
  const [ping] = await Promise.allSettled([new Docker({ timeout: PING_MS_MAX }).ping()]);
  return ping.status === "fulfilled";
}
