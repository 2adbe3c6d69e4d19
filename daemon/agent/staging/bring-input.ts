import { hash } from "node:crypto";
import { chown, mkdir, stat, statfs } from "node:fs/promises";
import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import { errorMessage } from "../../../runtime/errors.ts";
import type { ResultPart } from "../../../model/job/results.ts";
import type { MaskedValues } from "../../../model/secrets/masked-values.ts";
import { Interrupted } from "../../../transfer/faults.ts";
import { LIST_TREE, TREE_CHANGES_NAME } from "../../artifacts/results/find-files.ts";
import type { JobStorage, WantedInput } from "../part/job-storage.ts";
import { runScript } from "../part/hooks/run-script.ts";
import { READY, readyUnless, type Readiness } from "../part/hooks/hook.ts";
import { CallError, callErrorOf } from "../../mesh/call-error.ts";
import { runAs } from "../../executor/run-as.ts";
import type { Directory } from "../../mesh/members/directory.ts";
import { resultSources } from "../../mesh/members/preferred.ts";
import { removeFolder } from "../../artifacts/remove-folder.ts";
import { keptFreeBytes, neighboursBytes } from "../../artifacts/trees/block-store.ts";
import { isDiskFull, type Transfers } from "../../artifacts/streams/transfers.ts";
import { screenInput } from "./screen-input.ts";

interface Mesh extends Pick<JobStorage, "withSpace"> {
  readonly directory: Directory;
  readonly transfers: Pick<Transfers, "copy" | "measure">;
  /** A folder that all users can pass through, and whose old entries are removed. */
  readonly drafts: string;
  /** What the user of the job `reader` must not see; null if both jobs are of one user. Throws a CallError. */
  readonly askMaskedValues: (job: number, reader: number) => Promise<MaskedValues | null>;
}

// $1 is the staging folder: one node's files arrive in `part`, and are merged into `task`, and each task's into `all`.
// $2 is the working directory. With these options cp makes hard links, and writes through no symbolic link.
const OVERLAY = "cp -RPlT --remove-destination";
const BEGIN = `rm -rf "$1" && mkdir -m 700 "$1" && mkdir "$1/all" && : >"$1/changes"`;
/** The daemon writes nothing inside a user's folder, so the user takes the download from $3. */
const TAKE_PART = `rm -rf "$1/part" && mv -T "$3/code" "$1/part"`;
/** Each part lists its own removals under the same name, so the lists are joined before the files are merged. */
const TAKE_CHANGES = `list="$1/part/${TREE_CHANGES_NAME}"
[ ! -f "$list" ] || { sort -zu -o "$1/changes" "$1/changes" "$list" && rm -f "$list"; }`;
/** The newest version wins: after a restore, each node also has old versions of the files that other nodes rewrite. */
const MERGE_PART = `${OVERLAY} --update "$1/part" "$1/task"`;
const MERGE_TASK = `${OVERLAY} --update "$1/task" "$1/all" && rm -rf "$1/task"`;
/** Fails at a file that an earlier task wrote with other contents. */
const CHECK_TASK = String.raw`cd "$1/task" &&
find . -name __pycache__ -prune -o -type f -exec sh -c '
  for file; do
    if [ -f "../all/$file" ] && ! cmp -s "$file" "../all/$file"; then
      printf "several tasks wrote different versions of %s\n" "$file" >&2
      exit 1
    fi
  done' sh {} +`;
const HAS_FILES = `grep -qzv '^=' "$1/changes" || [ -n "$(ls -A "$1/all")" ]`;
const FINISH = `cd "$2" || exit
if [ -s "$1/changes" ]; then
  ${LIST_TREE} | comm -z -12 - "$1/changes" | sort -zr | cut -zc2- | xargs -0r rm -df 2>/dev/null
  sed -zn 's/^+//p' "$1/changes" | xargs -0r mkdir -p -- || exit
fi
${OVERLAY} "$1/all" "$2"`;

/** Lays the files that another job wrote into its working directory, on all of its nodes, over the folder. */
export async function bringInput(mesh: Mesh, wanted: WantedInput, signal: AbortSignal): Promise<Readiness> {
  const {
    input: { job, parts },
    folder,
    user,
  } = wanted;
  const staging = `${folder}.staging`;
  const run = async (script: string, draft = ""): Promise<void> => {
    const fault = await runScript(script, [staging, folder, draft], user, signal);
    if (fault !== null) throw new Error(fault);
  };
  if (parts.length === 0) return gone(job, "they were removed");
  try {
    await run(BEGIN);
    const tasks = Map.groupBy(parts, (part) => part.job);
    let conflict: string | null = null;
    for (const [task, taskParts] of tasks) {
      const hidden = await mesh.askMaskedValues(task, wanted.reader).catch(callErrorOf);
      if (hidden instanceof CallError) return refuseUnscreened(task, hidden);
      for (const part of taskParts) {
        const draft = join(mesh.drafts, `${hash("sha256", `${folder} ${job} ${part.node}`)}.input`);
        try {
          const fetched = await fromAnyHolder(mesh, part, (source) =>
            download(mesh, source, part, { ...wanted, folder: draft, writtenOnly: hidden !== null }, signal),
          );
          if (fetched.kind === "refused") return fetched;
          const leaking = hidden && (await screenInput(join(draft, "code"), hidden, signal));
          if (leaking !== null) return refuseCredential(task, leaking);
          const as = runAs(user);
          if (as.kind === "user") await chown(draft, as.user.uid, as.user.gid);
          await run(TAKE_PART, draft);
        } finally {
          await removeFolder(draft);
        }
        await run(TAKE_CHANGES);
        await run(MERGE_PART);
      }
      if (tasks.size > 1) conflict ??= await runScript(CHECK_TASK, [staging], user, signal);
      await run(MERGE_TASK);
    }
    if ((await runScript(HAS_FILES, [staging], user)) !== null)
      return readyUnless(
        `job ${job} left no files in its working directory, so there are no inputs; to see where it wrote: gpumesh job files ${job}`,
      );
    await run(FINISH);
    if (conflict !== null) await wanted.warn(describeConflict(job, conflict));
    return READY;
  } catch (error) {
    return readyUnless(
      `the inputs from job ${job} cannot be copied into the working directory: ${errorMessage(error)}`,
    );
  } finally {
    await runScript(`rm -rf "$1"`, [staging], user);
  }
}

