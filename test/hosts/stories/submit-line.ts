import { TASKS, writeSetup } from "./programs.ts";
import type { Dependency, StoryJob } from "./story.ts";

export interface Submission {
  readonly job: StoryJob;
  /** The folder that all hosts have. */
  readonly control: string;
  /** The numbers of the earlier jobs, by name. */
  readonly ids: ReadonlyMap<string, number>;
  readonly options: readonly string[];
}

/** The command as its user types it. No option says where the job runs. */
export function writeSubmit({ job, control, ids, options }: Submission): readonly string[] {
  const after = job.dependencies.flatMap((one) => writeDependency(one, ids));
  if (job.rerunOf !== null)
    return ["job", "rerun", `${ids.get(job.rerunOf)}`, ...after, "--", "sh", `${job.name}.sh`, "data"];
  const common = [
    ...options,
    ...(job.setup === null ? [] : ["--setup", writeSetup(job.setup, control)]),
    ...(job.sendsData ? ["--data", "./images"] : []),
  ];
  if (job.command === "sbatch") return writeSbatch(job, ids, common);
  if (job.command === "run") return writeRun(job, control, ids, common);
  const items = ["--lines", "../items.txt", "--batch", "1"];
  return [
    "map",
    "-d",
    "--slots",
    "1",
    ...items,
    ...after,
    ...common,
    "--",
    "sh",
    `${job.name}.sh`,
    "{items}",
  ];
}

/**
 * The same job in place, with nothing of gpumesh between the program and the disk. The program runs its own setup, a map is an array, and a
 * dependency only gives the order.
 */
export function writeSubmitInPlace({ job, control, ids }: Submission): readonly string[] {
  if (job.command === "sbatch") return writeSbatch(job, ids, ["--no-upload"]);
  const dependencies = job.dependencies.map((one): Dependency =>
    takesInputs(one) ? { ...one, kind: "afterok" } : one,
  );
  const setup = job.setup === null ? [] : ["--env", `SETUP=${writeSetup(job.setup, control)}`];
  return writeRun({ ...job, dependencies }, control, ids, ["--no-upload", ...setup]);
}

function writeRun(
  job: StoryJob,
  control: string,
  ids: Submission["ids"],
  options: readonly string[],
): readonly string[] {
  const { name, interruption, checkpoint } = job;
  const mount = `inputDirectories=${JSON.stringify([{ id: "CONTROL", path: control }])}`;
  return [
    "run",
    "-d",
    "--slots=1",
    ...writeShape(job),
    ...(job.shape === "gang" ? ["--every-node"] : []),
    ...job.dependencies.flatMap((one) => writeDependency(one, ids)),
    ...(job.setup === "variable" ? ["--env", `SPLIT=${name}`] : []),
    // Each host has built the image itself.
    ...(job.inContainer ? ["--image", "small", "--pull", "missing", "--set", mount] : []),
    ...(checkpoint === null ? [] : ["--checkpoint", checkpoint]),
    ...(interruption === "crash" || interruption === "retry" ? ["--retries", "1"] : []),
    ...options,
    "--",
    "sh",
    `${name}.sh`,
    "data",
  ];
}

function writeSbatch(job: StoryJob, ids: Submission["ids"], options: readonly string[]): readonly string[] {
  const conditions = job.dependencies.map(({ kind, job: name }) => `${kind}:${ids.get(name)}`);
  const dependency = conditions.length === 0 ? [] : [`--dependency=${conditions.join(",")}`];
  return [
    "slurm",
    "sbatch",
    "--parsable",
    ...writeShape(job),
    ...dependency,
    ...options,
    `batch-${job.name}.sh`,
  ];
}

/** `run` and `sbatch` have these options in common. */
function writeShape({ shape, node, hasOneOutput }: StoryJob): readonly string[] {
  if (shape === "gang") return ["--nodes=2"];
  if (shape === "array") return [`--array=${TASKS.join(",")}${hasOneOutput ? "%1" : ""}`];
  return node === null ? [] : [`--nodelist=${node}`];
}

function writeDependency(dependency: Dependency, ids: Submission["ids"]): readonly string[] {
  const { kind, job } = dependency;
  if (takesInputs(dependency)) return ["--inputs-from", `${ids.get(job)}`];
  return ["--after", `${kind === "afterany" ? "after" : kind}:${ids.get(job)}`];
}

function takesInputs({ kind }: Dependency): boolean {
  return kind === "inputs" || kind === "updated";
}
