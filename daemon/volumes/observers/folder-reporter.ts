import { errorMessage } from "../../../runtime/errors.ts";
import type { Logger } from "../../../runtime/logger.ts";
import { every } from "../../../runtime/periodic.ts";
import type { FolderReports } from "../../agent/part/job-storage.ts";
import { LeaderClient, type MeshAccess } from "../../mesh/leader-client.ts";
import { readFindings, removeFindings } from "./findings-files.ts";
import { describeFindings } from "./findings.ts";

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
      for (const part of running()) await this.report(part);
    };
    const onError = (error: unknown): void =>
      log(`cannot read the warnings of shared folders: ${errorMessage(error)}`, "warn");
    every(REPORT_EVERY_MS, reportAll, { signal, onError });
  }

  async report(part: string): Promise<string | null> {
    const { sockets, self, peers, leaderName, log } = this.#options;
    const folderWarnings = describeFindings(await readFindings(sockets, part), self);
    const text = Object.values(folderWarnings).join("; ");
    const [jobId = 0, attempt = 0] = part.split(".").map(Number);
    if (text !== "" && text !== this.#reported.get(part))
      try {
        const leader = new LeaderClient(peers, leaderName);
        await leader.callIdempotent(CALL_MS_MAX, "peer.reportCheckpoint", { jobId, attempt, folderWarnings });
        this.#reported.set(part, text);
      } catch (error) {
        log(`cannot report a warning of attempt ${part} (${errorMessage(error)}): ${text}`, "warn");
      }
    return folderWarnings.unreadable ?? null;
  }

  async forget(part: string): Promise<void> {
    await removeFindings(this.#options.sockets, part);
    this.#reported.delete(part);
  }
}
