import { JOB_SCHEME, parseJobSource } from "../../../model/data/job-source.ts";
import { note, present, withMesh, type Cli, type GlobalOptions } from "../../cli.ts";
import type { Mesh } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import type { ChoiceFlags } from "./choice/chosen-jobs.ts";
import { checkOneJob, jobNamed } from "./choice/job-words.ts";

export interface CheckpointFlags {
  readonly checkpoint?: true;
  readonly after?: string;
}

/** `gpumesh job wait JOB --checkpoint`. Like the shell's `read`, it exits with 1 when nothing is left, which ends a loop. */
export async function awaitCheckpoint(
  cli: Cli,
  options: GlobalOptions & ChoiceFlags & CheckpointFlags,
  [word, ...others]: readonly string[],
): Promise<number> {
  if (!options.checkpoint) throw new CliError("--after needs --checkpoint", EXIT.usage);
  if (word === undefined || others.length > 0 || (options.state ?? options.user) !== undefined)
    throw new CliError("--checkpoint takes one job: give its number or name", EXIT.usage);
  checkOneJob(word);
  const { job: earlier, after } = parseAfter(options.after);
  return withMesh(cli, options, async (mesh) => {
    const jobId = await followJob(mesh, word, earlier);
    const next = await mesh.waitForCheckpoint(jobId, after);
    if (next.source === "") {
      note(cli, `job ${word} has ended (${next.endedAs}), and has no further checkpoint`);
      return EXIT.failed;
    }
    const { number, source } = next;
    const [first, last] = [next.after + 1, number - 1];
    if (first <= last)
      note(cli, `job ${word} no longer has save${first === last ? "" : `s ${first} to`} ${last}`);
    await present(cli, options, { jobId, number, source }, () => `${source}\n`);
    return EXIT.ok;
  });
}

/** A loop's variable is empty at its start. */
function parseAfter(text: string | undefined): { readonly job?: string; readonly after?: number } {
  if (text === undefined) return {};
  if (/^\d{0,9}$/.test(text)) return { after: Number(text) };
  const { job, checkpoint } = parseJobSource(text) ?? {};
  if (job !== undefined && checkpoint !== undefined) return { job, after: checkpoint };
  throw new CliError(
    `--after ${JSON.stringify(text)}: give the last answer of this command, such as ${JOB_SCHEME}12@save3/out, or the number of a save`,
    EXIT.usage,
  );
}

/** A loop stays with its job when a newer one takes the name. */
async function followJob(mesh: Mesh, word: string, earlier: string | undefined): Promise<number> {
  const named = await jobNamed(mesh, word);
  const id = earlier === undefined ? named : await jobNamed(mesh, earlier);
  if (id === named || (await mesh.job(id)).name === word) return id;
  throw new CliError(`--after names a checkpoint of job ${earlier}, not of job ${word}`, EXIT.usage);
}
