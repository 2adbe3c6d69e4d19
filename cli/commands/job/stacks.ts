import type { Command } from "commander";
import { errorMessage } from "../../../runtime/errors.ts";
import { readStacksScript } from "../../../runtime/stacks.ts";
import type { Job, Mesh } from "../../client/client.ts";
import { present, withMesh, type Bind } from "../../cli.ts";
import { checkOneJob, jobOrComponentNamed } from "./choice/job-words.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { visibleLines } from "../../output/visible.ts";
import { describeEnd, jobName } from "./describe-job.ts";
import { wholeNumber } from "../whole-number.ts";

/** The number of nodes that are asked at the same time. */
const NODES_AT_ONCE = 32;

/** `gpumesh job stacks` */
export function addStacksCommand(group: Command, bind: Bind): void {
  const command = group
    .command("stacks")
    .description("show what each process of a running job does now: its state, CPU time and stack")
    .addHelpText(
      "after",
      "\nReading a stack pauses the process, for at most 5 s each. Other ranks may wait for it meanwhile.",
    )
    .argument("<id>", "the job's number or name; 12+gen for a component")
    .option("--rank <number>", "only the processes of this rank, as MPI or torchrun count them");
  bind<{ readonly rank?: string }>(command, async (cli, options, [word]) => {
    checkOneJob(word);
    const rank = wholeNumber("--rank", options.rank);
    return withMesh(cli, options, async (mesh) => {
      const job = await mesh.job(await jobOrComponentNamed(mesh, word));
      const shown = await findStacks(mesh, job, rank);
      if (shown.length === 0 && rank !== undefined)
        throw new CliError(`no process of job ${jobName(job)} has rank ${rank}`, EXIT.failed);
      await present(cli, options, shown, () => shown.map(describeStacks).join("\n"));
      return shown.some(({ problem }) => problem !== "") ? EXIT.failed : EXIT.ok;
    });
  });
}

interface NodeStacks {
  readonly node: string;
  readonly stacks: string;
  /** Why stacks are missing; empty if none are. */
  readonly problem: string;
}

/** The stacks of all nodes that have processes of the job, or of that rank. */
export async function findStacks(mesh: Mesh, job: Job, rank?: number): Promise<readonly NodeStacks[]> {
  const nodes = nodesOf(job);
  const found: NodeStacks[] = [];
  for (let next = 0; next < nodes.length; next += NODES_AT_ONCE) {
    const asked = nodes.slice(next, next + NODES_AT_ONCE);
    found.push(...(await Promise.all(asked.map((node) => stacksAt(mesh, job.id, node, rank)))));
  }
  return found.filter(({ stacks, problem }) => stacks !== "" || problem !== "");
}

/** All nodes on which the job runs, because its own mpirun may have started ranks on any of them. */
function nodesOf(job: Job): readonly string[] {
  if (job.state !== "running" || job.array !== null)
    throw new CliError(`${describeEnd(job)}; only a running job has processes`, EXIT.failed);
  return (job.attempts.at(-1)?.parts ?? []).map(({ node }) => node);
}

async function stacksAt(
  mesh: Mesh,
  job: number,
  node: string,
  wanted: number | undefined,
): Promise<NodeStacks> {
  const output: Buffer[] = [];
  const command = mesh.exec(job, {
    node,
    commandLine: `sh -s -- ${wanted ?? ""}`,
    onOutput: async (_, data) => void output.push(Buffer.from(data)),
  });
  // The script goes in as input, because the node's daemon writes each command line into its log.
  const written = command.write(readStacksScript()).then(() => command.end());
  const end = await command.exit.catch((error: unknown) => ({
    reason: errorMessage(error),
  }));
  await written;
  return { node, stacks: Buffer.concat(output).toString(), problem: end.reason };
}

function describeStacks({ node, stacks, problem }: NodeStacks): string {
  return visibleLines(`node ${node}:\n${stacks}${problem === "" ? "" : `${problem}\n`}`);
}
