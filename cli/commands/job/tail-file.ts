import { setTimeout as sleep } from "node:timers/promises";
import { ApiError } from "../../client/api-error.ts";
import type { Job, JobFile, Mesh } from "../../client/client.ts";
import { tailStart } from "../../client/tail-start.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { BULK_BYTES_MIN, note, print, requireOwnProcess, type Cli } from "../../cli.ts";

const LOOK_EVERY_MS = 1_000;
const ENDED: ReadonlySet<string> = new Set(["succeeded", "failed", "cancelled"]);

export interface TailOptions {
  readonly lines: number;
  /** Go on as the file grows, until the job has ended or the signal aborts. */
  readonly follow: boolean;
  /** 0 if the mesh has not named it. */
  readonly attempt: number;
  /** With `follow`: after a restart of the job, go on with the same file of the next attempt. */
  readonly crossesAttempts: boolean;
  readonly signal: AbortSignal;
}

/** A file, and how much of it is printed. */
interface Position {
  readonly attempt: number;
  readonly file: JobFile;
  offset: number;
}

/** Prints the last lines of a file that a job has written. */
export async function tailFile(
  cli: Cli,
  mesh: Mesh,
  id: number,
  file: JobFile,
  { lines, follow, attempt, crossesAttempts, signal }: TailOptions,
): Promise<void> {
  let position: Position = { attempt, file, offset: await startOf(cli, mesh, id, file, { lines, attempt }) };
  const printRest = async (): Promise<void> => {
    for await (const piece of mesh.readJobFile(id, position.file, { ...position, tail: true })) {
      if (signal.aborted) return;
      position.offset += piece.length;
      await print(cli, piece);
    }
  };
  if (!follow) return printRest();

  const incomplete: number[] = [];
  let isOver = false;
  while (!signal.aborted) {
    // Asked first: what the job wrote before its end is then still printed.
    const job = await mesh.job(id);
    const hasEnded = ENDED.has(job.state);
    if (!isOver) {
      isOver = crossesAttempts && hasLeft(job, position.attempt);
      await printRest().catch((error: unknown) => {
        if (!(error instanceof ApiError) || !crossesAttempts) throw error;
        if (isOver) {
          note(cli, `cannot read the rest of attempt ${position.attempt}: ${error.message}`);
          incomplete.push(position.attempt);
        } else if (hasEnded || error.code !== "UNAVAILABLE") throw error;
      });
    }
    const next = isOver ? await findSuccessor(mesh, job, position) : null;
    if (next !== null) {
      note(cli, `attempt ${next.attempt} begins; its ${file.path} follows from the start`);
      position = next;
      isOver = false;
    } else if (hasEnded) break;
    else await sleep(LOOK_EVERY_MS, undefined, { signal }).catch(() => undefined);
  }
  if (incomplete.length > 0 && !signal.aborted)
    throw new CliError(`the output may lack the last lines of attempt ${incomplete.join(", ")}`, EXIT.failed);
}

/** Whether the job has gone on to a later attempt, or waits for one. */
function hasLeft({ state, attempts }: Job, attempt: number): boolean {
  return attempt > 0 && (state === "queued" || attempts.some(({ number }) => number > attempt));
}

/** The same path in the first later attempt that has it, if possible on the same node of the gang. */
async function findSuccessor(mesh: Mesh, job: Job, { attempt, file }: Position): Promise<Position | null> {
  const { parts = [] } = job.attempts.find(({ number }) => number === attempt) ?? {};
  const index = parts.findIndex(({ node }) => node === file.node);
  for (const later of job.attempts) {
    if (later.number <= attempt || later.startedAtMs === 0) continue;
    const { files } = await mesh.jobFiles(job.id, { attempt: later.number });
    const { node } = later.parts[index] ?? later.parts[0] ?? {};
    const found = files.find((one) => one.path === file.path && one.node === node);
    if (found !== undefined) return { attempt: later.number, file: found, offset: 0 };
  }
  return null;
}

/** As `tail`, this has no limit. */
function startOf(
  cli: Cli,
  mesh: Mesh,
  id: number,
  file: JobFile,
  { lines, attempt }: Pick<TailOptions, "lines" | "attempt">,
): Promise<number> {
  async function* open(fromEnd: number) {
    let offset = Math.max(0, file.size + fromEnd);
    if (file.size - offset >= BULK_BYTES_MIN) requireOwnProcess(cli);
    for await (const data of mesh.readJobFile(id, file, { attempt, offset, tail: true })) {
      yield { offset, data };
      offset += data.length;
    }
  }
  return tailStart(open, lines, { bytesMax: Infinity });
}
