import type { Command } from "commander";
import { defined } from "../../../scheduler/model/defined.ts";
import { note, type Bind } from "../../cli.ts";
import type { JobUpdate } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { addChoice, answerForJobs, type ChoiceFlags } from "./choice/chosen-jobs.ts";

/** `gpumesh job update|requeue` */
export function addChangeCommands(group: Command, bind: Bind): void {
  addUpdateCommand(group, bind);
  addRequeueCommand(group, bind);
}

function addUpdateCommand(group: Command, bind: Bind): void {
  const command = group
    .command("update")
    .description("change jobs, arrays or sweeps; they keep their place in the queue")
    .option("--priority <priority>", "low, normal, high, or a number from -1000 to 1000")
    .option("--time <duration>", "the time limit, also of a running job: 12h, +2h to extend it, or none")
    .option("--name <name>", "the new name")
    .option("--pool <name>", "move queued jobs to this pool")
    .option("--begin <time>", "when queued jobs may start: now, 2h or 2026-12-24T18:00Z")
    .option(
      "--at-once <number>",
      "how many array tasks or trials may run at one time; none for an array without a limit",
    );
  bind<ChoiceFlags & JobUpdate>(addChoice(command), async (cli, options, words) => {
    const { priority, time, name, pool, begin, atOnce } = options;
    const update = defined({ priority, time, name, pool, begin, atOnce });
    if (Object.keys(update).length === 0)
      throw new CliError(
        "nothing to update: give --priority, --time, --name, --pool, --begin or --at-once",
        EXIT.usage,
      );
    return answerForJobs(cli, options, words, {
      changes: true,
      ask: async (mesh, id, typed) => {
        await mesh.updateJob(id, update, { onRemark: (text) => note(cli, `warning: job ${typed}: ${text}`) });
        return { document: { jobId: id }, text: () => `job ${typed} is updated\n` };
      },
    });
  });
}

function addRequeueCommand(group: Command, bind: Bind): void {
  const command = group
    .command("requeue")
    .description("queue running or ended jobs again under their numbers; uses no retry")
    .option("--hold", "also hold them until job release");
  bind<ChoiceFlags & { readonly hold?: true }>(addChoice(command), (cli, options, words) =>
    answerForJobs(cli, options, words, {
      changes: true,
      alsoEnded: true,
      ask: async (mesh, id, typed) => {
        await mesh.requeueJob(id, { hold: options.hold === true, onRemark: (text) => note(cli, text) });
        const held = options.hold ? ` and held; to release it: gpumesh job release ${typed}` : "";
        return { document: { jobId: id }, text: () => `job ${typed} is requeued${held}\n` };
      },
    }),
  );
}
