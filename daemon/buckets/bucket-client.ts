import { execFile, type ExecFileException } from "node:child_process";
import { basename, dirname } from "node:path";
import { errorMessage } from "../../runtime/errors.ts";
import { proxyVariables } from "../../runtime/proxy-variables.ts";
import { installAdvice } from "../../runtime/system-packages.ts";
import type { Volume } from "../../model/job/volume.ts";
import { Interrupted } from "../../transfer/faults.ts";
import { adminPath } from "../executor/processes/system-programs.ts";
import { isOutage } from "./outage.ts";
import { identityVariables, nameFolder, remoteOptions, transferVariables } from "./remote-options.ts";
import { lastErrorIn, splitEntries, withoutNames } from "./rclone-log.ts";
import { serveObjects, toContent, type Content, type ObjectServer } from "./serve-objects.ts";

/** The answers of S3, Google and Azure that no retry changes, as rclone 1.60 and 1.73 print them. */
const DENIED =
  /AccessDenied|InvalidAccessKeyId|SignatureDoesNotMatch|NoSuchBucket|InvalidBucketName|ContainerNotFound|Authentication(?:Failed)|Authorization(?:Failure|PermissionMismatch)|invalid_grant|error processing credentials|NoCredentialProviders|(?:status ?code:|Error) 40[13]\b|bucket does not exist|Forbidden/i;

/** A folder that a bucket does not have is merely empty. */
const NO_BUCKET = /^Failed to lsf.*: directory not found$/;

/** A log entry about one file: its start, the file's name, and the failure. */
const FILE_FAILURE = /^(\S+ \S+ ERROR : )(.*?): (Failed to copy: .*)/s;
const FILES_NAMED_MAX = 3;

export class BucketError extends Error {
  readonly isDenied: boolean;
  /** Waiting can cure it. */
  readonly isOutage: boolean;
  /** The files that rclone could not copy. Its last error only counts them. */
  readonly files: readonly string[];

  constructor(log: string) {
    const cause = lastErrorIn(log) ?? log.trim();
    // Without the id and the signature of the request, equal failures have equal words.
    super(
      cause
        .replace(NO_BUCKET, "the bucket does not exist: check its name, or create it")
        .replace(/,? (?:RequestID|HostID): [^,]*/gi, "")
        .replaceAll(/(https?:\/\/[^\s"?]+)\?[^\s"]*/g, "$1")
        .slice(0, 400),
    );
    this.isDenied = DENIED.test(withoutNames(log)) || NO_BUCKET.test(cause);
    this.isOutage = isOutage(log);
    this.files = splitEntries(log).flatMap((entry) => FILE_FAILURE.exec(entry)?.[2] ?? []);
  }
}

function rethrowWithFiles(error: unknown): never {
  if (!(error instanceof BucketError) || error.files.length === 0) throw error;
  const named = error.files.toSorted().slice(0, FILES_NAMED_MAX);
  const more = error.files.length > named.length ? ` and ${error.files.length - named.length} more` : "";
  error.message = `${named.join(", ")}${more}: ${error.message}`;
  throw error;
}

/** rclone was ended before it had tried every file. */
class CutShort extends BucketError {
  override readonly isOutage = true;
}

function explainExit({ code, signal, message }: ExecFileException, log: string): BucketError {
  if (code === 127) return new BucketError(`this node needs: ${installAdvice(["rclone"])}`);
  // rclone catches SIGINT and SIGTERM, and exits as a shell would.
  if (signal || Number(code) > 128)
    return new CutShort(`rclone was ended by signal ${signal ?? Number(code) - 128}`);
  // After an exit, Node's message only repeats the command line.
  return new BucketError(log || (typeof code === "number" ? `rclone exited with ${code}` : message));
}

/** As in `BucketReply`. */
export function toFailure(error: unknown) {
  const isOfBucket = error instanceof BucketError;
  const mayPass = isOfBucket ? error.isOutage : error instanceof Interrupted;
  return { failure: errorMessage(error), isDenied: isOfBucket && error.isDenied, isPermanent: !mayPass };
}

/** Runs rclone on one bucket. Paths begin with the bucket's name. Every call rejects with a BucketError. */
export class BucketClient {
  readonly kind: Volume["kind"];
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
    this.kind = bucket.kind;
    [this.#signal, this.#wrap] = [signal, wrap];
  }

