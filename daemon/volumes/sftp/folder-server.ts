import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, rm } from "node:fs/promises";
import type { Socket } from "node:net";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { status, type ServerDuplexStream } from "@grpc/grpc-js";
import type { FolderBytes, FolderBytes__Output } from "../../../proto/gen/gpumesh/v1/FolderBytes.ts";
import type { SharedFolder__Output } from "../../../proto/gen/gpumesh/v1/SharedFolder.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import { every } from "../../../runtime/periodic.ts";
import { installAdvice } from "../../../runtime/system-packages.ts";
import { CODE_FOLDER_NAME } from "../../../launch/layout.ts";
import { FOLDER_DOMAIN } from "../../../transfer/stream.ts";
import { CODE_READY_MARK } from "../../agent/output/job-files.ts";
import { unpackedMark } from "../../../model/job/upload-list.ts";
import type { ServedFolders } from "../../agent/part/job-storage.ts";
import { bootClockMs } from "../../executor/boot-clock.ts";
import { CallError } from "../../mesh/call-error.ts";
import { accountMounts, copyUserDatabase } from "../../executor/mesh-account.ts";
import { withData, type DataMount } from "../../executor/processes/data-mounts.ts";
import { withFolders } from "../../executor/processes/own-mounts.ts";
import { systemPath } from "../../executor/processes/system-programs.ts";
import { asUser, runAs } from "../../executor/run-as.ts";
import { peerKey } from "../../mesh/tls/channels.ts";
import { secureContextOptions } from "../../mesh/tls/listener.ts";
import type { Credentials } from "../../security/credentials-store.ts";
import { handOver } from "../../workers/handed-sockets.ts";
import { WorkerProcess } from "../../workers/worker-process.ts";
import { findSftpServer } from "../kinds.ts";
import { describeReadError } from "../observers/guard-volume.ts";
import {
  endSession,
  listSessions,
  removeStaleSockets,
  sessionsFolder,
  type NotedSession,
} from "./session-sockets.ts";
import type { calls, SftpServer, Window } from "./sftp-worker.ts";
import { WorkerPerNode } from "./worker-per-node.ts";

/** One for each core, within limits: each takes memory, and even on a small node a few should not wait for each other. */
const WORKERS_MAX = Math.min(Math.max(availableParallelism(), 4), 16);
const LOOK_MS = 50;
const ORPHAN_CHECK_MS = 5_000;
const WINDOWS_EVERY_MS = 250;
/** A node that is still there has connected again within this time. */
const RECONNECT_MS_MAX = 6_000;
const EXIT_MS_MAX = 2_000;
const ENDED = "the sftp-server of this mount has ended";

type Call = ServerDuplexStream<FolderBytes__Output, FolderBytes>;

type Worker = WorkerProcess<typeof calls>;

interface Session extends Pick<SftpServer, "session" | "part"> {
  /** The public key of the node that mounts. */
  readonly node: string;
  readonly worker: Worker;
}

export interface FolderServerOptions {
  readonly dataFolder: string;
  /** Relative paths start there. */
  readonly jobsDir: string;
  /** The user for jobs that name none; undefined for the daemon's own. */
  readonly runAs: string | undefined;
  /** Those of these jobs that have ended. */
  readonly findEnded: (jobs: readonly number[]) => Promise<readonly number[]>;
  /** Until when this node's part of an attempt may run, on the boot clock; undefined once it has ended. */
  readonly deadlineMs: (part: string) => number | undefined;
  /** The data sets in the working directory of such a part. */
  readonly listData: (part: string) => readonly DataMount[];
  readonly credentials: () => Credentials;
  readonly signal: AbortSignal;
}

/**
 * Serves the folders of this node to jobs on other ones, with the rights of the job's user here. Each mount has its own
 * sftp-server, which outlasts a restart of the daemon. Its stream lasts only as long as a call to the daemon, so a revoked node
 * loses access. An attempt's working directory is served only while its ranks on this node may run.
 */
export class FolderServer implements ServedFolders {
  readonly #options: FolderServerOptions;
  readonly #sockets: string;
  readonly #workers: WorkerPerNode<Worker>;
  readonly #attached = new Map<Call, Session>();
  readonly #grants = new Map<string, (socket: Socket) => void>();
  /** Until when a snapshot holds each attempt, on the boot clock. */
  readonly #holds = new Map<string, number>();
  #detachedAt = performance.now();
  #renewing: NodeJS.Timeout | undefined;
  #cleaned: Promise<void> | undefined;

