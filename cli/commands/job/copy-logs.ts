import { ApiError } from "../../client/api-error.ts";
import type { Attempt, Job, LogPiece, LogsOptions, Mesh } from "../../client/client.ts";
import { note, write, type Cli, type GlobalOptions } from "../../cli.ts";
import { jsonLine } from "../../output/json.ts";
import { LineMixer } from "../../output/line-mixer.ts";
import { LineTimes } from "../../output/line-times.ts";
import { nameLog } from "../../client/log-piece.ts";

/** The result of `copyLogs`. */
export interface CopiedLogs {
  /** Logs that could not be read to their end. */
  readonly lost: number;
  /** Bytes are missing amid the output. */
  readonly hasGap: boolean;
}

/**
 * Copies a job's logs to stdout and stderr as they come. If the job has one command, its bytes pass unchanged.
 * Otherwise each line begins with the name of its command, or of its component. As JSON, every piece is a line on stdout, with its data in
 * base64.
 */
export async function copyLogs(
  cli: Cli,
  { output }: Pick<GlobalOptions, "output">,
  mesh: Mesh,
  jobId: number,
  options: LogsOptions,
): Promise<CopiedLogs> {
  const writer =
    output === "json" ? jsonWriter(cli) : withTimes(textWriter(cli, mesh, jobId, options), options);
  return writePieces(mesh.logs(jobId, options), writer, (loss) => note(cli, loss));
}

/** Writes all pieces, and reports each loss once. A copy that was read to its end does not count as lost. */
export async function writePieces(
  pieces: AsyncIterable<LogPiece>,
  writer: PieceWriter,
  report: (loss: string) => void,
): Promise<CopiedLogs> {
  let lost = 0;
  const reported = new Set<string>();
  try {
    for await (const piece of pieces) {
      if (piece.kind === "lost") {
        if (!piece.fromCopy) lost++;
        const loss = describeLoss(piece);
        if (!reported.has(loss)) report(loss);
        reported.add(loss);
      }
      await writer.add(piece);
    }
  } catch (error) {
    if (!(error instanceof ApiError && error.code === "DATA_LOSS")) throw error;
    await writer.end();
    report(error.message);
    return { lost, hasGap: true };
  }
  await writer.end();
  return { lost, hasGap: false };
}

/** Puts the time before each line, if the options ask for it. */
export function withTimes(writer: PieceWriter, { timestamps }: LogsOptions): PieceWriter {
  if (timestamps !== true) return writer;
  const times = new LineTimes();
  return {
    add(piece) {
      if (piece.kind === "lost") return writer.add(piece);
      const { attempt, data, writtenAtMs } = piece;
      return writer.add({ ...piece, data: times.add(`${attempt} ${nameLog(piece)}`, data, writtenAtMs) });
    },
    end: () => writer.end(),
  };
}

export interface PieceWriter {
  add(piece: LogPiece): Promise<void>;
  end(): Promise<void>;
}

function jsonWriter(cli: Cli): PieceWriter {
  return {
    add: (piece) =>
      write(
        cli.stdout,
        jsonLine(
          piece.kind === "lost" ? piece : { ...piece, data: Buffer.from(piece.data).toString("base64") },
        ),
      ),
    end: () => Promise.resolve(),
  };
}

function textWriter(cli: Cli, mesh: Mesh, jobId: number, options: LogsOptions): PieceWriter {
  let attempt = 0;
  let job: Job | undefined;
  /** Whether each component has several commands in this attempt; a plain job has the key undefined. */
  const several = new Map<string | undefined, boolean>();
  const lines = new LineMixer(cli);
  const begin = async (number: number): Promise<void> => {
    await lines.end();
    job = await mesh.job(jobId);
    const why = job.attempts.findLast((one) => one.number < number)?.reason ?? "";
    if (attempt > 0)
      note(cli, `attempt ${number} begins${why === "" ? "" : `; the previous attempt ended: ${why}`}`);
    attempt = number;
    several.clear();
  };
  const hasSeveral = async (component: string | undefined): Promise<boolean> => {
    const id = job?.components.find(({ name }) => name === component)?.id ?? jobId;
    const { attempts = [] } = (id === jobId ? job : await mesh.job(id)) ?? {};
    return commandCount(attempts, attempt, options) > 1;
  };
  return {
    async add(piece) {
      if (piece.kind === "lost") return;
      // One component's last lines may come after the next attempt of another has begun.
      if (piece.attempt > attempt) await begin(piece.attempt);
      const { stream, command, component, data } = piece;
      if (!several.has(component)) several.set(component, await hasSeveral(component));
      const names = [options.component === undefined && component, several.get(component) && command];
      const prefix = names.filter(Boolean).join(" ");
      return prefix === "" ? write(cli[stream], data) : lines.add(stream, `[${prefix}] `, data);
    },
    end: () => lines.end(),
  };
}

function commandCount(attempts: readonly Attempt[], number: number, { commands }: LogsOptions): number {
  if (commands !== undefined) return new Set(commands).size;
  const attempt = attempts.find((one) => one.number === number);
  return attempt?.parts.reduce((sum, part) => sum + part.commands.length, 0) ?? 1;
}

export function describeLoss(piece: Extract<LogPiece, { kind: "lost" }>): string {
  const { attempt, node, reason, fromCopy } = piece;
  if (fromCopy)
    return `the output of attempt ${attempt} on node ${node} may lack the last lines: the node was lost or rebooted`;
  return `the rest of ${nameLog(piece)} (attempt ${attempt}) on node ${node} is lost: ${reason}`;
}
