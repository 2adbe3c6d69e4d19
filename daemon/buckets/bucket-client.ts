import { execFile } from "node:child_process";
import { proxyVariables } from "../../runtime/proxy-variables.ts";
import type { Volume } from "../../scheduler/model/job/volume.ts";
import { adminPath } from "../executor/processes/system-programs.ts";
import { isOutage } from "./outage.ts";
import { identityVariables, remoteOptions, transferVariables } from "./remote-options.ts";
import { lastErrorIn } from "./rclone-log.ts";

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

  /** The names in a folder; those of folders end with a slash. With `deep`, the paths of all files below it. */
  async list(folder: string, deep = false): Promise<readonly string[]> {
    return splitLines(
      await this.#run(["lsf", ...(deep ? ["--recursive", "--files-only"] : []), `bucket:${folder}`]),
    );
  }

  /** The names that the files of a local folder get in a bucket. A link becomes a file that ends with `.rclonelink`. */
  listLocal(folder: string): Promise<string> {
    return this.#run(["lsf", "--recursive", "--files-only", "--links", folder]);
  }

  async readLines(path: string): Promise<readonly string[]> {
    return splitLines(await this.#run(["cat", `bucket:${path}`]));
  }

  async write(path: string, text: string): Promise<void> {
    // Below the cutoff, rclone uploads the text as it does a file. `--size` came only with rclone 1.56.
    const cutoff = `${Buffer.byteLength(text) + 1}b`;
    await this.#run(["rcat", "--streaming-upload-cutoff", cutoff, `bucket:${path}`], text);
  }

  /** @param earlier a folder from which the server copies the files that are equal */
  async upload(from: string, to: string, earlier?: string): Promise<void> {
    await this.#run([
      "copy",
      ...COPY,
      ...(earlier === undefined ? [] : ["--copy-dest", `bucket:${earlier}`]),
      from,
      `bucket:${to}`,
    ]);
  }

  async download(from: string, to: string): Promise<void> {
    await this.#run(["copy", ...COPY, `bucket:${from}`, to]);
  }

  /** Deletes exactly these files of the folder. */
  async erase(folder: string, files: readonly string[]): Promise<void> {
    const inside = files.filter((path) => !path.split("/").includes(".."));
    if (inside.length > 0)
      await this.#run(["delete", "--files-from-raw", "-", `bucket:${folder}`], inside.join("\n"));
  }

  #run([verb = "", ...words]: readonly string[], input = ""): Promise<string> {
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
    const options = { env: this.#environment, cwd: "/", signal: this.#signal, maxBuffer: 256 * 1024 * 1024 };
    return new Promise((resolve, reject) => {
      const child = execFile(program, args, options, (error, stdout, stderr) => {
        if (error === null) resolve(stdout);
        else
          reject(
            new BucketError(
              error.code === 127 ? "this node needs: apt-get install rclone" : stderr || error.message,
            ),
          );
      });
      child.stdin?.on("error", () => undefined).end(input);
    });
  }
}

const COPY = ["--links", "--low-level-retries", "10"];

function splitLines(text: string): readonly string[] {
  return text.split("\n").filter(Boolean);
}
