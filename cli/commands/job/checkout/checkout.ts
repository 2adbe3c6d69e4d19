import { dirname, join } from "node:path";
import { isBatchScript } from "../../../../model/job/batch-script.ts";
import { isInProject } from "../../../../model/data/project-data.ts";
import { OPTIONAL_DIRECTORY } from "../../../../model/job/describe-command.ts";
import type { JobSpec } from "../../../../model/job/job.ts";
import { shellWord } from "../../../../model/text/shell-word.ts";
import { hasErrorCode } from "../../../../runtime/errors.ts";
import { note, present, withMesh, type Cli, type GlobalOptions } from "../../../cli.ts";
import type { Job, Mesh } from "../../../client/client.ts";
import { EXIT } from "../../../exit-code.ts";
import { Progress } from "../../../output/progress.ts";
import { filesOfFolder } from "../../submit/code/files-of-folder.ts";
import { checkOneJob, jobNamed } from "../choice/job-words.ts";
import { readSpec } from "../job-as-file.ts";
import { describeCheckedOut } from "./checked-out-file.ts";
import { checkEmpty, Draft } from "./draft.ts";

/** Writes a job's uploads and its job file into the folder. A failure or Ctrl-C leaves the folder as it was. */
export async function checkOut(
  cli: Cli,
  options: GlobalOptions & { readonly data: boolean },
  word: string,
  folder: string,
): Promise<number> {
  checkOneJob(word);
  checkEmpty(folder);
  return withMesh(cli, options, async (mesh) => {
    const job = await mesh.job(await jobNamed(mesh, word));
    const spec = readSpec(job);
    const file = await describeCheckedOut(mesh, job, spec);
    const ending = new AbortController();
    using stack = new DisposableStack();
    stack.defer(cli.onInterrupt(() => ending.abort()));
    const draft = stack.use(new Draft(folder));
    const fetching = { cli, mesh, job, draft, signal: ending.signal };
    try {
      await fetchUpload(fetching, { bytes: spec.code?.bytes ?? 0, name: "", below: "." });
      const code = [...draft.files];
      const lacking = await fetchData(fetching, spec, options.data);
      const name = draft.has("job.yaml") ? `job-${job.id}.yaml` : "job.yaml";
      draft.publish(name, file.text);
      for (const warning of [...file.warnings, ...lacking, ...warnOfIgnored(folder, code)])
        note(cli, `warning: ${warning}`);
      const jobFile = join(folder, name);
      await present(cli, options, { jobId: job.id, folder, jobFile, files: draft.files.size }, () =>
        [
          describeCode(word, job, spec, folder, code.length),
          `Its job file is ${jobFile}`,
          adviseRun(word, spec, folder, name),
          "",
        ].join("\n"),
      );
      return EXIT.ok;
    } catch (error) {
      if (ending.signal.aborted) return EXIT.interrupted;
      throw error;
    }
  });
}

interface Fetching {
  readonly cli: Cli;
  readonly mesh: Mesh;
  readonly job: Job;
  readonly draft: Draft;
  readonly signal: AbortSignal;
}

/** @param upload `name` is empty for the code */
async function fetchUpload(
  { cli, mesh, job, draft, signal }: Fetching,
  upload: { readonly name: string; readonly bytes: number; readonly below: string },
): Promise<void> {
  const progress = new Progress(
    cli,
    `fetching the ${upload.name === "" ? "code" : "data"} of job ${job.id}`,
    upload.bytes,
  );
  async function* pieces(): AsyncGenerator<Uint8Array, void> {
    for await (const piece of mesh.readJobUpload(job.id, { data: upload.name, signal })) {
      progress.add(piece.length);
      yield piece;
    }
  }
  await draft.unpack(pieces(), upload.below).finally(() => progress.end());
}

/** Returns a warning for each uploaded folder that the checkout lacks. Data expires before code does. */
async function fetchData(
  fetching: Fetching,
  { data = [] }: JobSpec,
  isWanted: boolean,
): Promise<readonly string[]> {
  const warnings: string[] = [];
  for (const { name, path, upload, isFile, content } of data.filter(isInProject)) {
    if (!upload) continue;
    const lack = (why: string) =>
      warnings.push(`the job's data ${path} ${why}: put it there before you submit`);
    if (!isWanted) lack("is left out");
    else
      await fetchUpload(fetching, {
        name,
        bytes: content?.bytes ?? 0,
        below: isFile ? dirname(path) : path,
      }).catch((error: unknown) => {
        if (!hasErrorCode(error, "FAILED_PRECONDITION")) throw error;
        lack("has expired");
      });
  }
  return warnings;
}

/** Other rules may hold here than in the job's own folder, where git may have tracked such a file. */
function warnOfIgnored(folder: string, code: readonly string[]): readonly string[] {
  const uploaded = new Set(filesOfFolder(folder).files.map(({ path }) => path));
  const [first, ...others] = code.filter((path) => !uploaded.has(path));
  const more = others.length === 0 ? "" : ` and ${others.length} more`;
  return first === undefined
    ? []
    : [
        `ignore rules would keep ${first}${more} out of a new upload; to include it, add !${first} to .gpumeshignore`,
      ];
}

function describeCode(
  word: string,
  { invocation }: Job,
  spec: JobSpec,
  folder: string,
  count: number,
): string {
  const { commit, dirty } = spec.git ?? {};
  const origin =
    commit === undefined
      ? ""
      : `, at commit ${commit.slice(0, 12)}${dirty ? " with uncommitted changes" : ""}`;
  if (spec.code !== undefined)
    return `The code of job ${word} is in ${folder}: ${count} ${count === 1 ? "file" : "files"}${origin}`;
  const place = spec.workingDirectory ?? OPTIONAL_DIRECTORY.exec(invocation?.command ?? "")?.[1];
  return `Job ${word} uploaded no code${place === undefined ? "" : `: it ran in place, in ${place}${origin}`}`;
}

function adviseRun(word: string, spec: JobSpec, folder: string, name: string): string {
  if (isBatchScript(spec) || spec.items !== undefined) return `To run it again: gpumesh job rerun ${word}`;
  const upload = spec.code !== undefined && spec.workingDirectory !== null ? " --upload" : "";
  return `To run it: cd ${shellWord(folder)} && gpumesh job submit${upload} ${name}`;
}