/** Tries the nodes in turn. The job waits for a holder that is only unreachable, and fails if none is left. */
async function fromAnyHolder(
  { directory }: Mesh,
  part: ResultPart,
  fetch: (source: string) => Promise<Readiness>,
): Promise<Readiness> {
  const away: string[] = [];
  let denial: string | null = null;
  let fault = `no node has the files that the job wrote on ${part.node}`;
  for (const source of resultSources(directory, part)) {
    try {
      return await fetch(source);
    } catch (error) {
      const { code, details } = blameSource(error);
      if (code === status.FAILED_PRECONDITION && /: permission denied/i.test(details)) {
        // Only the node that wrote them can tell a file from a folder.
        if (denial === null || source === part.node) denial = details;
      } else if (code === status.FAILED_PRECONDITION) fault = `${source} cannot read them: ${details}`;
      else if (code !== status.NOT_FOUND && part.holders.some((name) => name === source)) away.push(source);
    }
  }
  if (away.length === 0 && denial !== null)
    return readyUnless(
      `the inputs from job ${part.job} are incomplete: ${denial}. Fix its owner and mode on ${part.node}, and submit again; for its path: gpumesh job show ${part.job}`,
    );
  if (away.length === 0) return gone(part.job, fault);
  const cause = `the inputs from job ${part.job} are on ${away.join(" and ")}, which cannot be reached`;
  return { kind: "refused", outage: "code", reason: `${cause}; bring ${away[0]} back, or ${cure(part.job)}` };
}

/** Throws an error that is this node's own, such as a full disk. */
function blameSource(error: unknown): CallError {
  if (error instanceof Interrupted) return new CallError(status.UNAVAILABLE, error.message);
  if (!(error instanceof Error)) throw error;
  if (error.name === "UnreadableResults") return new CallError(status.FAILED_PRECONDITION, error.message);
  if ("details" in error) return callErrorOf(error);
  throw error;
}

/** Copies one node's working directory to `FOLDER/code`. Only the daemon can enter the folder. */
async function download(
  { transfers, drafts, withSpace }: Mesh,
  source: string,
  { job: jobId, attempt, node }: ResultPart,
  { part, folder, user: name, onBytes, writtenOnly }: WantedInput & { readonly writtenOnly: boolean },
  signal: AbortSignal,
): Promise<Readiness> {
  const as = runAs(name);
  const user = as.kind === "user" ? as.user : null;
  await mkdir(drafts, { recursive: true, mode: 0o711 });
  // An earlier daemon has handed it over already.
  if (user !== null && (await stat(folder).catch(() => null))?.uid === user.uid) await removeFolder(folder);
  const results = { jobId, attempt, node, names: ["code"], writtenOnly };
  const copy = async (freeBytesMin: number): Promise<Readiness> => {
    await transfers.copy(
      source,
      results,
      { names: results.names, folder, user, freeBytesMin },
      { signal, onBytes },
    );
    return READY;
  };
  const disk = await statfs(drafts);
  const bytes = await transfers.measure(source, results, signal);
  const wanted = { part, what: `the inputs from job ${jobId}`, bytes };
  const reserved = await withSpace(wanted, () => copy(keptFreeBytes(disk)), signal);
  if (reserved.kind === "prepared" || "outage" in reserved) return reserved;
  // Sparse files may fit although their size does not.
  return copy(neighboursBytes(disk)).catch((error: unknown) => {
    if (isDiskFull(error)) return reserved;
    throw error;
  });
}

function describeConflict(job: number, conflict: string): string {
  const advice = `Give each task's files their own names (in a map: with {run}), or fetch one task's version: gpumesh job files get ${job}_INDEX`;
  return `the inputs from job ${job} have only the newest version of each file, but ${conflict}. ${advice}`;
}

function refuseCredential(job: number, path: string): Readiness {
  return readyUnless(
    `${path} of job ${job} holds a secret, so other users cannot take that job's files as inputs; fetch those that you need, and upload them: gpumesh job files get ${job} PATH`,
  );
}

/** The job waits for a leader. */
function refuseUnscreened(job: number, { code, details }: CallError): Readiness {
  const reason = `the inputs from job ${job} cannot be checked for secrets: ${details}`;
  return code === status.FAILED_PRECONDITION
    ? readyUnless(reason)
    : { kind: "refused", outage: "code", reason };
}

function gone(job: number, why: string): Readiness {
  return readyUnless(`the inputs from job ${job} are gone: ${why}; ${cure(job)}`);
}

function cure(job: number): string {
  return `recreate the inputs (gpumesh job rerun ${job}) and resubmit this job with --inputs-from NEW_JOB`;
}
