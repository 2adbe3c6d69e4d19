import {
  NO_HETEROGENEOUS_JOBS,
  readBatchScript,
  type BatchScript,
} from "../../../slurm/model/batch-script.ts";
import { SlurmError } from "../../../slurm/model/getopt.ts";
import { errorOfFaults } from "../../../slurm/model/native-job.ts";
import { Options } from "../../../slurm/model/options.ts";
import { note, print, withMesh, type Cli, type GlobalOptions } from "../../cli.ts";
import type { Mesh } from "../../client/client.ts";
import { EXIT, exitCodeOfJob } from "../../exit-code.ts";
import { refuseWordsBeforeScript } from "../submit/called-scripts.ts";
import { readJobFile } from "../submit/read-job-file.ts";
import { prepareScript, submitScript, whereOutputIs, type Submitter } from "./submit-script.ts";

/** `sbatch [OPTIONS] [SCRIPT [ARGUMENTS]]` */
export async function sbatch(cli: Cli, global: GlobalOptions, words: readonly string[]): Promise<number> {
  const script = await readScript(cli, words);
  const { options } = script;
  for (const warning of options.warnings) note(cli, `sbatch: warning: ${warning}`);
  return withMesh(cli, global, async (mesh) => {
    if (options.has("test-only")) return testOnly(cli, mesh, script, "sbatch: ");
    const { jobId, isInPlace } = await submitScript(cli, mesh, script, { prefix: "sbatch: " });
    // Snakemake reads both streams as one, and takes the last word for the number.
    if (!isInPlace && !options.has("quiet"))
      for (const line of whereOutputIs(jobId, script)) note(cli, `sbatch: ${line}`);
    if (!options.has("quiet"))
      await print(cli, `${options.has("parsable") ? "" : "Submitted batch job "}${jobId}\n`);
    return options.has("wait") ? exitCodeOfJob(await mesh.wait(jobId)) : EXIT.ok;
  });
}

async function readScript(cli: Cli, words: readonly string[]): Promise<BatchScript> {
  const typed = new Options("sbatch");
  const [path, ...rest] = typed.read(words);
  if (path === ":") throw new SlurmError(NO_HETEROGENEOUS_JOBS);
  if (typed.text("dependency")?.includes("Submitted"))
    throw new SlurmError(
      '--dependency has the words "Submitted batch job" in place of a number: get the number alone with id=$(sbatch --parsable ...)',
    );
  const wrap = typed.text("wrap");
  if (wrap !== undefined && path !== undefined)
    throw new SlurmError(`--wrap takes no script or arguments: quote the whole command, ${path} included`);
  if (path !== undefined) refuseWordsBeforeScript(cli, "sbatch", [path, ...rest]);
  // Node cannot open a socket by that name.
  const file = path === undefined || path === "/dev/stdin" ? "-" : path;
  const script =
    wrap === undefined
      ? readBatchScript(path ?? "sbatch", await readJobFile(cli, file), cli.environment)
      : readBatchScript("wrap", `#!/bin/sh\n${wrap}\n`, cli.environment);
  script.options.read(words);
  return { ...script, arguments: rest };
}

export async function testOnly(
  cli: Cli,
  mesh: Mesh,
  script: BatchScript,
  prefix: Submitter["prefix"],
): Promise<number> {
  const { jobFile } = await prepareScript(cli, mesh, script, { prefix, flags: { upload: false } });
  const { faults } = await mesh.plan(jobFile);
  if (faults.length > 0) throw errorOfFaults(faults, script.options);
  note(cli, `The job would be accepted in partition ${script.options.text("partition")}.`);
  return EXIT.ok;
}