  /** The names in a folder; those of folders end with a slash. */
  async list(folder: string): Promise<readonly string[]> {
    return splitLines(await this.#run(["lsf", remoteFolder(folder)]));
  }

  /** Of all files below a folder, by their paths. */
  async listSizes(folder: string): Promise<ReadonlyMap<string, number>> {
    const lines = splitLines(
      await this.#run(["lsf", "--recursive", "--files-only", "--format", "sp", remoteFolder(folder)]),
    );
    return new Map(lines.map((line) => [line.slice(line.indexOf(";") + 1), Number.parseInt(line, 10)]));
  }

  /** Empty if the file does not exist. */
  read(path: string, flags: readonly string[] = []): Promise<Buffer> {
    // Given the file's own path, rclone 1.53 and 1.60 take it for an empty folder if their HEAD request fails.
    const words = ["cat", ...flags, "--no-traverse", "--files-from-raw", "-", remoteFolder(dirname(path))];
    return this.#run(words, basename(path));
  }

  readStart(path: string): Promise<Buffer> {
    return this.read(path, ["--head", "1024"]);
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
    return objects.size === 0 ? new Map() : this.#upload(folder, objects, PATIENT).catch(rethrowWithFiles);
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
      remoteFolder(folder),
    ];
    try {
      await this.#run(words, [...objects.keys()].join("\n"), source);
    } catch (error) {
      if (error instanceof CutShort || source.unreadable.size === 0) throw error;
    }
    return source.unreadable;
  }

  /** The server copies these files itself. */
  async copyWithin(from: string, to: string, files: readonly string[]): Promise<void> {
    await this.#run([...COPY_LISTED, "-", remoteFolder(from), remoteFolder(to)], files.join("\n"));
  }

  /** Passes over files that do not exist. @param files their names, or a local file that lists them */
  async download(from: string, to: string, files: readonly string[] | string): Promise<void> {
    const [list, input] = typeof files === "string" ? [files, ""] : ["-", files.join("\n")];
    const words = [...COPY_LISTED, list, ...PATIENT, remoteFolder(from), to];
    try {
      await this.#run(words, input);
    } catch (error) {
      if (!(error instanceof BucketError) || error.isOutage || error.files.length > 0)
        rethrowWithFiles(error);
      // If the HEAD request for one file is refused, rclone 1.60 copies none and names none. A listing needs no such request.
      await this.#run([...words, "--no-traverse=false"], input).catch(rethrowWithFiles);
    }
  }

  async downloadAll(from: string, to: string): Promise<void> {
    await this.#run(["copy", "--links", ...PATIENT, remoteFolder(from), to]).catch(rethrowWithFiles);
  }

  /** Deletes exactly these files of the folder. */
  async erase(folder: string, files: readonly string[]): Promise<void> {
    const inside = files.filter((path) => !path.split("/").includes(".."));
    if (inside.length > 0)
      await this.#run(["delete", "--files-from-raw", "-", remoteFolder(folder)], inside.join("\n"));
  }

  /** Ends rclone when an outage has cost it one file: it would go through all its retries for each of the others. */
  #run([verb = "", ...words]: readonly string[], input = "", source?: ObjectServer): Promise<Buffer> {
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
      env: { ...this.#environment, RCLONE_HTTP_URL: source?.url },
      encoding: "buffer" as const,
      cwd: "/",
      signal: this.#signal,
      maxBuffer: 256 * 1024 * 1024,
    };
    return new Promise((resolve, reject) => {
      let outage: string | undefined;
      const child = execFile(program, args, options, (error, stdout, stderr) => {
        if (outage !== undefined) reject(new CutShort(outage));
        else if (error === null) resolve(stdout);
        else reject(explainExit(error, stderr.toString()));
      });
      let unseen = "";
      child.stderr?.on("data", (piece: Buffer) => {
        unseen += piece.toString();
        if (!unseen.endsWith("\n")) return;
        outage ??= splitEntries(unseen)
          .map((entry) => findBucketOutage(entry, source))
          .find(Boolean);
        unseen = "";
        if (outage !== undefined) child.kill("SIGKILL");
      });
      child.stdin?.on("error", () => undefined).end(input);
    });
  }
}

function remoteFolder(path: string): string {
  return nameFolder("bucket", path);
}

/** The log entry without the file's name, if it says that rclone has given up on a file because the bucket is out. */
function findBucketOutage(entry: string, source: ObjectServer | undefined): string | undefined {
  const [, start, name = "", failure] = FILE_FAILURE.exec(entry) ?? [];
  if (failure === undefined) return undefined;
  if (source && (source.unreadable.has(name) || failure.includes(new URL(source.url).host))) return undefined;
  const nameless = `${start}${failure}`;
  return isOutage(nameless) ? nameless : undefined;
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
