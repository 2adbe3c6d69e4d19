import { execFile } from "node:child_process";
import { constants } from "node:fs";
import { lchown, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { errorMessage } from "../../../../runtime/errors.ts";
import { SETUP_LINK_NAME } from "../../../../launch/layout.ts";
import type { PartLaunch } from "../../../../launch/launch.ts";
import { asUser, runAs, type User } from "../../../executor/run-as.ts";
import { FileSystemHangs } from "../../../guarded-fs/file-child.ts";
import { files } from "../../../guarded-fs/files.ts";
import { moveFromJobFolder, moveToJobFolder } from "../job-folder.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import { makeSetupsFolder } from "../code-setup/setups-folder.ts";
import { cleanUp } from "./clean-up.ts";
import { READY, readyUnless, type PreparationHook } from "./hook.ts";
import { runScript } from "./run-script.ts";
import { whyUnusable } from "../../../executor/mesh-account.ts";

/** The executor's records, and the job's folders and files. */
export function filesOf(
  { executor, log }: Pick<PartContext, "executor" | "log">,
  { handle, setup, owner, jobFolder, tmpName }: PartPlan,
  launch: PartLaunch,
): PreparationHook {
  const moveBack = (): void => {
    if (jobFolder !== undefined) moveFromJobFolder(handle.dir, jobFolder);
  };
  return {
    begin: async ({ spec, job }) => {
      try {
        const as = runAs(setup.user);
        const unusable = as.kind === "user" && as.user.isOfMesh ? await whyUnusable(as.user) : null;
        if (unusable !== null) return readyUnless(unusable);
        await executor.openPart(handle, setup);
        if (jobFolder !== undefined) moveToJobFolder(handle.dir, jobFolder);
        if (launch.setup !== null || spec.checkpoint !== undefined)
          await makeSetupsFolder(dirname(dirname(handle.dir)), owner);
        const home = as.kind === "user" ? [as.user.home] : [];
        // A command that starts on a file system that hangs could be neither watched nor ended.
        for (const path of [launch.workingDirectory, ...home, ...launch.directories])
          await files.mustAnswer(path);
        if (as.kind === "user" && spec.account !== undefined)
          await makeCommonFolders(as.user, launch, `/${spec.workspace}/${spec.experiment}`, job);
        if (as.kind === "user") await makeFor(as.user, setup.user, launch);
        else await make(launch);
        return READY;
      } catch (error) {
        return readyUnless(errorMessage(error));
      }
    },
    // The next attempt may need the name as soon as this one has reported its end.
    save: async () => {
      moveBack();
      return null;
    },
    end: async () => {
      moveBack();
      // While it is there, its target counts as in use.
      await rm(join(handle.dir, SETUP_LINK_NAME), { force: true });
      await cleanUp(handle.dir, tmpName, setup.user, log);
    },
  };
}

async function make({ directories, files: own }: PartLaunch): Promise<void> {
  await Promise.all(directories.map((directory) => files.makeFolder(directory)));
  await Promise.all(own.map(({ path, content, mode }) => writeFile(path, content, { mode })));
}

/** Makes $0 and its parents. Each gets the mode of the folder that it is in, if others may write there. */
const INHERIT_MODE = `make() {
  [ ! -d "$1/" ] || return
  make "\${1%/*}"
  mode=$(find "\${1%/*}/" -maxdepth 0 -perm /022 -printf %m)
  mkdir \${mode:+-m "$mode"} -- "$1"
}
make "$0" 2>/dev/null; exec "$@"`;

/**
 * Jobs of several users write below PREFIX/WORKSPACE/EXPERIMENT, so the first must not close that folder to the others.
 * `makeFor` explains a folder that cannot be made.
 */
async function makeCommonFolders(
  user: User,
  { directories }: PartLaunch,
  common: string,
  job: number,
): Promise<void> {
  const folders = directories.flatMap((path) => {
    const start = path.indexOf(`${common}/${job}/`);
    return start < 0 ? [] : [path.slice(0, start) + common];
  });
  for (const folder of new Set(folders))
    await files
      .makeFolder(folder, asUser(user, ["/bin/sh", "-c", INHERIT_MODE, folder]))
      .catch(() => undefined);
}

/**
 * The job's own user makes the job's folders. So the folders are where that user may write, and a link that the user
 * has made cannot lead root elsewhere. The files are directly in the attempt folder, which root has made.
 */
async function makeFor(
  user: User,
  userName: string | undefined,
  { directories, files: own }: PartLaunch,
): Promise<void> {
  const makeAll = async (): Promise<void> => {
    // One process makes all those whose file system cannot hang.
    const local = directories.filter((directory) => files.ownPath(directory) !== null);
    const fault = local.length === 0 ? null : await runScript('exec mkdir -p -- "$@"', local, userName);
    if (fault !== null) throw new Error(fault);
    const others = directories.filter((directory) => !local.includes(directory));
    await Promise.all(others.map((directory) => files.makeFolder(directory, asUser(user, []))));
  };
  await makeAll().catch(async (error: unknown) => {
    if (error instanceof FileSystemHangs) throw error;
    const closed = await closedFolder(user, directories);
    const said = errorMessage(error);
    const why = closed === "" ? said : `no permission to enter ${closed}. Run: chmod o+x ${closed}`;
    throw new Error(`user ${user.name} cannot create the job's folders: ${why}`);
  });
  const flag = constants.O_WRONLY | constants.O_CREAT | constants.O_TRUNC | constants.O_NOFOLLOW;
  for (const { path, content, mode } of own) {
    await writeFile(path, content, { mode, flag });
    await lchown(path, user.uid, user.gid);
  }
}

/** The first folder on the way to these that the user may not enter; empty if there is none. */
async function closedFolder(user: User, directories: readonly string[]): Promise<string> {
  const onTheWay = directories.flatMap((path) =>
    path.split("/").map((_, depth, names) => names.slice(0, depth + 1).join("/") || "/"),
  );
  const script =
    'for folder; do if [ -d "$folder" ] && ! [ -x "$folder" ]; then printf %s "$folder"; exit; fi; done';
  const [program = "", ...words] = asUser(user, ["/bin/sh", "-c", script, "sh", ...new Set(onTheWay)]);
  const { stdout } = await promisify(execFile)(program, words, { env: {} });
  return stdout;
}
