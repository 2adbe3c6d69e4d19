import { execFile } from "node:child_process";
import { errorMessage } from "../../runtime/errors.ts";
import { proxyVariables } from "../../runtime/proxy-variables.ts";
import type { Volume } from "../../scheduler/model/job/volume.ts";
import { Interrupted } from "../../transfer/faults.ts";
import { adminPath } from "../executor/processes/system-programs.ts";
import { isOutage } from "./outage.ts";
import { identityVariables, remoteOptions, transferVariables } from "./remote-options.ts";
import { lastErrorIn } from "./rclone-log.ts";
import { serveObjects, toContent, type Content } from "./serve-objects.ts";

/** The answers of S3, Google and Azure that no retry changes, as rclone 1.60 and 1.73 print them. */
const DENIED =
  /AccessDenied|InvalidAccessKeyId|SignatureDoesNotMatch|NoSuchBucket|InvalidBucketName|ContainerNotFound|Authentication(?:Failed)|Authorization(?:Failure|PermissionMismatch)|invalid_grant|error processing credentials|NoCredentialProviders|(?:status ?code:|Error) 40[13]\b|bucket does not exist|Forbidden/i;

export class BucketError extends Error {
  readonly isDenied: boolean;
  /** Waiting can cure it. */
  readonly isOutage: boolean;

