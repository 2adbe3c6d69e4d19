import { unpackedMark } from "../../../model/job/upload-list.ts";
import { existsSync } from "node:fs";
import { basename, join, relative } from "node:path";
import {
  CHECKPOINT_MARK_NAME,
  LAST_SAVE_NAME,
  CODE_FOLDER_NAME,
  getsFiles,
  hasEmptyFolder,
  isWithin,
  RANK_MARK_NAME,
  REMOTE_FOLDER_NAME,
  RESUMED_FILE_NAME,
  SAVE_BEGIN_NAME,
  SETUP_LINK_NAME,
  STOP_FILE_NAME,
  tmpFolderName,
  USAGE_FOLDER_NAME,
} from "../../../launch/layout.ts";
import { hasCodeFolder } from "../../../model/job/code-folder.ts";
import { borrowsCode, isFolderOfFirstNode, SHARED_FOLDER_NAME } from "../../../launch/shared-folder.ts";
import type { WrittenFolder } from "../../artifacts/results/made-results.ts";
import type { AssignedEntry } from "../ledger.ts";
import { isLink } from "../part/job-folder.ts";
import type { PartContext } from "../part/part-context.ts";
import { planPart, type PartPlan } from "../part/part-plan.ts";

/** Exists in the attempt's folder once all inputs are in the working directory. */
export const INPUTS_MARK = "code.inputs";

/** Exists in the first node's attempt folder once other nodes may use its working directory. */
export const CODE_READY_MARK = "code.ready";

/** In the attempt's folder: the files that the job has written into its home since the mark was made. */
export const HOME_FILES_NAME = "home.files";
export const HOME_MARK = "home.mark";

/** The daemon makes these in an attempt's folder, and nobody needs them after the job's end. */
export const TRACES = [
  "hostfile",
  "hostfile.mpich",
  "mounts",
  RESUMED_FILE_NAME,
  RANK_MARK_NAME,
  CHECKPOINT_MARK_NAME,
  LAST_SAVE_NAME,
  SAVE_BEGIN_NAME,
  STOP_FILE_NAME,
  SETUP_LINK_NAME,
  INPUTS_MARK,
  CODE_READY_MARK,
  HOME_MARK,
] as const;
/** The mark of `code` and the list of its entries, which a job that starts empty has too if it inherits files. */
const CODE_RECORDS = ["code.unpacked", "code.entries", "code.entries.part"];
const DAEMON_NAMES = [...TRACES, ...CODE_RECORDS, REMOTE_FOLDER_NAME, "volume-logs", "volume-outputs"];

/** Whether the part uses the first node's copy of the code. That node alone fills, saves, lists and cleans it. */
export function isCodeLinked(entry: AssignedEntry, attemptDir: string): boolean {
  return borrowsCode(entry) && isLink(join(attemptDir, CODE_FOLDER_NAME));
}

/** Where the attempts of this node have their files. */
export type JobPlaces = Pick<PartContext, "jobsDir" | "paths" | "runAs">;

/**
 * The folders into which an attempt writes on this node. `inPlace` is a working directory outside them, or empty.
 * `ofMesh` are the paths in the attempt's folder that the job has not written, or that are listed as other folders.
 */
export function writtenFolders(places: JobPlaces, entry: AssignedEntry) {
  const {
    handle: { dir },
    launch,
    setup,
    owner,
    copies,
    projectCopies,
  } = planOnce(places, entry);
  const folders: WrittenFolder[] = [{ name: USAGE_FOLDER_NAME, path: join(dir, USAGE_FOLDER_NAME) }];
  const checkpoint = (launch.kind === "launch" && entry.spec.checkpoint && launch.checkpoint?.path) || null;
  const written = {
    dir,
    folders,
    user: setup.user,
    owner,
    checkpoint,
    inPlace: "",
    ofMesh: [] as readonly string[],
  };
  if (launch.kind === "refused") return written;

  const { logDirectory, workingDirectory, environment } = launch;
  const add = (name: string, path: string | undefined): void => void (path && folders.push({ name, path }));
  add("logs", logDirectory);
  add("work", environment["GPUMESH_JOB_TEMP"]);
  const homeFiles = join(dir, HOME_FILES_NAME);
  if (entry.attempt.keepsHomeFiles && existsSync(homeFiles)) add("home", homeFiles);
  for (const { id } of entry.spec.outputDirectories)
    add(`outputs/${id}`, environment[`GPUMESH_OUTPUT_${id}`]);

  const listsShared = !entry.attempt.omitsTmpAndShared && !isFolderOfFirstNode(entry.spec, entry.attempt);
  const ofMesh = [
    ...DAEMON_NAMES,
    tmpFolderName(entry),
    ...(listsShared ? [] : [SHARED_FOLDER_NAME]),
    ...launch.files.map(({ path }) => basename(path)),
    ...folders.map(({ path }) => relative(dir, path)),
    ...copies.map(({ target }) => relative(dir, target)),
  ];
  if (isCodeLinked(entry, dir)) return { ...written, ofMesh };
  const code = { name: CODE_FOLDER_NAME, path: join(dir, CODE_FOLDER_NAME) };
  // `joinAttemptFolder` has put this folder in the place of the link.
  if (hasEmptyFolder(entry) && entry.spec.shared && borrowsCode(entry)) folders.unshift(code);
  else if (hasCodeFolder(entry.spec))
    folders.unshift({
      ...code,
      newerThan: unpackedMark(code.path),
      ...(projectCopies.length > 0 && { except: projectCopies.map(({ path }) => path) }),
    });
  else if (hasEmptyFolder(entry))
    folders.unshift({
      ...code,
      ...(getsFiles(entry) && { newerThan: unpackedMark(code.path) }),
      except: folders.map(({ path }) => relative(code.path, path)),
    });
  else if (workingDirectory === dir) folders.unshift({ ...code, path: dir, except: ofMesh });
  const isListed = folders.some(({ path }) => isWithin(workingDirectory, path));
  return { ...written, ofMesh, inPlace: isListed ? "" : workingDirectory };
}

const PLANS_MAX = 16;
const plans = new Map<AssignedEntry, { readonly places: JobPlaces; readonly plan: PartPlan }>();

/** One request for a file, or the end of one part, asks for its folders several times. An entry's folders never change. */
function planOnce(places: JobPlaces, entry: AssignedEntry): PartPlan {
  const known = plans.get(entry);
  if (known?.places === places) return known.plan;
  const plan = planPart(places, entry);
  plans.set(entry, { places, plan });
  for (const oldest of plans.keys()) if (plans.size > PLANS_MAX) plans.delete(oldest);
  return plan;
}
