import type { Entries } from "../../../jobfile/merge-patch.ts";
import type { Fault } from "../../../model/fault.ts";
import type { Mesh, SweepOptions } from "../../client/client.ts";
import { note, type Cli, type GlobalOptions } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";
import { withActivation } from "../submit/environment/project.ts";
import { downloadResults, type DownloadFlags } from "../submit/download.ts";
import { withCallerSecrets } from "../submit/own-secrets.ts";
import { noteWarnings, printFaults } from "../submit/print-faults.ts";
import { faultsOfOptions } from "../submit/typed-options.ts";
import { optionFor, type TypedSweep } from "./parameter-options.ts";
import { leaveSweep, noteSweepEnvironment } from "./submitted.ts";
import { waitForSweep } from "./wait.ts";
import { withJobNumbersInSweep } from "../submit/after-names.ts";
import { uploadAndCreateSweep } from "../submit/upload-last.ts";
import { nameInFile } from "../../../jobfile/sweep/parameter-names.ts";

/** A typed sweep with its job, which has the sweep's name. */
interface PreparedSweep extends TypedSweep {
  readonly job: Entries;
  readonly attached: SweepOptions;
}

/** `gpumesh run --param`. Returns the exit code. */
export async function runSweep(
  cli: Cli,
  options: GlobalOptions & DownloadFlags & { readonly detach?: true },
  mesh: Mesh,
  { settings, parameters, job: { name, ...job }, attached }: PreparedSweep,
): Promise<number> {
  const names = [...parameters.keys()].map(nameInFile);
  const { jobFile, secrets } = await withCallerSecrets(cli, mesh, JSON.stringify(job), names);
  const numbered = await withJobNumbersInSweep(cli, mesh, JSON.parse(jobFile) as Entries);
  const file = JSON.stringify({
    name,
    ...settings,
    job: JSON.parse(await withActivation(cli, JSON.stringify(numbered), attached)) as unknown,
  });
  const submitted = await uploadAndCreateSweep(mesh, file, { ...attached, secrets });
  noteWarnings(cli, submitted);
  if (submitted.kind === "faults") {
    const faults = submitted.faults.flatMap((fault) => asTyped(fault, options));
    return printFaults(cli, { output: options.output }, { jobId: 0, faults });
  }
  noteSweepEnvironment(cli, attached);
  for (const typed of parameters.keys()) {
    const key = nameInFile(typed);
    if (!file.includes(`parameters['${key}']`) && !file.includes(`PARAM_${key}`))
      note(cli, `warning: the command has no {${typed}}, so trials get that value only as $PARAM_${key}`);
  }
  if (options.detach) return leaveSweep(cli, options, submitted);
  const exitCode = await attend(cli, options, mesh, submitted.jobId);
  return downloadResults(cli, mesh, [submitted.jobId], options, exitCode);
}

function asTyped(fault: Fault, options: object): readonly Fault[] {
  const [property = ""] = fault.path.split(".");
  if (property === "") return [fault];
  return property === "job" ? faultsOfOptions([fault], options) : [{ ...fault, path: optionFor(property) }];
}

async function attend(cli: Cli, options: GlobalOptions, mesh: Mesh, id: number): Promise<number> {
  const interrupt = new AbortController();
  const release = cli.onInterrupt(() => interrupt.abort());
  note(cli, `sweep ${id} is submitted; Ctrl-C stops it. To see its trials: gpumesh sweep show ${id}`);
  try {
    return await waitForSweep(cli, options, mesh, id, { signal: interrupt.signal });
  } catch (error) {
    if (!interrupt.signal.aborted) throw error;
  } finally {
    release();
  }
  await mesh.stopSweep(id);
  note(cli, `\nSweep ${id} is stopped. To continue it: gpumesh sweep resubmit-failed ${id}`);
  return EXIT.interrupted;
}
