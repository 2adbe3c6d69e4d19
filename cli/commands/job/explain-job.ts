import type { Command } from "commander";
import type { Explanation } from "../../client/client.ts";
import { present, withMesh, type Bind } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";
import { instant } from "../../output/times.ts";
import { visible } from "../../output/visible.ts";
import { addChoice, answerForJobs, type ChoiceFlags } from "./choice/chosen-jobs.ts";
import { describeWait } from "./describe-job.ts";
import {
  addFile,
  ARRAY_HELP,
  FILE_HELP,
  fileOf,
  printFaults,
  readJobFile,
  type FileOption,
} from "../submit/job-file.ts";
import { withJobNumbers } from "../submit/after-names.ts";
import { ownSecrets } from "../submit/own-secrets.ts";

/** `gpumesh job why` and `gpumesh job plan` */
export function addExplainCommands(group: Command, bind: Bind): void {
  addWhyCommand(group, bind);
  addPlanCommand(group, bind);
}

export function addWhyCommand(group: Command, bind: Bind): void {
  const why = group.command("why").description("why a job waits, and what would start it now");
  bind<ChoiceFlags>(addChoice(why), (cli, options, words) =>
    answerForJobs(cli, options, words, {
      ask: async (mesh, id, name) => {
        const explanation = await mesh.why(id);
        return {
          document: explanation,
          text: (width) => describeExplanation(`job ${name}`, explanation, width),
        };
      },
    }),
  );
}

function addPlanCommand(group: Command, bind: Bind): void {
  const plan = group
    .command("plan")
    .description("show what would happen to a job if you submitted it now; queues nothing")
    .option("--array <indexes>", ARRAY_HELP);
  bind<FileOption & { readonly array?: string }>(addFile(plan, FILE_HELP), async (cli, options, words) => {
    const text = await readJobFile(cli, fileOf(options, words));
    const { array } = options;
    return withMesh(cli, options, async (mesh) => {
      const jobFile = await withJobNumbers(mesh, text);
      const secrets = await ownSecrets(cli, jobFile);
      const explanation = await mesh.plan(jobFile, { secrets, ...(array === undefined ? {} : { array }) });
      if (explanation.faults.length > 0) return printFaults(cli, options, { faults: explanation.faults });
      await present(cli, options, explanation, (width) => describeExplanation("it", explanation, width));
      return EXIT.ok;
    });
  });
}

function describeExplanation(who: string, explanation: Explanation, width: number): string {
  const { outcome, summary, nodes, preempts, wait, changes, alternative, starts } = explanation;
  const on = `${nodes.join(", ")}${alternative === 0 ? "" : ` by alternative ${alternative}`}`;
  switch (outcome) {
    case "starts":
      return visible(`${who} would start now, on ${on}`) + "\n";
    case "getsRoom": {
      const until =
        preempts.length === 0
          ? "the jobs that are being stopped there have left"
          : describePreempted(preempts);
      return visible(`${who} would start on ${on} once ${until}`) + "\n";
    }
    case "waits": {
      const parts = [visible(`${who} waits: ${summary}`) + "\n"];
      if (starts !== null) parts.push(describeStart(starts));
      if (wait !== null && wait.nodes.length > 0) parts.push(describeWait(wait, width));
      const lines = changes.map((change) => `  ${visible(describeChange(change))}\n`);
      if (lines.length > 0) parts.push(`Any one of these would start it now:\n${lines.join("")}`);
      return parts.join("\n");
    }
    default:
      return visible(`${who} is ${outcome}${summary === "" ? "" : `: ${summary}`}`) + "\n";
  }
}

function describeStart(starts: NonNullable<Explanation["starts"]>): string {
  const between = (from: number, to: number): string => `between ${instant(from)} and ${instant(to)}`;
  const half = between(starts.halfFromMs, starts.halfToMs);
  return `Half of such jobs start ${half},\nnine in ten ${between(starts.nineInTenFromMs, starts.nineInTenToMs)}.\n`;
}

function describeChange({ kind, to, preempts }: Explanation["changes"][number]): string {
  if (kind === "cancel") return `gpumesh job cancel ${to}`;
  if (kind === "resume") return `gpumesh node resume ${to}`;
  if (to === "") return `without ${kind}`;
  return `${kind}: ${to}${preempts.length === 0 ? "" : `   (once ${describePreempted(preempts)})`}`;
}

/** Preempted jobs are requeued. They keep all work that they save in time. */
function describePreempted(jobs: readonly number[]): string {
  return `job${jobs.length === 1 ? "" : "s"} ${jobs.join(", ")} ${jobs.length === 1 ? "is" : "are"} preempted`;
}
