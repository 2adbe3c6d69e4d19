import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { closeSync, existsSync, openSync } from "node:fs";
import { mkdir, mkdtemp, readdir, rm, stat } from "node:fs/promises";
import { connect, type Socket } from "node:net";
import { tmpdir, uptime } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { status, type ServerDuplexStream } from "@grpc/grpc-js";
import type { FolderBytes, FolderBytes__Output } from "../../../proto/gen/gpumesh/v1/FolderBytes.ts";
import type { SharedFolder__Output } from "../../../proto/gen/gpumesh/v1/SharedFolder.ts";
import { errorMessage, hasErrorCode } from "../../../runtime/errors.ts";
import { every } from "../../../runtime/periodic.ts";
import { pump } from "../../../runtime/streams.ts";
import { ifExists } from "../../../runtime/if-exists.ts";
import { NO_DATA } from "../../../transfer/frames.ts";
import { CallError } from "../../mesh/call-error.ts";
import { accountMounts, copyUserDatabase } from "../../executor/mesh-account.ts";
import { withFolders } from "../../executor/processes/own-mounts.ts";
import { systemPath } from "../../executor/processes/system-programs.ts";
import { asUser, runAs } from "../../executor/run-as.ts";
import { WorkerProcess } from "../../workers/worker-process.ts";
import { messagesOn } from "./session.ts";
import type { calls, SftpServer } from "./sftp-worker.ts";

/** Where distributions put it: Debian, Fedora, Arch, Alpine. */
const SERVERS = ["/usr/lib/openssh", "/usr/libexec/openssh", "/usr/lib/ssh"].map(
  (folder) => `${folder}/sftp-server`,
);

const LOOK_MS = 50;
const ORPHAN_CHECK_MS = 5_000;

type Call = ServerDuplexStream<FolderBytes__Output, FolderBytes>;

interface FolderServerOptions {
  readonly dataFolder: string;
  /** Relative paths start there. */
  readonly jobsDir: string;
  /** The user for jobs that name none; undefined for the daemon's own. */
  readonly runAs: string | undefined;
  /** Those of these jobs that have ended. */
  readonly findEnded: (jobs: readonly number[]) => Promise<readonly number[]>;
  readonly signal: AbortSignal;
}

/**
 * Serves the folders of this node to jobs on other ones, with the rights of the job's user here. Each mount has its own
 * sftp-server, which outlasts a restart of the daemon. Its messages pass through the daemon, so a revoked node loses access.
 */
export class FolderServer {
  readonly #options: FolderServerOptions;
  readonly #sockets: string;
  readonly #worker: WorkerProcess<typeof calls>;
  readonly #attached = new Map<Call, string>();
  #cleaned: Promise<void> | undefined;

  constructor(options: FolderServerOptions) {
    this.#options = options;
    this.#sockets = join(options.dataFolder, "sftp");
    this.#worker = new WorkerProcess("sftp", options.dataFolder);
    every(ORPHAN_CHECK_MS, () => this.#endOrphans(), { signal: options.signal, onError: () => undefined });
  }

  serve(call: Call): void {
    call.once("data", (first: FolderBytes__Output) => {
      call.pause();
      this.#serve(call, first.open ?? {}).catch((error: unknown) =>
        call.emit(
          "error",
          error instanceof CallError ? error : new CallError(status.UNAVAILABLE, errorMessage(error)),
        ),
      );
    });
  }