  constructor(options: FolderServerOptions) {
    this.#options = options;
    this.#sockets = sessionsFolder(options.dataFolder);
    const makeWorker = (): Worker => new WorkerProcess("sftp", options.dataFolder);
    this.#workers = new WorkerPerNode(Array.from({ length: WORKERS_MAX }, makeWorker));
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

  /** Takes a granted stream before its handshake. */
  accept(socket: Socket, grant: string): void {
    const redeem = this.#grants.get(grant);
    this.#grants.delete(grant);
    if (redeem === undefined) socket.destroy();
    else redeem(socket);
  }

  pids(part: string): readonly number[] {
    return this.#sessions(part).map(({ pid }) => pid);
  }

  async hold(part: string, forMs: number): Promise<void> {
    if (forMs === 0) this.#holds.delete(part);
    else this.#holds.set(part, bootClockMs() + forMs);
    await this.#sendWindows();
  }

  async finish(part: string, waitMsMax: number): Promise<void> {
    const waitWhile = async (isWorthIt: () => boolean, msMax: number): Promise<void> => {
      const untilMs = performance.now() + msMax;
      while (this.#sessions(part).length > 0 && isWorthIt() && performance.now() < untilMs)
        await sleep(LOOK_MS);
    };
    const mayWrite = (): boolean =>
      this.#attached.values().some((one) => one.part === part) ||
      performance.now() - this.#detachedAt < RECONNECT_MS_MAX;
    await waitWhile(mayWrite, waitMsMax);
    await this.#endSessions(part);
    await waitWhile(() => true, EXIT_MS_MAX);
    this.#holds.delete(part);
  }

  async #endSessions(part: string): Promise<void> {
    for (const session of this.#sessions(part)) await endSession(this.#sockets, session);
  }

  #sessions(part: string): readonly NotedSession[] {
    return listSessions(this.#sockets).filter((one) => one.part === part);
  }

  async #serve(call: Call, wanted: Partial<SharedFolder__Output>): Promise<void> {
    const name = wanted.session || randomUUID();
    if (!/^[\da-f-]{36}$/.test(name)) throw refusal("the id of a session must be a UUID");
    if (!wanted.raw) throw refusal("this node serves folders only over raw streams");
    const [, part = null] = /^(\d+\.\d+)\/\.$/.exec(wanted.shared ?? "") ?? [];
    const node = peerKey(call).toString("hex");
    await this.#workers.use(node, (worker) => {
      const session = { session: name, part, node, worker };
      return wanted.resume ? this.#attach(call, session) : this.#open(call, session, wanted);
    });
  }

  /** Resolves when the call or the session has ended. */
  async #attach(call: Call, session: Session): Promise<void> {
    if (call.cancelled) return;
    this.#attached.set(call, session);
    try {
      await this.#grant(call, session);
    } finally {
      this.#attached.delete(call);
      this.#detachedAt = performance.now();
    }
  }

  async #open(
    call: Call,
    session: Session,
    { user, shared = "", job = 0, cacheBytes = 0 }: Partial<SharedFolder__Output>,
  ): Promise<void> {
    const { jobsDir, runAs: byDefault } = this.#options;
    const program = findSftpServer();
    if (program === undefined)
      throw refusal(
        `this node needs sftp-server to share its folders: ${installAdvice(["openssh-sftp-server"])}`,
      );
    const as = runAs(user || byDefault);
    if (as.kind === "refused") throw refusal(as.reason);
    while (!existsSync(join(jobsDir, shared)) && !call.cancelled) await sleep(LOOK_MS);
    const owner = as.kind === "user" ? as.user : null;
    const asJob = owner ? asUser(owner, []) : [];
    const start = async (mounts: readonly string[] = []): Promise<void> => {
      const data = session.part === null ? [] : this.#options.listData(session.part);
      const script = ["exec", ...mounts, ...withData(data, jobsDir, owner), '"$@"'].join(" ");
      const argv = ["/bin/sh", "-c", script, "sh", ...asJob, program];
      await this.#start(call, { ...session, job, shared, cacheBytes, argv }, asJob);
      await this.#attach(call, session);
    };
    if (owner?.isOfMesh !== true) return start();
    // For a uid without a name, sftp-server exits with "No user found for uid".
    const database = await mkdtemp(join(tmpdir(), "gpumesh-account-"));
    try {
      await copyUserDatabase(database, owner);
      await start(withFolders(accountMounts(database), jobsDir, true));
    } finally {
      await rm(database, { recursive: true, force: true });
    }
  }

  async #start(
    call: Call,
    { node, worker, ...wanted }: Session & Omit<SftpServer, "sockets" | "cwd" | "env" | "observed">,
    asJob: readonly string[],
  ): Promise<void> {
    if (call.cancelled) return;
    const sockets = this.#sockets;
    await mkdir(sockets, { recursive: true, mode: 0o700 });
    await (this.#cleaned ??= removeStaleSockets(sockets).catch(() => undefined));
    const observed = wanted.part === null ? null : locateWorkingDirectory(wanted.part, node, asJob);
    const server = { ...wanted, observed, sockets, cwd: this.#options.jobsDir, env: { PATH: systemPath } };
    // The session outlasts this call, and its next stream must reach the same process.
    const served = this.#workers.use(node, () => worker.call("serve", server));
    await Promise.race([served, worker.call("ping", undefined)]);
  }

  async #grant(call: Call, { session, part, worker }: Session): Promise<void> {
    const grant = randomUUID() + FOLDER_DOMAIN;
    const over = new AbortController();
    const socket = await new Promise<Socket | null>((resolve) => {
      this.#grants.set(grant, resolve);
      call.on("cancelled", () => {
        this.#grants.delete(grant);
        over.abort();
        resolve(null);
      });
      call.write({ grant });
    });
    if (socket === null) return;
    const stream = {
      session,
      part,
      ...(await handOver(socket, worker)),
      sockets: this.#sockets,
      credentials: secureContextOptions(this.#options.credentials()),
      publicKey: peerKey(call),
    };
    await this.#sendWindows();
    const wasThere = await worker.call("attach", stream, { signal: over.signal });
    const readError = describeReadError(this.#sockets, session);
    if (readError !== undefined) throw refusal(readError);
    throw wasThere ? new Error("the stream has closed") : refusal(ENDED);
  }

  /** Repeats itself while a working directory is mounted. If this daemon stalls, the windows close by themselves. */
  async #sendWindows(): Promise<void> {
    clearTimeout(this.#renewing);
    const parts = new Set(this.#attached.values().flatMap(({ part }) => (part === null ? [] : [part])));
    if (parts.size === 0) return;
    this.#renewing = setTimeout(
      () => void this.#sendWindows().catch(() => undefined),
      WINDOWS_EVERY_MS,
    ).unref();
    const window = (part: string): Window => ({
      fromMs: this.#holds.get(part) ?? 0,
      untilMs: this.#options.deadlineMs(part) ?? 0,
    });
    const windows = new Map(parts.values().map((part) => [part, window(part)]));
    const workers = new Set(
      this.#attached.values().flatMap(({ part, worker }) => (part === null ? [] : [worker])),
    );
    await Promise.all(workers.values().map((worker) => worker.call("setWindows", windows)));
    // A slow node may mount only now, and must not wait for a window.
    for (const part of parts) if (this.#options.deadlineMs(part) === undefined) await this.#endSessions(part);
  }

  /** A client that dies, or unmounts during an outage, cannot end its session. */
  async #endOrphans(): Promise<void> {
    const attached = new Set(this.#attached.values().map(({ session }) => session));
    const waiting = listSessions(this.#sockets).filter(({ session }) => !attached.has(session));
    if (waiting.length === 0) return;
    const ended = await this.#options.findEnded(waiting.map(({ job }) => job));
    for (const session of waiting) if (ended.includes(session.job)) await endSession(this.#sockets, session);
  }
}

function locateWorkingDirectory(
  part: string,
  node: string,
  asJob: readonly string[],
): SftpServer["observed"] {
  const folder = join(part, CODE_FOLDER_NAME);
  return {
    part,
    node,
    folder,
    uploadMark: unpackedMark(folder),
    readyMark: join(part, CODE_READY_MARK),
    asJob,
  };
}

function refusal(why: string): CallError {
  return new CallError(status.FAILED_PRECONDITION, why);
}
