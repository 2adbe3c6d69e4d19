import type { User } from "../../executor/run-as.ts";

/** The user as whom this process acts now; null for the daemon's own. */
let acting: number | null = null;

/**
 * From now on this worker process has the file permissions of a job's user, so no link in the job's folder leads it further
 * than the job itself gets. Its real user stays root, so that user can neither signal nor trace it (kill(2), ptrace(2)).
 * The change holds for all threads: such a worker makes only synchronous calls.
 */
export function actAs({ name, uid, gid, isOfMesh }: User): void {
  if (isOfMesh === true) process.setgroups?.([gid]);
  else (process as unknown as { initgroups(user: string, group: number): void }).initgroups(name, gid);
  process.setegid?.(gid);
  process.seteuid?.(uid);
  acting = uid;
}

/** For the block store, which is closed to the users of jobs. */
export function withDaemonRights<T>(work: () => T): T {
  const user = acting;
  if (user === null) return work();
  process.seteuid?.(0);
  acting = null;
  try {
    return work();
  } finally {
    process.seteuid?.(user);
    acting = user;
  }
}
