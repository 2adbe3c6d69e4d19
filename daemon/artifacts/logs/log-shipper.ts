import { basename, dirname, join } from "node:path";
import { status } from "@grpc/grpc-js";
import { errorMessage, hasErrorCode } from "../../../runtime/errors.ts";
import { listNames } from "../../../runtime/list-names.ts";
import type { Logger } from "../../../runtime/logger.ts";
import { every } from "../../../runtime/periodic.ts";
import { callPeer } from "../../mesh/call-peer.ts";
import { LeaderClient, type MeshAccess } from "../../mesh/leader-client.ts";
import type { LogCopies } from "./log-copies.ts";
import { sendLogs, type AppendLogs, type LogFolder } from "./send-logs.ts";
import { hasRebootMark } from "../results/reboot-mark.ts";
import { restoreLog, type OwnLog, type ReadCopy } from "./restore-log.ts";

export const SHIP_EVERY_MS = 5_000;
const CALL_MS_MAX = 10_000;
/** For so long the leader's list of holders counts. */
const HOLDERS_MS_MAX = 60_000;
/** Old logs must not hold up those of running jobs. */
const ENDED_PER_ROUND = 1_000;
/** After so many rounds in which a holder has failed, another takes its place. */
const FAILURES_MAX = 3;

export interface LogShipperOptions extends MeshAccess {
  readonly copies: LogCopies;
  /** The logs of all attempts that have a folder on this node. Returns the same list until that changes. */
  readonly folders: () => Promise<readonly LogFolder[]>;
  /** The attempts whose logs may still grow. */
  readonly running: () => ReadonlySet<string>;
  readonly log: Logger;
}

interface Holder {
  /** The ended attempts of which it has all logs. */
  complete: Set<string>;
  failures: number;
}

/** Copies the logs of this node's jobs to the holders that the leader names, while they grow. */
export class LogShipper {
  readonly #options: LogShipperOptions;
  readonly #holders = new Map<string, Holder>();
  #askedAtMs = -Infinity;
  /** The folders at the last round, if that left nothing to do. */
  #shipped: readonly LogFolder[] | null = null;

  constructor(options: LogShipperOptions) {
    this.#options = options;
  }

  shipUntil(signal: AbortSignal): void {
    const onError = (error: unknown): void =>
      this.#options.log(`cannot replicate logs: ${errorMessage(error)}`, "warn");
    every(SHIP_EVERY_MS, () => this.#ship(), { signal, onError });
  }

  /** Gives a new holder all that this node has of the origin's logs. */
  async copy(origin: string, to: string): Promise<void> {
    const { self, copies, folders, running } = this.#options;
    const append = this.#appendOn(to, origin);
    await append([]);
    const root = copies.folder(origin);
    const copied = (await listNames(root)).map((attempt) => ({ attempt, path: join(root, attempt) }));
    if (origin === self) {
      this.#holders.set(to, { complete: new Set(), failures: 0 });
      [this.#shipped, this.#askedAtMs] = [null, performance.now()];
      await sendLogs(await folders(), (folder) => isFinal(folder, running()), append);
    }
    await sendLogs(copied, ({ attempt }) => copies.isComplete(origin, attempt), append);
  }

  /** Completes one of this node's logs from the holders that answer. Never rejects: the next reader tries again. */
  async restore(attempt: { readonly jobId: number; readonly attempt: number }, own: OwnLog): Promise<void> {
    const { path } = own;
    const { self, peers, log } = this.#options;
    if (this.#holders.size === 0) await this.#askForHolders().catch(() => undefined);
    const request = { ...attempt, copyOf: self, fileName: basename(path) };
    for (const holder of this.#holders.keys()) {
      const peer = peers.connection(holder)?.peer;
      if (peer === undefined) continue;
      const readCopy: ReadCopy = (offset) =>
        peer.readHeldLog({ ...request, offset }, { deadline: Date.now() + CALL_MS_MAX });
      await restoreLog(own, readCopy).catch((error: unknown) => {
        if (!hasErrorCode(error, status.NOT_FOUND))
          log(`cannot complete ${path} from its copy on ${holder}: ${errorMessage(error)}`, "warn");
      });
    }
  }

  async #ship(): Promise<void> {
    const folders = await this.#options.folders();
    // In this order, an attempt that has a folder and does not run has ended.
    const running = this.#options.running();
    if (folders.length === 0) return;
    const isFailing = this.#holders.values().some(({ failures }) => failures > 0);
    // Without a leader, the holders stay the same.
    if (isFailing || performance.now() - this.#askedAtMs > HOLDERS_MS_MAX)
      await this.#askForHolders().catch(() => undefined);
    if (folders === this.#shipped) return;
    this.#shipped = running.size === 0 ? folders : null;
    await Promise.all(
      Array.from(this.#holders, ([name, holder]) => this.#shipTo(name, holder, folders, running)),
    );
  }

  async #shipTo(
    name: string,
    holder: Holder,
    folders: readonly LogFolder[],
    running: ReadonlySet<string>,
  ): Promise<void> {
    const open = folders.filter(({ attempt }) => !holder.complete.has(attempt));
    const ended = open.filter(({ attempt }) => !running.has(attempt)).slice(0, ENDED_PER_ROUND);
    if (ended.length === ENDED_PER_ROUND) this.#shipped = null;
    try {
      await sendLogs(
        [...open.filter(({ attempt }) => running.has(attempt)), ...ended],
        (folder) => isFinal(folder, running),
        this.#appendOn(name, this.#options.self),
      );
    } catch (error) {
      this.#shipped = null;
      holder.failures += 1;
      if (holder.failures === FAILURES_MAX)
        this.#options.log(`cannot replicate logs: ${errorMessage(error)}`, "warn");
      return;
    }
    holder.failures = 0;
    for (const { attempt } of ended) holder.complete.add(attempt);
    if (holder.complete.size > 2 * folders.length)
      holder.complete = holder.complete.intersection(new Set(folders.map(({ attempt }) => attempt)));
  }

  async #askForHolders(): Promise<void> {
    const { peers, leaderName, copies, self } = this.#options;
    const failing = [...this.#holders].flatMap(([name, { failures }]) =>
      failures < FAILURES_MAX ? [] : name,
    );
    const { nodes, isNew } = await new LeaderClient(peers, leaderName).call(
      CALL_MS_MAX,
      "peer.placeArtifact",
      { failing },
    );
    if (isNew) await copies.create(self);
    this.#askedAtMs = performance.now();
    for (const name of this.#holders.keys()) if (!nodes.includes(name)) this.#holders.delete(name);
    for (const name of nodes.filter((node) => !this.#holders.has(node))) {
      this.#holders.set(name, { complete: new Set(), failures: 0 });
      this.#shipped = null;
    }
  }

  #appendOn(holder: string, origin: string): AppendLogs {
    return async (ranges) => {
      const reply = await callPeer(
        this.#options.peers,
        holder,
        AbortSignal.timeout(CALL_MS_MAX),
        "peer.appendLogs",
        { origin, ranges },
      );
      return reply.sizes;
    };
  }
}

/** Whether the logs have all that the attempt has written, or will write. */
function isFinal({ attempt, path }: LogFolder, running: ReadonlySet<string>): boolean {
  return !running.has(attempt) && !hasRebootMark(dirname(path));
}
