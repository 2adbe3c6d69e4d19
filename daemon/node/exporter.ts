import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, rm, statfs, symlink } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { writeDisposable } from "../../runtime/node-files.ts";
import type { BucketReply } from "../../proto/gen/gpumesh/v1/BucketReply.ts";
import { formatBytes } from "../../runtime/byte-size.ts";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import { bucketOrder, type ExportTask } from "../../scheduler/model/job/export.ts";
import { systemPath } from "../executor/processes/system-programs.ts";
import { BucketClient, BucketError } from "../buckets/bucket-client.ts";
import { checkAccess, exportCopy, findCheckpoint, pruneCheckpoints } from "../buckets/layout.ts";

/** The archive has the first, a checkout the second. */
const CLI =
  ["cjs", "ts"]
    .map((ending) => join(fileURLToPath(new URL("../main.js", import.meta.url)), `../../cli/main.${ending}`))
    .find(existsSync) ?? "";
/** Left free for jobs and the daemon. */
const SPARE_BYTES = 2 * 1024 ** 3;

/** The daemon's own credentials, by the names that they have in a context of the CLI. */
const CREDENTIALS = { "ca.pem": "ca.pem", "client.pem": "daemon.pem", "client.key": "daemon.key" };

type Config = () => { readonly meshId: string; readonly advertise: string };

/**
 * Carries out the leader's orders about buckets. `gpumesh job files get` stages a job's files, so a bucket gets exactly what a user
 * would, no byte passes through the daemon, and a slow upload does not need the checkpoint to stay.
 */
export class Exporter {
  readonly #identity: string;
  readonly #stagingDir: string;
  readonly #config: Config;
  readonly #log: Logger;
  readonly #cleared: Promise<void>;

  constructor(folder: Readonly<Record<"identity" | "scratch", string>>, config: Config, log: Logger) {
    [this.#identity, this.#stagingDir] = [folder.identity, join(folder.scratch, "export-staging")];
    [this.#config, this.#log] = [config, log];
    this.#cleared = this.#clear(this.#stagingDir);
  }

  async serve(orderJson: string, signal: AbortSignal): Promise<BucketReply> {
    const { bucket, password, job, task } = bucketOrder.parse(JSON.parse(orderJson));
    const client = new BucketClient(bucket, password, signal);
    let staging: string | undefined;
    try {
      if (task.kind === "find") return { found: await findCheckpoint(client, bucket.source) };
      if (task.kind === "check") return await checkAccess(client, bucket.source).then(() => ({}));
      await exportCopy(client, bucket.source, task.copy, async () => {
        staging = await this.#makeStaging();
        return this.#stage(staging, job, task, signal);
      });
      // Credentials need no right to delete.
      await pruneCheckpoints(client, bucket.source).catch((error: unknown) =>
        this.#log(`job ${job}: older checkpoints stay in its bucket: ${errorMessage(error)}`, "warn"),
      );
      return {};
    } catch (error) {
      return { failure: errorMessage(error), isDenied: error instanceof BucketError && error.isDenied };
    } finally {
      if (staging !== undefined) await this.#clear(staging);
    }
  }

  /** The folder is also the CLI's context. */
  async #makeStaging(): Promise<string> {
    const { meshId, advertise } = this.#config();
    await this.#cleared;
    await mkdir(this.#stagingDir, { recursive: true, mode: 0o700 });
    const folder = await mkdtemp(`${this.#stagingDir}/`);
    for (const [name, own] of Object.entries(CREDENTIALS))
      await symlink(join(this.#identity, own), join(folder, name));
    writeDisposable(join(folder, "context.json"), JSON.stringify({ meshId, addresses: [advertise] }));
    return folder;
  }

  async #stage(
    folder: string,
    job: number,
    task: Exclude<ExportTask, { kind: "check" }>,
    signal: AbortSignal,
  ): Promise<string> {
    const which = [
      `${job}`,
      ...(task.kind === "results"
        ? ["--attempt", `${task.attempt}`]
        : ["--checkpoint", "--checkpoint-name", task.name]),
    ];
    const listing = await runCli(folder, [...which, "--output", "json"], signal);
    const listed = JSON.parse(listing.stdout) as {
      readonly size: number;
    }[];
    const bytes = listed.reduce((sum, { size }) => sum + size, 0);
    const { bavail, bsize } = await statfs(folder);
    if (bavail * bsize < bytes + Math.min(bytes, SPARE_BYTES))
      throw new Error(
        `the exporting node needs more than ${formatBytes(bytes)} of free space in ${this.#stagingDir}`,
      );
    const files = join(folder, "files");
    await mkdir(files);
    if (listed.length > 0)
      await runCli(
        folder,
        ["get", ...which, "--to", files, ...(task.kind === "results" && task.merge ? ["--merge"] : [])],
        signal,
      );
    const warnings = listing.stderr.match(/^.* may be truncated .*\n/gm);
    if (warnings !== null) writeDisposable(join(files, "MAY-BE-TRUNCATED.txt"), warnings.join(""), 0o644);
    return files;
  }

  #clear(folder: string): Promise<void> {
    return rm(folder, { recursive: true, force: true }).catch((error: unknown) =>
      this.#log(errorMessage(error), "warn"),
    );
  }
}

function runCli(
  context: string,
  words: readonly string[],
  signal: AbortSignal,
): Promise<Record<"stdout" | "stderr", string>> {
  const env = { PATH: systemPath, HOME: context, GPUMESH_CONTEXT: context, GPUMESH_AGENT: "off" };
  return new Promise((resolve, reject) => {
    execFile(
      "nice",
      [process.execPath, CLI, "job", "files", ...words],
      { env, signal, maxBuffer: 256 * 1024 * 1024 },
      (error, stdout, stderr) =>
        error === null
          ? resolve({ stdout, stderr })
          : reject(new Error((stderr.trim().split("\n").at(-1) || error.message).slice(0, 400))),
    );
  });
}
