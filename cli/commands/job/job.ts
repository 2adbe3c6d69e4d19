import type { Command } from "commander";
import { NOTICE_MS } from "../../../model/job/job.ts";
import type { Job, Mesh } from "../../client/client.ts";
import { note, present, withMesh, type Bind } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";
import { span } from "../../output/times.ts";
import { answerAtEnd, awaitTrials } from "./await-end.ts";
import { addChoice, answerForJobs, type ChoiceFlags } from "./choice/chosen-jobs.ts";
import { checkOneJob, jobNamed } from "./choice/job-words.ts";
import { describeEnd, describeJob } from "./describe-job.ts";
import { describeNetwork } from "./describe-network.ts";
import { addExecCommand } from "./exec.ts";
import { addExplainCommands, addWhyCommand } from "./explain-job.ts";
import { addFilesCommand } from "./files.ts";
import { addForwardCommand } from "./forward.ts";
import { addJobFileCommands } from "../submit/job-file.ts";
import { addLayoutCommand } from "./job-layout.ts";
import { addJobLogsCommand } from "./job-logs.ts";
import { lastWords } from "./last-words.ts";
import { addListCommand } from "./list.ts";
import { addRerunCommand } from "./rerun.ts";
import { addRemoveCommand } from "./remove.ts";
import { addStacksCommand } from "./stacks.ts";
import { addChangeCommands } from "./change.ts";
import { addHoldCommands } from "./hold.ts";
import { addCheckoutCommand } from "./checkout/command.ts";
import { addExportCommand } from "./export.ts";
import { addTestResumeCommand } from "./test-resume/test-resume.ts";
import { awaitCheckpoint, type CheckpointFlags } from "./await-checkpoint.ts";
import { ApiError } from "../../client/api-error.ts";

/** `gpumesh job validate|schema|layout|submit|rerun|plan|list|show|why|logs|files|checkout|export|exec|forward|stacks|wait|checkpointed|hold|release|cancel|remove` */
export function addJobCommands(program: Command, bind: Bind): void {
  const group = program.command("job").description("submit, follow and end jobs");
  addJobFileCommands(group, bind);
  addSchemaCommand(group, bind);
  addRerunCommand(group, bind);
  addLayoutCommand(group, bind);
  addListCommand(group, bind);
  addShowCommand(group, bind);
  addJobLogsCommand(group, bind);
  addExplainCommands(group, bind);
  addFilesCommand(group, bind);
  addCheckoutCommand(group, bind);
  addExportCommand(group, bind);
  addExecCommand(group, bind);
  addForwardCommand(group, bind);
  addStacksCommand(group, bind);
  addWaitCommand(group, bind);
  addCheckpointedCommand(group, bind);
  addHoldCommands(group, bind);
  addChangeCommands(group, bind);
  addTestResumeCommand(group, bind);
  addCancelCommand(group, bind);
  addRemoveCommand(group, bind);
}

/** `gpumesh ps|logs|why|cancel`: short forms of commands of the group `job`. */
export function addShortForms(program: Command, bind: Bind): void {
  addListCommand(program, bind, "ps");
  addJobLogsCommand(program, bind);
  addWhyCommand(program, bind);
  addCancelCommand(program, bind);
}

function addSchemaCommand(group: Command, bind: Bind): void {
  const command = group.command("schema").description("print the JSON Schema of job files, for editors");
  bind(command, (cli, options) =>
    withMesh(cli, options, async (mesh) => {
      const schema = await mesh.jobSchema();
      await present(cli, options, schema, () => `${JSON.stringify(schema, null, 2)}\n`);
      return EXIT.ok;
    }),
  );
}

