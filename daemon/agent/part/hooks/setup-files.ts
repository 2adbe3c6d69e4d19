import { join } from "node:path";
import { CODE_FOLDER_NAME } from "../../../../launch/layout.ts";
import { unpackedMark } from "../../output/job-files.ts";
import type { PartPlan } from "../part-plan.ts";
import { readyUnless, type Readiness } from "./hook.ts";
import { readScript } from "./run-script.ts";

/**
 * Prints the first file of the copy $1 that is newer than the mark $3, if there is one, and that the shared folder $2 does not
 * have alike. Python's bytecode and what setuptools leaves of an installation do not count.
 */
const FIND_LOST = String.raw`cd "$1" || exit
shared=$2 mark=$3
if [ -e "$mark" ]; then set -- -cnewer "$mark"; else set --; fi
find . \( -name __pycache__ -o -name '*.egg-info' -o -path '*/build/lib' -o -path '*/build/lib.*-*' -o -path '*/build/temp.*-*' \
  -o -path '*/build/bdist.*' -o -path '*/build/scripts-*' \) -type d -prune -o \( -type f -o -type l \) "$@" ! -exec sh -c '
  if [ -L "$1" ]; then [ "$(readlink "$1")" = "$(readlink "$0/$1")" ]; else cmp -s "$1" "$0/$1"; fi' "$shared" {} \; -printf %P -quit`;

/** A sidecar's setup has run in a copy that the shared folder is about to replace. Refuses the job if that would lose a file. */
export async function checkSetupFiles(
  { handle, setup, firstDir }: PartPlan,
  signal: AbortSignal,
): Promise<Readiness> {
  const copy = join(handle.dir, CODE_FOLDER_NAME);
  const words = [copy, join(firstDir, CODE_FOLDER_NAME), unpackedMark(copy)];
  const { output, fault } = await readScript(FIND_LOST, words, setup.user, signal);
  if (output === "") return readyUnless(fault && `cannot list the files of its setup: ${fault}`);
  const reason = `its setup has written ${JSON.stringify(output)} into the working directory, but the shared folder keeps only the files of the main component's setup. Write into $GPUMESH_SETUP_DIR, as pip and uv do by default, or move that step into the command, or submit with --no-shared`;
  return { kind: "refused", reason, isFinal: true };
}
