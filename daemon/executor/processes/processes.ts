/** What `/proc` says about processes. Each read expects that the process may be gone by then. */
import { closeSync, openSync, readdirSync, readFileSync, readSync, statSync } from "node:fs";
import { hasErrorCode } from "../../../runtime/errors.ts";
import { findUser } from "../run-as.ts";

export interface ProcessStat {
  readonly pid: number;
  /** One letter of proc_pid_stat(5); Z is a process that has ended and waits to be reaped. */
  readonly state: string;
  readonly parent: number;
  readonly session: number;
  /** Clock ticks after boot; with the pid it names one process of this boot. */
  readonly startTime: number;
  /** CPU time, in clock ticks, of the process and of those of its children that have ended. */
  readonly cpuTicks: number;
  /** A thread of the kernel, which runs no program. */
  readonly isOfKernel: boolean;
}

/** The same on every Linux that Node runs on. */
export const TICK_MS = 10;
/** In the flags of a process: proc_pid_stat(5) and include/linux/sched.h. */
const PF_KTHREAD = 0x20_0000;

/** Undefined if there is no such process, or only its zombie. */
export function liveProcess(pid: number): ProcessStat | undefined {
  try {
    const stat = parseStat(readStat(pid));
    return stat.state === "Z" || stat.state === "X" ? undefined : stat;
  } catch (error) {
    if (isGone(error)) return undefined;
    throw error;
  }
}

/** The file has a name of at most 64 bytes and about 50 numbers, and one read gives all of it. */
const statBuffer = Buffer.alloc(4_096);

/** A search reads this file of every process, and `readFileSync` would allocate buffers for each. */
function readStat(pid: number): string {
  const file = openSync(`/proc/${pid}/stat`, "r");
  try {
    return statBuffer.toString("latin1", 0, readSync(file, statBuffer));
  } finally {
    closeSync(file);
  }
}

/** Is the process `pid` that started at `startTime` still there? */
export function isAlive(pid: number, startTime: number): boolean {
  return liveProcess(pid)?.startTime === startTime;
}

/** The second field is the program's name in parentheses, which itself may hold spaces, parentheses and newlines. */
export function parseStat(text: string): ProcessStat {
  const nameEnd = text.lastIndexOf(")");
  const fields = text.slice(nameEnd + 2).split(" ", 20);
  const [state, parent, session, startTime] = [fields[0], fields[1], fields[3], fields[19]];
  if (nameEnd < 0 || state === undefined || session === undefined || startTime === undefined) {
    throw new Error(`cannot parse /proc/PID/stat: ${JSON.stringify(text)}`);
  }
  const cpuTicks = fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0);
  const numbers = {
    parent: Number(parent),
    session: Number(session),
    startTime: Number(startTime),
    cpuTicks,
  };
  return {
    pid: Number.parseInt(text, 10),
    state,
    ...numbers,
    isOfKernel: (Number(fields[6]) & PF_KTHREAD) !== 0,
  };
}

/** CPU time of these processes, and of those of their children that have ended. */
export function cpuMsOf(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + (liveProcess(pid)?.cpuTicks ?? 0) * TICK_MS, 0);
}

/** Live processes of a session, and those that they have started in other sessions. */
export function sessionMembers(session: number): readonly number[] {
  const processes = allPids().flatMap((pid) => liveProcess(pid) ?? []);
  const members = new Set(processes.filter((each) => each.session === session).map(({ pid }) => pid));
  // Parents come before their children.
  for (const { pid, parent } of processes.toSorted((a, b) => a.startTime - b.startTime || a.pid - b.pid))
    if (members.has(parent)) members.add(pid);
  return [...members];
}

/** The command line of a process for display, at most `charactersMax` long. */
export function commandLine(pid: number, charactersMax = 200): string {
  try {
    const words = readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0").join(" ").trim();
    return (words || readFileSync(`/proc/${pid}/comm`, "utf8").trim()).slice(0, charactersMax);
  } catch (error) {
    if (isGone(error) || isForbidden(error)) return "";
    throw error;
  }
}

/** The name of the user that a process runs as, or its number if it has no name; undefined if the process is gone. */
export function userOf(pid: number): string | undefined {
  try {
    const uid = String(statSync(`/proc/${pid}`).uid);
    return findUser(uid)?.name ?? uid;
  } catch (error) {
    if (isGone(error)) return undefined;
    throw error;
  }
}

/** Sends a signal, or none for 0. False if the process is gone. */
export function sendSignal(pid: number, signal: NodeJS.Signals | 0): boolean {
  // 0 and numbers below it mean process groups, also our own.
  if (pid <= 0) throw new Error(`no signal may be sent to pid ${pid}`);
  try {
    return process.kill(pid, signal);
  } catch (error) {
    if (isGone(error)) return false;
    throw error;
  }
}

/**
 * Kills all processes that `find` names, however fast they fork. It first suspends them until no other one appears, so
 * that none can start another while the first ones die. If a process ended before it was suspended, its number may have
 * gone to a process of others. That process is resumed.
 */
export async function killAll(find: () => readonly number[] | Promise<readonly number[]>): Promise<void> {
  const held = new Set<number>();
  let members = await find();
  for (let rounds = 0; rounds < HOLD_ROUNDS_MAX && members.some((pid) => !held.has(pid)); rounds += 1) {
    for (const pid of members) if (!held.has(pid) && sendSignal(pid, "SIGSTOP")) held.add(pid);
    members = await find();
  }
  for (const pid of members) sendSignal(pid, "SIGKILL");
  for (const pid of held) if (!members.includes(pid)) sendSignal(pid, "SIGCONT");
}

const HOLD_ROUNDS_MAX = 100;

export function allPids(): readonly number[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .map(Number);
}

/** Whether a file or process was not there (any more). */
export function isGone(error: unknown): boolean {
  return hasErrorCode(error, "ENOENT", "ESRCH", "ENOTDIR");
}

export function isForbidden(error: unknown): boolean {
  return hasErrorCode(error, "EACCES", "EPERM");
}