function addShowCommand(group: Command, bind: Bind): void {
  const command = group
    .command("show")
    .description("a job: its state, why, and its attempts")
    .option("--network", "show which network its nodes use, and why");
  bind<ChoiceFlags & { readonly network?: true }>(addChoice(command), (cli, options, words) =>
    answerForJobs(cli, options, words, {
      ask: async (mesh, id) => {
        const job = await mesh.job(id);
        if (options.output === "yaml") {
          const file = await (await import("./job-as-file.ts")).describeAsFile(mesh, job);
          return { document: job, text: () => `---\n${file}` };
        }
        const failed = job.array === null ? [] : await failedMembers(mesh, job);
        const isWhole = options.network !== true;
        const last = isWhole && options.output === "table" ? await lastWords(mesh, job) : "";
        const text = (width: number): string =>
          isWhole
            ? `${describeJob(job, failed, width)}${last}`
            : `${describeEnd(job)}\n\n${describeNetwork(job, width)}`;
        return { document: job, text };
      },
    }),
  );
  const output = command.options.find(({ long }) => long === "--output");
  if (output === undefined) throw new Error("bind gives each command the option --output");
  output.choices(["table", "json", "yaml"]);
  output.description = `yaml prints a job file that submits the same job; ${output.description}`;
}

/** The newest failed members, as many as are shown. */
async function failedMembers(mesh: Mesh, { id, array }: Job): Promise<readonly Job[]> {
  if (array?.membersByState.failed === undefined) return [];
  return (await mesh.jobs({ array: id, states: ["failed"], limit: FAILED_MEMBERS_SHOWN })).jobs;
}

const FAILED_MEMBERS_SHOWN = 10;

function addWaitCommand(group: Command, bind: Bind): void {
  const command = group
    .command("wait")
    .description("wait until jobs have ended; exits with the exit code of the first that did not succeed")
    .option(
      "--checkpoint",
      "wait for one job's next marked checkpoint instead, and print it for --data; exits with 1 if the job ends without one",
    )
    .option(
      "--after <checkpoint>",
      "with --checkpoint: the one after this earlier answer or number; if empty, the oldest that the job has",
    );
  bind<ChoiceFlags & CheckpointFlags>(addChoice(command), (cli, options, words) =>
    (options.checkpoint ?? options.after) === undefined
      ? answerForJobs(cli, options, words, {
          purpose: "wait",
          expandSweep: (mesh, id) => awaitTrials(cli, mesh, id),
          ask: (mesh, id) => answerAtEnd(cli, mesh, id),
        })
      : awaitCheckpoint(cli, options, words),
  );
}

function addCheckpointedCommand(group: Command, bind: Bind): void {
  const command = group
    .command("checkpointed")
    .description(
      "say that a running job has saved its work; jobs that lose the least work are preempted first",
    );
  bind(command.argument("<id>", "the job's number or name"), async (cli, options, [word]) => {
    checkOneJob(word);
    return withMesh(cli, options, async (mesh) => {
      const id = await jobNamed(mesh, word);
      await mesh.checkpointed(id);
      await present(cli, options, { jobId: id }, () => "");
      return EXIT.ok;
    });
  });
}

function addCancelCommand(group: Command, bind: Bind): void {
  const command = group
    .command("cancel")
    .description(
      `end jobs, arrays or sweeps; the grace period is ${span(NOTICE_MS)}, or stopGrace in the job file`,
    )
    .option("--now", "end them at once, even while they save their work");
  bind<ChoiceFlags & { readonly now?: true }>(addChoice(command), (cli, options, words) =>
    answerForJobs(cli, options, words, {
      purpose: "change",
      ask: async (mesh, id, typed, isSweep) => {
        const noun = isSweep ? "sweep" : "job";
        let progress = `is being cancelled; to wait for its end: gpumesh ${noun} wait ${typed}`;
        await mesh
          .cancel(id, {
            ...options,
            onlyQueued: options.state?.join() === "queued",
            onRemark: (text) => note(cli, text),
            onTooLate: (text) => void (progress = text),
          })
          .catch((error: unknown) => {
            // The user has not named a job that a filter chose, and it may end by itself at any moment.
            const [, why] =
              /cannot be cancelled: (?:it )?(.*)/s.exec(error instanceof ApiError ? error.message : "") ?? [];
            if (why === undefined || words.includes(typed)) throw error;
            progress = why.replace(/^all of/, "is left alone, because all of");
          });
        return { document: { jobId: id }, text: () => `${noun} ${typed} ${progress}\n` };
      },
    }),
  );
}
