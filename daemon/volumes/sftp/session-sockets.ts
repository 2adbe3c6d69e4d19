import { once } from "node:events";
import { closeSync, openSync, readdirSync } from "node:fs";
import { readdir, rm, stat } from "node:fs/promises";
import { connect, type Socket } from "node:net";
import { uptime } from "node:os";
import { join } from "node:path";
import { hasErrorCode } from "../../../runtime/errors.ts";
import { ifExists } from "../../../runtime/if-exists.ts";
import { LOCAL_END, messagesOn } from "./session.ts";

/*
 * Sessions outlast the daemon that began them, and the next one finds them in a folder. Each has a socket of its name there, and
 * an empty file SESSION.JOB, or SESSION.JOB.ATTEMPT.PID if it serves that attempt's working directory.
 */

export interface NotedSession {
  readonly note: string;
  readonly session: string;
  readonly job: number;
  readonly part: string | null;
  readonly pid: number;
}

export function sessionsFolder(dataFolder: string): string {
  return join(dataFolder, "sftp");
}

export function listSessions(folder: string): readonly NotedSession[] {
  try {
    return readdirSync(folder).flatMap((note) => {
      const [session = "", job, attempt, pid] = note.split(".");
      const part = attempt === undefined ? null : `${job}.${attempt}`;
      return job === undefined ? [] : { note, session, job: Number(job), part, pid: Number(pid) };
    });
  } catch (error) {
    if (hasErrorCode(error, "ENOENT")) return [];
    throw error;
  }
}

/** Takes the place of the session's earlier connection. Null if the session has ended. */
export async function connectToSession(folder: string, session: string): Promise<Socket | null> {
  try {
    // The whole path may be too long for a socket.
    const sockets = openSync(folder, "r");
    const socket = connect(`/proc/self/fd/${sockets}/${session}`);
    await once(socket, "connect").finally(() => closeSync(sockets));
    return socket;
  } catch (error) {
    if (hasErrorCode(error, "ENOENT", "ECONNREFUSED")) return null;
    throw error;
  }
}

/** Its sftp-server carries out the requests that it has received, and exits. */
export async function endSession(folder: string, { session, note }: NotedSession): Promise<void> {
  const socket = await connectToSession(folder, session);
  if (socket === null) await rm(join(folder, note), { force: true });
  else messagesOn(socket).resume().write(LOCAL_END);
}

/** Removes those from before the machine's boot. */
export async function removeStaleSockets(folder: string): Promise<void> {
  const bootedAt = Date.now() - uptime() * 1_000;
  for (const name of await readdir(folder)) {
    const found = await ifExists(stat(join(folder, name)));
    if (found !== null && found.mtimeMs < bootedAt) await rm(join(folder, name), { force: true });
  }
}
