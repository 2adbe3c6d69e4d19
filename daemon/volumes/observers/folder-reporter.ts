import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage } from "../../../runtime/errors.ts";
import type { Logger } from "../../../runtime/logger.ts";
import { every } from "../../../runtime/periodic.ts";
import type { FolderReports } from "../../agent/part/job-storage.ts";
import { isUnanswered, LeaderClient, type MeshAccess } from "../../mesh/leader-client.ts";
import { readFindings, removeFindings } from "./findings-files.ts";
import { describeFindings, type Warnings } from "./findings.ts";

const REPORT_EVERY_MS = 2_000;
const CALL_MS_MAX = 10_000;

interface ReporterOptions extends MeshAccess {
  /** The folder of the sessions. */
  readonly sockets: string;
  /** The attempts that have not stopped on this node. */
  readonly running: () => ReadonlySet<string>;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

/** Tells the leader what the sessions of this node's shared folders have found. */
export class FolderReporter implements FolderReports {
  readonly #options: ReporterOptions;
  /** For each attempt, the warnings that the leader has. */
  readonly #reported = new Map<string, string>();

  constructor(options: ReporterOptions) {
    this.#options = options;
    const { running, log, signal } = options;
    const reportAll = async (): Promise<void> => {
      for (const part of running()) await this.#send(part, await this.#read(part));
    };
    const onError = (error: unknown): void =>
      log(`cannot read the warnings of shared folders: ${errorMessage(error)}`, "warn");
    every(REPORT_EVERY_MS, reportAll, { signal, onError });
  }

  async report(part: string): Promise<string | null> {
    const { signal } = this.#options;
    const warnings = await this.#read(part);
    while ((await this.#send(part, warnings)) === "unanswered")
      await sleep(REPORT_EVERY_MS, undefined, { signal });
    return warnings.unreadable ?? null;
  }

  async forget(part: string): Promise<void> {
    await removeFindings(this.#options.sockets, part);
    this.#reported.delete(part);
  }

  async #read(part: string): Promise<Warnings> {
    const { sockets, self } = this.#options;
    return describeFindings(await readFindings(sockets, part), self);
  }

  async #send(part: string, folderWarnings: Warnings): Promise<"taken" | "refused" | "unanswered"> {
    const { peers, leaderName, log } = this.#options;
    const text = Object.values(folderWarnings).join("; ");
    if (text === "" || text === this.#reported.get(part)) return "taken";
    const [jobId = 0, attempt = 0] = part.split(".").map(Number);
    try {
      const leader = new LeaderClient(peers, leaderName);
      await leader.callIdempotent(CALL_MS_MAX, "peer.reportCheckpoint", { jobId, attempt, folderWarnings });
      this.#reported.set(part, text);
      return "taken";
    } catch (error) {
      log(`cannot report a warning of attempt ${part} (${errorMessage(error)}): ${text}`, "warn");
      return isUnanswered(error) ? "unanswered" : "refused";
    }
  }
}
