import { createInterface } from "node:readline/promises";
import { Option, type Command } from "commander";
import { note, present, withMesh, type Bind, type Cli } from "../../cli.ts";
import type { FreedRoom, Mesh } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { formatBytes } from "../../../runtime/byte-size.ts";
import { spanOf } from "../time-flags.ts";
import { checkOneJob, jobNamed } from "./choice/job-words.ts";

interface RemoveFlags {
  readonly endedBefore?: string;
  readonly state?: readonly string[];
  readonly yes?: true;
}

/** `gpumesh job remove` */
export function addRemoveCommand(group: Command, bind: Bind): void {
  const command = group
    .command("remove")
    .description(
      "remove ended jobs, arrays and sweeps with all files in their own folders; number, name and outcome stay",
    )
    .argument("[ids...]", "their numbers; without any, all jobs that fit the options")
    .option("--ended-before <time>", "only those that ended longer ago than this, such as 30d")
    .addOption(
      new Option("--state <states...>", "only those that ended like this").choices([
        "succeeded",
        "failed",
        "cancelled",
      ]),
    )
    .option("--yes", "do not ask");
  bind<RemoveFlags>(command, async (cli, options, words) => {
    const named = words.filter((word) => word !== "");
    for (const word of named) checkOneJob(word);
    const { endedBefore, state: states = [] } = options;
    if (named.length === 0 && endedBefore === undefined && states.length === 0)
      throw new CliError(
        "which jobs? Give their numbers, or --ended-before 30d, or --state failed",
        EXIT.usage,
      );
    const ago = endedBefore === undefined ? 0 : spanOf("--ended-before", endedBefore);
    return withMesh(cli, options, async (mesh) => {
      const ids: number[] = [];
      for (const word of named) ids.push(await jobNamed(mesh, word));
      const endedBeforeMs = endedBefore === undefined ? 0 : Date.now() - ago;
      const jobs = await mesh.endedJobs({ ids, endedBeforeMs, states });
      if (jobs.length > 0 && options.yes !== true) await ask(cli, mesh, jobs);
      const freed = await mesh.removeJobs(jobs, { onProgress: progressOn(cli, "removed", jobs.length) });
      noteAway(cli, freed, "will be deleted after reconnection");
      await present(cli, options, { jobIds: jobs, ...freed }, () =>
        jobs.length === 0
          ? "there is nothing to remove\n"
          : `${jobsText(jobs.length)} removed; that frees ${formatBytes(freed.bytes)}\n`,
      );
      return EXIT.ok;
    });
  });
}

/** Throws unless the user agrees. Does not ask for jobs that have left no files. */
async function ask(cli: Cli, mesh: Mesh, jobs: readonly number[]): Promise<void> {
  const space = await mesh.roomOfJobs(jobs, { onProgress: progressOn(cli, "looked at", jobs.length) });
  noteAway(cli, space, "are not in this total, and will be deleted after reconnection");
  if (space.bytes === 0 && space.away.length === 0) return;
  const [first] = jobs;
  note(
    cli,
    `This removes ${jobsText(jobs.length)} and frees ${formatBytes(space.bytes)}. The mesh has no other copy of the files ` +
      `in the job folders; to fetch them first: gpumesh job files get ${first}`,
  );
  note(cli, "Remove? (y/N)");
  const lines = createInterface({ input: cli.stdin });
  const { value } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  if (!/^y(?:es)?$/i.test(value?.trim() ?? ""))
    throw new CliError("nothing was removed; to skip the confirmation, add --yes", EXIT.failed);
}

function jobsText(count: number): string {
  return count === 1 ? "1 job" : `${count} jobs`;
}

function noteAway(cli: Cli, { away }: FreedRoom, what: string): void {
  if (away.length > 0) note(cli, `${away.join(", ")} did not answer in time: the jobs' files there ${what}`);
}

/** Says how far a long removal has come. */
function progressOn(cli: Cli, done: string, all: number): (jobs: number) => void {
  return (jobs) => {
    if (jobs < all) note(cli, `${done} ${jobs} of ${all} jobs`);
  };
}
