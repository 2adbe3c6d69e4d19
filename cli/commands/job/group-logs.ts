import { ApiError } from "../../client/api-error.ts";
import type { Job, LogsOptions, Mesh } from "../../client/client.ts";
import { note, write, type Cli, type GlobalOptions } from "../../cli.ts";
import { jsonLine } from "../../output/json.ts";
import { LineMixer } from "../../output/line-mixer.ts";
import { isRefusedAsSweep } from "./choice/job-words.ts";
import { withTimes, writePieces, type CopiedLogs, type PieceWriter } from "./copy-logs.ts";
import { jobName } from "./describe-job.ts";
import { defined } from "../../../model/defined.ts";

const MEMBERS_AT_ONCE = 64;

interface GroupOptions extends LogsOptions {
  /** Throws if the options do not fit this job. */
  readonly check: (job: Job) => Promise<void>;
  /** The jobs of which only the main component is meant, with its name. */
  readonly components?: ReadonlyMap<number, string>;
}

/** A job, the tasks of an array, or the trials of a sweep. */
interface Group {
  list(): Promise<readonly Job[]>;
  /** Yields whenever a member may have started, until all have ended. */
  watch(): AsyncIterable<unknown>;
}

/**
 * Copies the logs of jobs, arrays and sweeps. Each line begins with its job: `[12_7] `, and with the command if there are
 * several. Without `follow`, the jobs come one after the other.
 */
export async function copyGroupLogs(
  cli: Cli,
  { output }: Pick<GlobalOptions, "output">,
  mesh: Mesh,
  ids: readonly number[],
  { check, components, ...options }: GroupOptions,
): Promise<CopiedLogs> {
  let [lost, hasGap, hasStarted] = [0, false, false];
  const left = new AbortController();
  const signal = options.signal ? AbortSignal.any([options.signal, left.signal]) : left.signal;
  const lines = new LineMixer(cli);
  const copy = async (member: Job): Promise<void> => {
    await check(member);
    hasStarted = true;
    const writer =
      output === "json" ? jsonLines(cli, member) : withTimes(prefixedLines(lines, member), options);
    const report = (text: string): void => note(cli, `${jobName(member)}: ${text}`);
    const newest = member.attempts.at(-1)?.number ?? 0;
    if (options.attempt === undefined && newest > 1)
      report(`has had ${newest} attempts; to see an earlier one, add --attempt ${newest - 1}`);
    try {
      const asked = { ...options, ...defined({ component: components?.get(member.id) }), signal };
      const copied = await writePieces(mesh.logs(member.id, asked), writer, report);
      lost += copied.lost;
      hasGap ||= copied.hasGap;
    } catch (error) {
      const isOfThisTask =
        error instanceof ApiError && ["NOT_FOUND", "FAILED_PRECONDITION"].includes(error.code);
      if (!isOfThisTask) throw error;
      report(error.message);
      lost += 1;
    }
  };
  const waiting = ids.values();
  const copyWaiting = async (): Promise<void> => {
    for (const id of waiting) {
      const group = await findGroup(mesh, id, signal);
      if (options.follow === true) await followMembers(group, copy);
      else for (const member of await startedMembers(group)) await copy(member);
    }
  };
  try {
    await Promise.all(Array.from({ length: options.follow === true ? MEMBERS_AT_ONCE : 1 }, copyWaiting));
  } finally {
    left.abort();
  }
  if (!hasStarted) note(cli, "there is no output: no such job has started");
  return { lost, hasGap };
}

/** The job or array of this number; null for a sweep. */
export function findJob(mesh: Mesh, id: number): Promise<Job | null> {
  return mesh.job(id).catch((error: unknown) => {
    if (isRefusedAsSweep(error, id)) return null;
    throw error;
  });
}

async function findGroup(mesh: Mesh, id: number, signal: AbortSignal): Promise<Group> {
  const job = await findJob(mesh, id);
  if (job === null)
    return {
      list: async () => (await mesh.jobs({ sweep: id })).jobs,
      watch: () => mesh.watchSweep(id, { signal }),
    };
  return {
    list: async () => (job.array === null ? [await mesh.job(id)] : (await mesh.jobs({ array: id })).jobs),
    watch: () => mesh.watch(id, { signal }),
  };
}

/** Copies each member from its start on, until the group has ended. */
async function followMembers(group: Group, copy: (member: Job) => Promise<void>): Promise<void> {
  const begun = new Set<number>();
  const copying = new Set<Promise<void>>();
  let failure: { readonly error: unknown } | null = null;
  for await (const _ of group.watch()) {
    for (const member of await startedMembers(group)) {
      if (begun.has(member.id)) continue;
      begun.add(member.id);
      while (copying.size >= MEMBERS_AT_ONCE) await Promise.race(copying);
      const work = copy(member)
        .catch((error: unknown) => void (failure ??= { error }))
        .finally(() => copying.delete(work));
      copying.add(work);
    }
    if (failure !== null) break;
  }
  await Promise.all(copying);
  rethrow(failure);
}

function rethrow(failure: { readonly error: unknown } | null): void {
  if (failure !== null) throw failure.error;
}

async function startedMembers(group: Group): Promise<readonly Job[]> {
  const jobs = await group.list();
  return jobs.filter(({ startedAtMs }) => startedAtMs > 0).toSorted((a, b) => a.id - b.id);
}

function jsonLines(cli: Cli, member: Job): PieceWriter {
  return {
    add: (piece) => {
      const sent =
        piece.kind === "lost" ? piece : { ...piece, data: Buffer.from(piece.data).toString("base64") };
      return write(cli.stdout, jsonLine({ jobId: member.id, ...sent }));
    },
    end: () => Promise.resolve(),
  };
}

function prefixedLines(lines: LineMixer, member: Job): PieceWriter {
  const commands = new Set(member.attempts.at(-1)?.parts.flatMap((part) => part.commands));
  const prefixes = new Set<string>();
  return {
    async add(piece) {
      if (piece.kind === "lost") return;
      const { stream, command, component, data } = piece;
      const prefix =
        component === undefined
          ? `[${jobName(member)}${commands.size > 1 ? ` ${command}` : ""}] `
          : `[${member.id}+${component} ${command}] `;
      prefixes.add(prefix);
      await lines.add(stream, prefix, data);
    },
    end: () => lines.end(prefixes),
  };
}
