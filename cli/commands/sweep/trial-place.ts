import { existsSync } from "node:fs";
import type { Entries } from "../../../jobfile/merge-patch.ts";
import { callerPath, type Cli } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import type { PlaceRequest, WorkingDirectory } from "../submit/code/working-directory.ts";
import { shownPath } from "../submit/file-path.ts";
import { withPlace } from "../submit/over-file.ts";

/**
 * Trials get a copy of the folder even if their nodes have it. In place they would overwrite each other's files, and later
 * trials would run code that was edited meanwhile.
 */
export function preferCopy(cli: Cli, request: PlaceRequest): PlaceRequest {
  const { checkpoint, upload } = request;
  const workdir = request.workdir ?? (/^[^/$~]/.test(checkpoint ?? "") ? "." : undefined);
  const canCopy = workdir !== undefined && existsSync(callerPath(cli, shownPath(workdir)));
  return canCopy ? { ...request, upload: upload ?? true } : request;
}

/** The job of a sweep file, at the place that was found for its first trial. */
export function placeTrials(job: Entries, place: WorkingDirectory): Entries {
  const { checkpoint } = job;
  if (place.sharedCheckpoint === undefined || typeof checkpoint !== "string") return withPlace(job, place);
  if (/parameters\[|\$/.test(checkpoint)) return withPlace(job, { ...place, sharedCheckpoint: checkpoint });
  throw new CliError(
    `all trials would share the checkpoint directory ${checkpoint}: put the parameters into its path, or give a relative path without --no-upload`,
    EXIT.usage,
  );
}
