import { execFile } from "node:child_process";
import { placeholderTest } from "../../model/command-line/placeholder.ts";
import { asUser, runAs } from "./run-as.ts";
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
  const argv = ["/bin/sh", "-c", script, "sh", path];
  const [program = "", ...words] = as.kind === "user" ? asUser(as.user, argv) : argv;
  return new Promise((resolve) => {
    execFile(program, words, { env: {}, timeout: ENTER_MS_MAX }, (error) => resolve(error === null));
  });
}
