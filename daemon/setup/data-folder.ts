import { chmodSync, existsSync, mkdirSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { z } from "zod";
import { shellWord } from "../../model/text/shell-word.ts";
import { rejoinAdvice } from "../security/rejoin-advice.ts";
import {
  DamagedFileError,
  parseLine,
  readDisposable,
  readDurable,
  writeDurably,
  writeDurablySync,
} from "../../runtime/node-files.ts";
import { parseAddress } from "../../model/text/address.ts";
import { areLabels, LABEL_ALLOWED, LABELS_MAX } from "../../model/node/node-label.ts";
import { USER_ROLES } from "../../model/users/user.ts";
import { NAME_ALLOWED, NAME_PATTERN } from "../../model/text/resource-name.ts";
import { Directory, RAFT_ROLES } from "../mesh/members/directory.ts";
import { nodeNameSchema } from "../security/ca.ts";

/** The operator's settings for this daemon, stored in `<data>/daemon.json`. */
export interface DaemonConfig {
  readonly meshId: string;
  readonly name: string;
  /** The `host:port` where others reach the daemon. */
  readonly advertise: string;
  /** Where it listens, if that differs. */
  readonly listen?: string;
  /** Nobody chose the address: if the machine gets another one, the daemon moves to that. */
  readonly followsAddress?: boolean;
  readonly pool: string;
  readonly spot: boolean;
  /** The rack, zone or power feed that can fail together with this machine; null if not given. */
  readonly failureDomain: string | null;
  /** Labels of the form `key=value`, by which jobs can choose this machine; absent if there are none. */
  readonly labels?: readonly string[];
  /** CPU slots to offer; null for the number of CPUs. */
  readonly slots: number | null;
  /** The indexes of GPUs that no job gets. */
  readonly excludedGpus?: readonly number[];
  /** Names of programs that never make a GPU foreign. */
  readonly ignoredGpuPrograms?: readonly string[];
  /** The memory that other programs may use together on a GPU that is still offered; absent for none. */
  readonly foreignGpuMemoryMiB?: number;
  /** The user for jobs that name none; absent for the daemon's own user. */
  readonly runAs?: string;
  /** For how long the output texts of ended jobs stay; absent for the default, as in the next two. */
  readonly keepOutputMs?: number;
  /** The share of the disk that they may take, in percent. */
  readonly outputShare?: number;
  /** The bandwidth of bulk transfers in MB/s, in each direction; absent for no limit. */
  readonly transferLimit?: number;
  /** The most cores that one large transfer uses. */
  readonly transferLanes?: number;
  /** Jobs and artifacts are below this folder; absent for the data folder. */
  readonly scratch?: string;
  /** For how long all other files of ended jobs stay; absent for ever. */
  readonly keepJobFilesMs?: number;
  /** The HTTPS port, from which new machines get the installer; absent if there is none. */
  readonly httpPort?: number;
  /** The file of the operator's certificate for that port. */
  readonly httpCert?: string;
  /** The file of its key; absent if it is the same one. */
  readonly httpKey?: string;
  /**
   * Where this daemon may start further ones when it leads, each with a data folder of its own; absent except on a
   * development mesh.
   */
  readonly machines?: string;
  /** The cloud whose metadata service the daemon asks for notices; absent for none. It never finds this out by asking. */
  readonly cloud?: CloudName;
  /** The address of that service; absent for the cloud's own. */
  readonly metadataUrl?: string;
  /** The time that jobs have after an eviction notice that names none. */
  readonly evictionNoticeMs?: number;
  /** A machine that a pool made powers off after so long without a leader; absent for never. */
  readonly powerOffAfterMs?: number;
}

export const CLOUDS = ["azure", "aws", "gcp"] as const;
export type CloudName = (typeof CLOUDS)[number];

/** The operator's settings for a node. Its join token, or else the defaults, fill in the rest. */
export type NodeSettings = Omit<DaemonConfig, "meshId" | "pool" | "spot"> &
  Partial<Pick<DaemonConfig, "pool" | "spot">>;

export const SETTINGS_DEFAULT = { pool: "default", spot: false } as const;

const configSchema = z.object({
  meshId: z.string().min(1),
  name: nodeNameSchema,
  advertise: z.string().refine((text) => parseAddress(text) !== null, "is not host:port"),
  listen: z
    .string()
    .refine((text) => parseAddress(text) !== null, "is not host:port")
    .exactOptional(),
  followsAddress: z.boolean().exactOptional(),
  pool: z.string().regex(NAME_PATTERN, `has ${NAME_ALLOWED}`),
  spot: z.boolean(),
  failureDomain: z
    .string()
    .regex(/^[-.\w]{1,64}$/, "must be 1 to 64 letters, digits, '-', '_' and '.'")
    .nullable(),
  labels: z
    .array(z.string())
    .refine(
      areLabels,
      `give at most ${LABELS_MAX} labels as KEY=VALUE, each key once; key and value are ${LABEL_ALLOWED}`,
    )
    .exactOptional(),
  slots: z.int().min(1).max(100_000).nullable(),
  excludedGpus: z.array(z.int().min(0)).max(256).exactOptional(),
  ignoredGpuPrograms: z
    .array(z.string().regex(/^[^/,]{1,255}$/, "give one program's name, without its folder"))
    .max(64)
    .exactOptional(),
  foreignGpuMemoryMiB: z.int().min(0).exactOptional(),
  runAs: z.string().min(1).max(64).exactOptional(),
  keepOutputMs: z.int().min(1).exactOptional(),
  transferLanes: z.int().min(1).exactOptional(),
  transferLimit: z.int().min(1).exactOptional(),
  outputShare: z.number().min(0).max(100).exactOptional(),
  keepJobFilesMs: z.int().min(1).exactOptional(),
  httpPort: z.int().min(1).max(65_535).exactOptional(),
  scratch: z.string().startsWith("/", "give an absolute path").exactOptional(),
  httpCert: z.string().exactOptional(),
  httpKey: z.string().exactOptional(),
  machines: z.string().exactOptional(),
  cloud: z.enum(CLOUDS, `must be one of ${CLOUDS.join(", ")}`).exactOptional(),
  evictionNoticeMs: z.number().positive().exactOptional(),
  powerOffAfterMs: z.number().positive().exactOptional(),
  metadataUrl: z.url({ protocol: /^https?$/, error: "is not such as http://127.0.0.1:8080" }).exactOptional(),
});

const directorySchema = z.object({
  meshId: z.string(),
  members: z.array(
    z.object({
      name: z.string(),
      number: z.int().min(1),
      address: z.string(),
      raftRole: z.enum(RAFT_ROLES),
    }),
  ),
  // A directory that was written before witnesses existed has none.
  witnesses: z
    .object({
      generation: z.int().min(0),
      members: z.array(z.string()),
      leaseMs: z.number().min(0),
    })
    .default({ generation: 0, members: [], leaseMs: 0 }),
  removed: z
    .object({
      numbers: z.array(z.object({ first: z.int(), last: z.int(), step: z.int().min(1) })),
      names: z.array(z.string()),
    })
    .default({ numbers: [], names: [] }),
  people: z
    .array(
      z.object({
        name: z.string(),
        number: z.int(),
        role: z.enum(USER_ROLES).nullable(),
        workspace: z.string().exactOptional(),
        account: z.string().exactOptional(),
        isNameReused: z.literal(true).exactOptional(),
      }),
    )
    .default([]),
});

/** The first state of a mesh. `init` stores it in `<data>/founding.json` until it is committed. */
export interface Bootstrap {
  readonly authority: { readonly certificatePem: string; readonly privateKeyPem: string };
  readonly token: { readonly id: string; readonly secretHash: string; readonly expiresAt: number };
}

const bootstrapSchema = z.object({
  authority: z.object({ certificatePem: z.string(), privateKeyPem: z.string() }),
  token: z.object({ id: z.string(), secretHash: z.string(), expiresAt: z.number() }),
});

/** The folder of jobs and artifacts at the daemon's last start, and where its disk belongs. */
const scratchSchema = z.object({ path: z.string(), mount: z.string(), isUsable: z.boolean() });
type ScratchState = z.infer<typeof scratchSchema>;

const welcomedSchema = z.object({ bootId: z.string() });

/** A machine's request to join a mesh. If the answer is lost, a repeat with the same id gives the same node. */
export interface JoinAttempt {
  readonly requestId: string;
  readonly name: string;
  /** The digest of the key of the mesh's authority. */
  readonly digest: string;
}

const joinAttemptSchema = z.object({ requestId: z.string(), name: z.string(), digest: z.string() });

/** An expected failure while a daemon is set up or started. The message is for the operator. */
export class SetupError extends Error {
  override readonly name = "SetupError";
}

/** The options of the command line, see `nodeCommand`. */
const OPTIONS: Readonly<Record<keyof Omit<DaemonConfig, "meshId">, string>> = {
  name: "--name",
  advertise: "--advertise",
  followsAddress: "--advertise",
  listen: "--listen",
  pool: "--pool",
  spot: "--spot",
  failureDomain: "--failure-domain",
  labels: "--label",
  slots: "--slots",
  excludedGpus: "--exclude-gpus",
  ignoredGpuPrograms: "--ignore-gpu-process",
  foreignGpuMemoryMiB: "--foreign-gpu-memory",
  runAs: "--run-as",
  keepOutputMs: "--keep-output",
  transferLanes: "--transfer-lanes",
  transferLimit: "--transfer-limit",
  outputShare: "--output-share",
  keepJobFilesMs: "--keep-job-files",
  scratch: "--scratch",
  httpPort: "--http-port",
  httpCert: "--http-cert",
  httpKey: "--http-key",
  machines: "--data",
  cloud: "--cloud",
  evictionNoticeMs: "--eviction-notice",
  powerOffAfterMs: "--power-off-after",
  metadataUrl: "--metadata-url",
};

/** Throws a SetupError with one line if a setting is not valid. */
export function checkConfig(config: NodeSettings): void {
  const issue = configSchema.partial({ meshId: true, pool: true, spot: true }).safeParse(config).error
    ?.issues[0];
  if (issue === undefined) return;
  const field = issue.path[0] as keyof typeof config;
  const value = JSON.stringify(config[field]);
  throw new SetupError(`${OPTIONS[field]} ${value} cannot be used: ${issue.message}`);
}

/** The files and folders below a daemon's data folder. */
export class DataFolder {
  readonly path: string;

  constructor(path: string) {
    this.path = resolve(path);
  }

  /** Exists while other nodes cannot connect to this one, and says why. */
  get unreachableFile(): string {
    return join(this.path, "unreachable");
  }

  readWhyUnreachable(): string | null {
    return readDisposable(this.unreachableFile, parseLine) ?? null;
  }

  get identity(): string {
    return join(this.path, "identity");
  }
  /** The key and certificate of the HTTPS port. */
  get http(): string {
    return join(this.path, "http");
  }
  get raft(): string {
    return join(this.path, "raft");
  }
  get executor(): string {
    return join(this.path, "executor");
  }
  /** Holds the jobs and artifacts. An empty folder stands in for a disk that is not mounted. */
  get scratch(): string {
    const { path = this.path, isUsable = true } = this.readScratch() ?? {};
    return isUsable ? path : join(this.path, "no-scratch");
  }
  get jobs(): string {
    return join(this.scratch, "jobs");
  }
  /** Uploaded code, in chunks. */
  get contents(): string {
    return join(this.scratch, "contents");
  }
  /** The data sets that jobs of this node read. */
  get dataSets(): string {
    return join(this.scratch, "data-sets");
  }
  /** The state of commands that users run on the node outside jobs. */
  get ownCommands(): string {
    return join(this.path, "own-commands");
  }
  get bin(): string {
    return join(this.scratch, "bin");
  }
  get logFile(): string {
    return join(this.path, "daemon.log");
  }
  /** Contains the daemon's address while it serves; absent otherwise. */
  get readyFile(): string {
    return join(this.path, "ready");
  }
  get lockFile(): string {
    return join(this.path, "lock");
  }

  async create(): Promise<void> {
    // The parent folders need no protection, so they get the default mode.
    await mkdir(dirname(this.path), { recursive: true });
    await mkdir(this.path, { recursive: true, mode: 0o700 });
  }

  /**
   * Lets jobs of other users reach their own folders in `jobs` and the programs for jobs, but list no folder on the way.
   * Everything else in the data folder has its own protection or is not secret.
   */
  openForJobs(): void {
    if (existsSync(this.raft)) chmodSync(this.raft, 0o700);
    for (const folder of [this.path, this.scratch, this.jobs, this.bin]) {
      mkdirSync(folder, { recursive: true });
      chmodSync(folder, 0o711);
    }
  }

  async writeConfig(config: DaemonConfig): Promise<void> {
    await this.#write("daemon.json", configSchema.parse(config));
  }

  /** Null if the folder was never set up. */
  readConfig(): DaemonConfig | null {
    return this.#read(
      "daemon.json",
      configSchema,
      `If you have edited it, correct it. ${rejoinAdvice(this.path)}`,
    );
  }

  /** Throws a DamagedFileError if a daemon has run in this folder, and a record that it needs is gone. */
  checkComplete(): void {
    if (!existsSync(join(this.path, "ledger"))) return;
    const needed = ["daemon.json", "directory.json"].map((name) => join(this.path, name));
    const missing = needed.find((path) => !existsSync(path));
    if (missing !== undefined) throw new DamagedFileError(missing, "it is missing", rejoinAdvice(this.path));
  }

  async writeBootstrap(meshBootstrap: Bootstrap): Promise<void> {
    await this.#write("founding.json", meshBootstrap);
  }

  readBootstrap(): Bootstrap | null {
    return this.#read("founding.json", bootstrapSchema);
  }

  /**
   * To be called once the mesh's first commands are committed. The key of its authority is then only in the replicated
   * state.
   */
  async removeBootstrap(): Promise<void> {
    await rm(join(this.path, "founding.json"), { force: true });
  }

  async writeJoinAttempt(attempt: JoinAttempt): Promise<void> {
    await this.#write("join-attempt.json", attempt);
  }

  /** Null if no join has begun in this folder. */
  readJoinAttempt(): JoinAttempt | null {
    return this.#read("join-attempt.json", joinAttemptSchema, this.#removalAdvice("join-attempt.json"));
  }

  async writeDirectory(directory: Directory): Promise<void> {
    await this.#write("directory.json", kept(directory));
  }

  /** Like `writeDirectory`, but synchronous, for a listener that cannot wait. */
  writeDirectoryNow(directory: Directory): void {
    this.#writeNow("directory.json", kept(directory));
  }

  readDirectory(): Directory | null {
    const kept = this.#read("directory.json", directorySchema);
    return kept === null
      ? null
      : new Directory(kept.meshId, kept.members, kept.witnesses, kept.removed, kept.people);
  }

  /** The boot id of this machine when a leader last accepted the daemon; null if none has yet. */
  readWelcomedBoot(): string | null {
    return this.#read("welcomed.json", welcomedSchema, this.#removalAdvice("welcomed.json"))?.bootId ?? null;
  }

  writeWelcomedBoot(bootId: string): void {
    this.#writeNow("welcomed.json", { bootId });
  }

  /** The scratch folder that the settings name. `scratch` has it only once a daemon has found it usable. */
  configuredScratch(config = this.readConfig()): string {
    return config?.scratch === undefined ? this.path : join(config.scratch, `gpumesh-${config.meshId}`);
  }

  /** Null if they were always in this folder. */
  readScratch(): ScratchState | null {
    const recovery = `Check that the scratch disk is mounted. ${this.#removalAdvice("scratch.json")}`;
    return this.#read("scratch.json", scratchSchema, recovery);
  }

  writeScratch(state: ScratchState): void {
    this.#writeNow("scratch.json", state);
  }

  #writeNow(name: string, document: unknown): void {
    writeDurablySync(join(this.path, name), JSON.stringify(document));
  }

  async #write(name: string, document: unknown): Promise<void> {
    await this.create();
    await writeDurably(join(this.path, name), `${JSON.stringify(document, null, 2)}\n`);
  }

  #read<T>(name: string, schema: z.ZodType<T>, recovery = rejoinAdvice(this.path)): T | null {
    return readDurable(join(this.path, name), (text) => parseDocument(text, schema), recovery) ?? null;
  }

  #removalAdvice(name: string): string {
    return `Run \`rm ${shellWord(join(this.path, name))}\` and try again`;
  }
}

function parseDocument<T>(text: string, schema: z.ZodType<T>): T {
  const parsed = schema.safeParse(JSON.parse(text));
  if (parsed.success) return parsed.data;
  const { path = [], message = "unexpected format" } = parsed.error.issues[0] ?? {};
  throw new Error(path.length === 0 ? message : `${path.join(".")}: ${message}`);
}

function kept(directory: Directory): unknown {
  return {
    meshId: directory.meshId,
    members: directory.members(),
    witnesses: directory.witnesses(),
    removed: directory.removed(),
    people: directory.people(),
  };
}
