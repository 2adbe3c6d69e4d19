import type { Command } from "commander";
import type { Mesh, Sweep } from "../../client/client.ts";
import { note, present, withMesh, type Bind } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";
import { table } from "../../output/table.ts";
import { instant } from "../../output/times.ts";
import { jobsShown, LIMIT_OPTION, noteMore } from "../job/jobs-shown.ts";
import { withLocalFolder } from "../submit/local-folder.ts";
import { addFile, fileOf, readSubmittedFile, type FileOption } from "../submit/read-job-file.ts";
import { addJobOptions } from "../submit/declare-options.ts";
import { addBestCommand } from "./best.ts";
import { describeProgress, describeSweep } from "./describe-sweep.ts";
import { bestFirst, SWEEP_ARGUMENT, sweepNamed } from "./find-sweep.ts";
import { waitForSweep } from "./wait.ts";

/** `gpumesh sweep create|list|show|wait|stop|resubmit-failed|best` */
export function addSweepCommands(program: Command, bind: Bind): void {
  const group = program.command("sweep").description("run jobs that differ only in their parameters");
  addCreateCommand(group, bind);
  addListCommand(group, bind);
  addShowCommand(group, bind);
  addWaitCommand(group, bind);
  addChangeCommand(group, bind, {
    name: "stop",
    description: "end the trials that have not ended, and submit no more trials",
    change: (mesh, id) => mesh.stopSweep(id),
  });
  addChangeCommand(group, bind, {
    name: "resubmit-failed",
    description: "submit failed and cancelled trials again, except those that were stopped early",
    change: (mesh, id) => mesh.resubmitSweep(id),
  });
  addBestCommand(group, bind);
}

function addCreateCommand(group: Command, bind: Bind): void {
  const command = group
    .command("create")
    .description("submit a sweep; the same file with the same uploads makes no new sweep")
    .option("--again", "make a new sweep, even if the file was submitted before");
  addJobOptions(addFile(command, "the sweep file: YAML or JSON; - for stdin"), "sweep create");
  bind<FileOption>(command, async (cli, options, words) => {
    const path = fileOf(options, words);
    const { submitSweepFile } = await import("./submit-file.ts");
    const file = await readSubmittedFile(cli, path);
    return submitSweepFile(cli, withLocalFolder(options, file), path, file.text);
  });
}

function addListCommand(group: Command, bind: Bind): void {
  const command = group
    .command("list")
    .description("sweeps, the newest first")
    .option(...LIMIT_OPTION);
  bind<{ readonly limit?: string }>(command, async (cli, options) => {
    const limit = jobsShown(options);
    return withMesh(cli, options, async (mesh) => {
      const list = await mesh.sweeps({ limit });
      await present(cli, options, list, (width) => table(LIST_TITLES, list.sweeps.map(listRow), width));
      noteMore(cli, list.more);
      return EXIT.ok;
    });
  });
}

const LIST_TITLES = ["ID", "NAME", "SUBMITTED", "BY", "TRIALS"];

function listRow(sweep: Sweep): readonly string[] {
  const { id, name, submittedAtMs, submittedBy, stopped, heldBy, ended } = sweep;
  const trials = [describeProgress(sweep), stopped, !ended && heldBy && `held by ${heldBy}`]
    .filter(Boolean)
    .join("; ");
  return [String(id), name, instant(submittedAtMs), submittedBy, trials];
}

function addShowCommand(group: Command, bind: Bind): void {
  const command = group
    .command("show")
    .description("the progress of a sweep, and its trials: the best first, or without a metric the newest")
    .argument(...SWEEP_ARGUMENT)
    .option(...LIMIT_OPTION);
  bind<{ readonly limit?: string }>(command, async (cli, options, [word]) => {
    const limit = jobsShown(options);
    return withMesh(cli, options, async (mesh) => {
      const id = await sweepNamed(mesh, word);
      const sweep = await mesh.sweep(id, { ranked: limit });
      const { jobs: trials, more } = await mesh.jobs({
        sweep: id,
        limit,
        withoutSpec: options.output === "table",
      });
      const shown = (await bestFirst(mesh, sweep, trials)).slice(0, limit);
      await present(cli, options, { sweep, trials, more }, () => describeSweep(sweep, shown));
      if (more > 0) note(cli, `Showing ${shown.length} of ${shown.length + more} trials: add --limit all`);
      return EXIT.ok;
    });
  });
}

function addWaitCommand(group: Command, bind: Bind): void {
  const command = group
    .command("wait")
    .description("wait until a sweep has ended; fails if it was stopped or no trial succeeded");
  bind(command.argument(...SWEEP_ARGUMENT), (cli, options, [word]) =>
    withMesh(cli, options, async (mesh) => waitForSweep(cli, options, mesh, await sweepNamed(mesh, word))),
  );
}

interface Change {
  readonly name: string;
  readonly description: string;
  readonly change: (mesh: Mesh, id: number) => Promise<Sweep>;
}

function addChangeCommand(group: Command, bind: Bind, { name, description, change }: Change): void {
  const command = group.command(name).description(description);
  bind(command.argument(...SWEEP_ARGUMENT), (cli, options, [word]) =>
    withMesh(cli, options, async (mesh) => {
      const sweep = await change(mesh, await sweepNamed(mesh, word));
      if (sweep.remark) note(cli, sweep.remark);
      await present(cli, options, sweep, () => describeSweep(sweep, []));
      return EXIT.ok;
    }),
  );
}