  async #serve(
    call: Call,
    { user, shared = "", job = 0, ...wanted }: Partial<SharedFolder__Output>,
  ): Promise<void> {
    const { jobsDir, runAs: byDefault } = this.#options;
    const session = wanted.session || randomUUID();
    if (!/^[\da-f-]{36}$/.test(session)) throw refusal("the id of a session must be a UUID");
    if (wanted.resume) return this.#attach(call, session);
    const program = SERVERS.find((path) => existsSync(path));
    if (program === undefined)
      throw refusal("this node needs sftp-server to share its folders: apt-get install openssh-sftp-server");
    const as = runAs(user || byDefault);
    if (as.kind === "refused") throw refusal(as.reason);
    while (!existsSync(join(jobsDir, shared)) && !call.cancelled) await sleep(LOOK_MS);
    const start = (argv: readonly string[]): Promise<void> => this.#start(call, { session, job, argv });
    if (as.kind === "daemon") return start([program]);
    const argv = asUser(as.user, [program]);
    if (as.user.isOfMesh !== true) return start(argv);
    // For a uid without a name, sftp-server exits with "No user found for uid".
    const database = await mkdtemp(join(tmpdir(), "gpumesh-account-"));
    try {
      await copyUserDatabase(database, as.user);
      const script = ["exec", ...withFolders(accountMounts(database), jobsDir, true), '"$@"'].join(" ");
      await start(["/bin/sh", "-c", script, "sh", ...argv]);
    } finally {
      await rm(database, { recursive: true, force: true });
    }
  }

  async #start(call: Call, wanted: Pick<SftpServer, "session" | "job" | "argv">): Promise<void> {
    if (call.cancelled) return;
    const sockets = this.#sockets;
    await mkdir(sockets, { recursive: true, mode: 0o700 });
    await (this.#cleaned ??= removeStaleSockets(sockets).catch(() => undefined));
    const server = { ...wanted, sockets, cwd: this.#options.jobsDir, env: { PATH: systemPath } };
    await Promise.race([this.#worker.call("serve", server), this.#worker.call("ping", undefined)]);
    await this.#attach(call, wanted.session);
  }

  /** Resolves when the call or the session has ended. */
  async #attach(call: Call, session: string): Promise<void> {
    const socket = await this.#connect(session).catch((error: unknown) => {
      const isOver = hasErrorCode(error, "ENOENT") || hasErrorCode(error, "ECONNREFUSED");
      throw isOver ? refusal("the sftp-server of this mount has ended") : error;
    });
    if (call.cancelled) return void socket.destroy();
    call.on("cancelled", () => socket.destroy());
    const replies = call.pipe(messagesOn(socket)).on("end", () => call.end());
    pump(replies, call, (reply: FolderBytes) => reply);
    this.#attached.set(call, session);
    await new Promise((resolve) => socket.once("close", resolve));
    this.#attached.delete(call);
  }

  /** A client that dies, or unmounts during an outage, cannot end its session. */
  async #endOrphans(): Promise<void> {
    const attached = new Set(this.#attached.values());
    const waiting = (await readdir(this.#sockets)).flatMap((name) => {
      const [session = "", job] = name.split(".");
      return job === undefined || attached.has(session) ? [] : { name, session, job: Number(job) };
    });
    if (waiting.length === 0) return;
    const ended = await this.#options.findEnded(waiting.map(({ job }) => job));
    for (const { name, session } of waiting.filter(({ job }) => ended.includes(job)))
      await this.#connect(session).then(
        (socket) => messagesOn(socket).resume().end({ sequence: 0, acknowledged: 0, data: NO_DATA }),
        () => rm(join(this.#sockets, name), { force: true }),
      );
  }

  async #connect(session: string): Promise<Socket> {
    // The whole path may be too long for a socket.
    const sockets = openSync(this.#sockets, "r");
    const socket = connect(`/proc/self/fd/${sockets}/${session}`);
    await once(socket, "connect").finally(() => closeSync(sockets));
    return socket;
  }
}

/** Removes those from before the machine's boot. */
async function removeStaleSockets(folder: string): Promise<void> {
  const bootedAt = Date.now() - uptime() * 1_000;
  for (const name of await readdir(folder)) {
    const found = await ifExists(stat(join(folder, name)));
    if (found !== null && found.mtimeMs < bootedAt) await rm(join(folder, name), { force: true });
  }
}

function refusal(why: string): CallError {
  return new CallError(status.FAILED_PRECONDITION, why);
}
