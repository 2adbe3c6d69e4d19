import { locatePath } from "../model/job/locate-path.ts";
import { sharingOf } from "./implied.ts";
import type { JobFile } from "./job-file.ts";
import type { DocumentView, Report } from "./text/document-view.ts";
import { shownText } from "./text/odd-character.ts";

/** Reports properties that have no effect without a checkpoint. */
export function resumeRules(job: DocumentView, report: Report): void {
  if (job.has("checkpoint")) return;
  const allowed = "only with a checkpoint directory: --checkpoint out, or checkpoint: out in a job file";
  const resumeArgs = job.text("resumeArgs");
  if (resumeArgs !== undefined) report("resumeArgs", shownText(resumeArgs), allowed);
  for (const name of ["resumeFrom", "checkpointExclude", "checkpointMark"])
    if (job.has(name)) report(name, "a job without checkpoint", allowed);
  if (job.text("onTimeLimit") === "requeue") report("onTimeLimit", '"requeue"', allowed);
}

/**
 * Reports a checkpoint directory, an export or sharing in a folder of the nodes: gpumesh manages only folders that it has
 * created. The command line resolves this if it can prove that the nodes share the folder.
 */
export function reportForeignFolders(job: JobFile, report: Report): void {
  const { checkpoint, workdir: workingDirectory, outputDirectories = [] } = job;
  const { shared, sharedWorkingDirectory } = sharingOf(job);
  const start = workingDirectory === undefined ? "ownFolder" : locatePath(workingDirectory);
  const inPlace = `a job that runs in place in ${workingDirectory}`;
  const onCopy = "a job that runs on an uploaded copy (--upload, or a job file without a working directory)";
  if (job.export && start !== "ownFolder" && outputDirectories.length === 0)
    report("export", inPlace, `${onCopy}, because the mesh knows only the files in a job's own folders`);
  if (sharedWorkingDirectory && workingDirectory !== undefined)
    report(
      shared ? "shared" : "sharedWorkingDirectory",
      inPlace,
      `${onCopy}, because gpumesh can share only an uploaded copy`,
    );
  const directory = typeof checkpoint === "object" ? checkpoint.path : (checkpoint ?? "");
  if (shared && locatePath(directory) === "ownFolder")
    report(
      "checkpoint",
      `${shownText(directory)}, which is outside the shared folder`,
      "a relative path such as out",
    );
  if (job.checkpointMark !== undefined && typeof checkpoint === "object" && checkpoint.shared !== true)
    report(
      "checkpointMark",
      "checkpoint.path, which promises the mark file",
      `only with the short form, checkpoint: ${directory}, or with checkpoint.shared`,
    );
  if (typeof checkpoint !== "string") return;
  const place = locatePath(checkpoint);
  const unproven = "not known to be shared and writable on all nodes";
  const others =
    "a directory on a volume, or checkpoint: {path: ..., shared: true} in a job file if the nodes do share it";
  if (place === "elsewhere")
    report(
      "checkpoint",
      `${shownText(checkpoint)}, which is outside the working directory and ${unproven}`,
      `a relative path such as out, ${others}`,
    );
  else if (place === "workingDirectory" && start === "elsewhere")
    report(
      "checkpoint",
      `${shownText(checkpoint)} of ${inPlace}, which is ${unproven}`,
      `${onCopy}, ${others}`,
    );
}

/** The program would save in the home folder, of which no snapshot is taken. The short form of `checkpoint` is refused. */
export function warnOfTilde({ checkpoint }: JobFile): string | undefined {
  if (typeof checkpoint !== "object" || !checkpoint.path.startsWith("~")) return undefined;
  return `checkpoint.path ${checkpoint.path} is below the working directory, because only a shell replaces ~; for a home folder, write its absolute path`;
}