  constructor(log: string) {
    // Without the id of the request, equal failures have equal words.
    super(
      (lastErrorIn(log) ?? log.trim())
        .replace(/,? (?:RequestID|HostID): [^,]*/gi, "")
        .replaceAll(/\bsig=[^&\s"]+/g, "")
        .slice(0, 400),
    );
    this.isDenied = DENIED.test(log);
    this.isOutage = isOutage(log);
  }
}

/** As in `BucketReply`. */
export function toFailure(error: unknown) {
  const isOfBucket = error instanceof BucketError;
  const mayPass = isOfBucket ? error.isOutage : error instanceof Interrupted;
  return { failure: errorMessage(error), isDenied: isOfBucket && error.isDenied, isPermanent: !mayPass };
}

/** Runs rclone on one bucket. Paths begin with the bucket's name. Every call rejects with a BucketError. */
export class BucketClient {
  readonly #environment: NodeJS.ProcessEnv;
  readonly #signal: AbortSignal;
  readonly #wrap: (argv: readonly string[]) => readonly string[];

  /** @param wrap makes the command run as another user */
  constructor(
    bucket: Volume,
    password: string,
    signal: AbortSignal,
    wrap = (argv: readonly string[]) => argv,
  ) {
    // Credentials that may only write into a bucket cannot create it, and a typing error should not.
    const options = Object.entries({
      ...remoteOptions(bucket, password),
      no_check_bucket: "true",
      no_check_container: "true",
    });
    const remote = Object.fromEntries(
      options.map(([name, value]) => [`RCLONE_CONFIG_BUCKET_${name.toUpperCase()}`, value]),
    );
    this.#environment = {
      PATH: adminPath,
      HOME: "/nonexistent",
      ...proxyVariables(),
      ...identityVariables(bucket),
      ...transferVariables(bucket),
      ...remote,
    };
    [this.#signal, this.#wrap] = [signal, wrap];
  }

  /** The names in a folder; those of folders end with a slash. */
  async list(folder: string): Promise<readonly string[]> {
    return splitLines(await this.#run(["lsf", `bucket:${folder}`]));
  }

  /** Of all files below a folder, by their paths. */
  async listSizes(folder: string): Promise<ReadonlyMap<string, number>> {
    const lines = splitLines(
      await this.#run(["lsf", "--recursive", "--files-only", "--format", "sp", `bucket:${folder}`]),
    );
    return new Map(lines.map((line) => [line.slice(line.indexOf(";") + 1), Number.parseInt(line, 10)]));
  }

  read(path: string): Promise<Buffer> {
    return this.#run(["cat", `bucket:${path}`]);
  }

  readStart(path: string): Promise<Buffer> {
    return this.#run(["cat", "--head", "1024", `bucket:${path}`]);
  }

  async readLines(path: string): Promise<readonly string[]> {
    return splitLines(await this.read(path));
  }

  async write(folder: string, files: Readonly<Record<string, string | Buffer>>): Promise<void> {
    const objects = Object.entries(files).map(
      ([name, text]) => [name, toContent(Buffer.from(text))] as const,
    );
    await this.#upload(folder, new Map(objects), []);
  }

  /** Overwrites. Returns the objects whose content could not be read, each with its error; the others are still tried. */
  async upload(folder: string, objects: ReadonlyMap<string, Content>): Promise<ReadonlyMap<string, unknown>> {
    return objects.size === 0 ? new Map() : this.#upload(folder, objects, PATIENT);
  }

  async #upload(folder: string, objects: ReadonlyMap<string, Content>, flags: readonly string[]) {
    using source = await serveObjects(objects);
    // The source reads each file from its start to its end.
    const words = [
      ...COPY_LISTED,
      "-",
      "--multi-thread-streams",
      "0",
      ...flags,
      ":http:",
      `bucket:${folder}`,
    ];
    try {
      await this.#run(words, [...objects.keys()].join("\n"), { RCLONE_HTTP_URL: source.url });
    } catch (error) {
      if (source.unreadable.size === 0) throw error;
    }
    return source.unreadable;
  }

  /** The server copies these files itself. */
  async copyWithin(from: string, to: string, files: readonly string[]): Promise<void> {
    await this.#run([...COPY_LISTED, "-", `bucket:${from}`, `bucket:${to}`], files.join("\n"));
  }

  /** Passes over files that do not exist. @param files their names, or a local file that lists them */
  async download(from: string, to: string, files: readonly string[] | string): Promise<void> {
    const words = [...PATIENT, `bucket:${from}`, to];
    if (typeof files === "string") await this.#run([...COPY_LISTED, files, ...words]);
    else await this.#run([...COPY_LISTED, "-", ...words], files.join("\n"));
  }

  async downloadAll(from: string, to: string): Promise<void> {
    await this.#run(["copy", "--links", ...PATIENT, `bucket:${from}`, to]);
  }

  /** Deletes exactly these files of the folder. */
  async erase(folder: string, files: readonly string[]): Promise<void> {
    const inside = files.filter((path) => !path.split("/").includes(".."));
    if (inside.length > 0)
      await this.#run(["delete", "--files-from-raw", "-", `bucket:${folder}`], inside.join("\n"));
  }

  #run([verb = "", ...words]: readonly string[], input = "", variables = {}): Promise<Buffer> {
    const limits = ["--contimeout", "10s", "--timeout", "2m", "--retries", "1", "--low-level-retries", "2"];
    const [program = "", ...args] = this.#wrap([
      "nice",
      "rclone",
      verb,
      "--config",
      "/dev/null",
      ...limits,
      ...words,
    ]);
    const options = {
      env: { ...this.#environment, ...variables },
      encoding: "buffer" as const,
      cwd: "/",
      signal: this.#signal,
      maxBuffer: 256 * 1024 * 1024,
    };
    return new Promise((resolve, reject) => {
      const child = execFile(program, args, options, (error, stdout, stderr) => {
        if (error === null) resolve(stdout);
        else
          reject(
            new BucketError(
              error.code === 127
                ? "this node needs: apt-get install rclone"
                : stderr.toString() || error.message,
            ),
          );
      });
      child.stdin?.on("error", () => undefined).end(input);
    });
  }
}

/** The file with the names follows. rclone skips none for its size or time, or because another name looks the same. */
const COPY_LISTED = [
  "copy",
  "--no-traverse",
  "--no-check-dest",
  "--no-unicode-normalization",
  "--files-from-raw",
];
const PATIENT = ["--low-level-retries", "10"];

function splitLines(text: Buffer): readonly string[] {
  return text.toString().split("\n").filter(Boolean);
}
