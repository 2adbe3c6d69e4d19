import { quoteWord, userLine } from "../../../launch/shell.ts";
import type { ReportedExit } from "../../../model/job/job.ts";
import { serverAddress } from "../../../model/job/server.ts";
import type { PartActivity } from "../../../proto/gen/gpumesh/v1/PartActivity.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import { every } from "../../../runtime/periodic.ts";
import type { CommandLog } from "../../artifacts/logs/output-file.ts";
import type { AssignedEntry } from "../ledger.ts";
import { readTail } from "./command-exit.ts";
import type { PartContext } from "./part-context.ts";
import type { PartSecrets } from "./part-secrets.ts";
import { checkServer } from "./ready-check.ts";

/** The name of the command that repeats a job's `ready.command` until it succeeds. A restarted daemon adopts it. */
export const READY_COMMAND = "ready";

const CHECK_EVERY_MS = 500;
const LAST_LINES_MAX = 3;
const LINE_LENGTH_MAX = 200;

interface WatchedServer {
  readonly entry: AssignedEntry;
  readonly secrets: Pick<PartSecrets, "awaitMask">;
  readonly exits: { get(command: string): ReportedExit | undefined };
  readonly isEnding: boolean;
  logs(): readonly CommandLog[];
  runRemote(name: string, commandLine: string): Promise<void>;
}

/** Checks a server on its first node until it is ready. The leader keeps the result and the limit, so a restarted daemon just checks again. */
export class ReadyWatch {
  /** For the leader; null before the first check, and in a part that is not checked. */
  status: Pick<PartActivity, "isReady" | "readyFailure"> | null = null;
  readonly #context: Pick<PartContext, "log" | "onActivity">;
  readonly #server: WatchedServer;
  #hasBegun = false;

  constructor(context: Pick<PartContext, "log" | "onActivity">, server: WatchedServer) {
    this.#context = context;
    this.#server = server;
  }

  /** Safe to repeat. */
  begin(signal: AbortSignal): void {
    const { job, spec, attempt, partIndex } = this.#server.entry;
    const { ready } = spec;
    if (ready === undefined || partIndex !== 0 || this.#hasBegun) return;
    this.#hasBegun = true;
    const check = async (): Promise<void> => {
      if (this.#server.isEnding) return stop();
      const failure = await (typeof ready === "string"
        ? checkServer(serverAddress(attempt), ready)
        : this.#checkCommand(ready.command));
      if (failure !== null) {
        this.status = { readyFailure: `${failure}; ${await this.#quoteOutput().catch(errorMessage)}` };
        return;
      }
      stop();
      this.status = { isReady: true };
      this.#context.onActivity?.();
    };
    const onError = (error: unknown): void =>
      this.#context.log(`cannot check whether job ${job} is ready: ${errorMessage(error)}`, "warn");
    const stop = every(CHECK_EVERY_MS, check, { signal, onError });
  }

  async #checkCommand(command: string): Promise<string | null> {
    const exit = this.#server.exits.get(READY_COMMAND);
    if (exit?.code === 0 && exit.endedBy === "itself") return null;
    if (exit !== undefined) return `its ready command was ended with code ${exit.code}`;
    const line = userLine({ ...this.#server.entry.spec, detectBash: true }, command);
    const loop = `until /bin/sh -c ${quoteWord(line)} >/dev/null 2>&1; do sleep 1; done`;
    return this.#server.runRemote(READY_COMMAND, loop).then(
      () => "its ready command has not succeeded",
      (error: unknown) => `its ready command cannot start: ${errorMessage(error)}`,
    );
  }

  /** The last lines of its first task's standard output and standard error. */
  async #quoteOutput(): Promise<string> {
    const [log] = this.#server.logs();
    const mask = await this.#server.secrets.awaitMask();
    if (log === undefined || mask === null) return "its output cannot be quoted";
    const tails = await Promise.all(
      [log.stdoutPath, log.stderrPath].map((stderrPath) => readTail({ ...log, stderrPath }, mask)),
    );
    const lines = tails.flatMap((tail) => (tail.match(/\S[^\r\n]*/g) ?? []).slice(-LAST_LINES_MAX));
    const quoted = lines.map((line) => JSON.stringify(line.slice(0, LINE_LENGTH_MAX)));
    return quoted.length === 0 ? "it has printed nothing" : `its last lines: ${quoted.join(", ")}`;
  }
}
