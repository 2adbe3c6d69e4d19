// A read error on a node's folder ends its session, as in `observeSession`. The node that mounts learns why when it asks for
// the session again, and its helper's log keeps that until the attempt ends.
import { join } from "node:path";
import { readDisposable, writeDisposable } from "../../../runtime/node-files.ts";
import { parseFileEvents, type SessionTap } from "./file-events.ts";
import { openServedDisk } from "./served-disk.ts";
import { SessionObserver } from "./session-observer.ts";

const READ_ERROR = /\S+: cannot read .*: I\/O error on its disk$/m;

interface GuardedSession {
  readonly sockets: string;
  readonly session: string;
  /** Of sftp-server. */
  readonly cwd: string;
  /** Ends the session before the present reply is sent. */
  readonly abort: () => void;
}

/** @param folder relative to `cwd`; empty if requests name absolute paths */
export function guardVolume(folder: string, { sockets, session, cwd, abort }: GuardedSession): SessionTap {
  const root = folder === "" ? "/" : join(cwd, folder);
  const observer = new SessionObserver(folder, openServedDisk(root), ({ unreadable: [path] = [] }) => {
    if (path === undefined) return;
    writeDisposable(notePath(sockets, session), join(root, path));
    abort();
  });
  const events = parseFileEvents((event) => observer.take(event));
  const parse = (direction: keyof SessionTap) => (bytes: Buffer) => {
    try {
      events[direction](bytes);
    } catch {
      // A malformed packet, or a read error that cannot be noted. The other sessions of this process go on.
      abort();
    }
  };
  return { requests: parse("requests"), replies: parse("replies") };
}

/** Undefined unless a read error has ended the session. */
export function describeReadError(sockets: string, session: string): string | undefined {
  const describe = (path: string): string =>
    `cannot read ${path.replaceAll(/\s/g, " ")}: I/O error on its disk`;
  return readDisposable(notePath(sockets, session), describe);
}

/** The line in which a mount's helper has passed on `describeReadError`, after the node's name. */
export function findReadError(helperLog: string): string | undefined {
  return READ_ERROR.exec(helperLog)?.[0];
}

/** Without a dot, so that `listSessions` passes over it. */
function notePath(sockets: string, session: string): string {
  return join(sockets, `${session}-unreadable`);
}
