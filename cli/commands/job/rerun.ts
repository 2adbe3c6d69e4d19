import { Option, type Command } from "commander";
import { withMesh, type Bind } from "../../cli.ts";
import { noteWarnings, printFaults } from "../submit/print-faults.ts";
import { leaveRunning } from "../submit/leave-running.ts";
import { checkOneJob, jobNamed } from "./choice/job-words.ts";

interface RerunFlags {
  readonly failed?: true;
  readonly resume?: true;
  readonly resumeArgs?: string;
}

/** `gpumesh job rerun` */
export function addRerunCommand(group: Command, bind: Bind): void {
  const command = group
    .command("rerun")
    .description("submit a job again, with the same code, secrets and data; prints the new job's number")
    .argument("<id>", "the job's number or name")
    .addOption(
      new Option("--failed", "of an array: only the tasks that failed").conflicts(["resume", "resumeArgs"]),
    )
    .option("--resume", "start from its last checkpoint, with its paths")
    .option("--resume-args <words>", "resume, and append these to the command, e.g. '--ckpt last'");
  bind<RerunFlags>(command, async (cli, options, [word]) => {
    checkOneJob(word);
    return withMesh(cli, options, async (mesh) => {
      const submitted = await mesh.rerun(await jobNamed(mesh, word), options);
      noteWarnings(cli, submitted);
      return submitted.kind === "faults"
        ? printFaults(cli, options, { jobId: 0, faults: submitted.faults })
        : leaveRunning(cli, options, mesh, submitted.jobId);
    });
  });
}
