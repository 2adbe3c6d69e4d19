import { placeholderTest } from "../../model/command-line/placeholder.ts";
import { startProgram } from "./fork-server/fork-server.ts";
import { dropPrivileges, runAs } from "./run-as.ts";
import { files } from "../guarded-fs/files.ts";

const ENTER_MS_MAX = 2_000;
const ENTER = 'cd -- "$1"';

/** @param user undefined for the daemon's own */
export function mayEnter(path: string, user: string | undefined): Promise<boolean> {
  return succeeds(ENTER, path, user);
}

/** Whether a job of this user could run in place in the folder. */
export function mayStartIn(path: string, user: string | undefined): Promise<boolean> {
  return succeeds(`${ENTER} && ! ${placeholderTest(".")}`, path, user);
}

async function succeeds(script: string, path: string, user: string | undefined): Promise<boolean> {
  const as = runAs(user);
  if (as.kind === "refused" || !path.startsWith("/")) return false;
  // On a file system that hangs, the child below could not be ended.
  const found = await files.look(path).catch(() => null);
  if (found === null || found.isFile) return false;
  const rights = as.kind === "user" ? dropPrivileges(as.user) : [];
  const program = startProgram({ argv: [...rights, "/bin/sh", "-c", script, "sh", path], env: {} });
  await program.started;
  // No answer is not a "no".
  const late = (): void =>
    program.kill("SIGTERM", new Error(`${path} has not answered for ${ENTER_MS_MAX} ms`));
  // After a stall of this process, timers come before the answer that is there already.
  using _ = setTimeout(() => setImmediate(late), ENTER_MS_MAX);
  return (await program.ended).code === 0;
}
