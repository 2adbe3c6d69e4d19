import { basename, join } from "node:path";
import { CODE_FOLDER_NAME } from "../../../../launch/layout.ts";
import { unpackedMark } from "../../../../model/job/upload-list.ts";
import type { PartPlan } from "../part-plan.ts";
import { readyUnless, type Readiness } from "./hook.ts";
import { readScript } from "./run-script.ts";

/**
 * Prints the first file of the copy $1 that is newer than the mark $3, if there is one, and that the shared folder $2 does not
 * have alike. What tools note of their own run holds times and paths, and does not count: what they have installed or fetched does.
 * For the same reason, the scripts of a venv need only exist.
 */
const FIND_LOST = String.raw`cd "$1" || exit
shared=$2 mark=$3
if [ -e "$mark" ]; then set -- -cnewer "$mark"; else set --; fi
find . \( -type d \( -name __pycache__ -o -name '*.egg-info' -o -path '*/build/lib' -o -path '*/build/lib.*-*' \
  -o -path '*/build/temp.*-*' -o -path '*/build/bdist.*' -o -path '*/build/scripts-*' -o -path '*/.cache/huggingface/download' \) \
  -o -path '*/.git/*' \( -name objects -o -name logs -o -name index -o -name FETCH_HEAD \) \) -prune \
  -o \( -type f -o -type l \) "$@" ! -exec sh -c '
  [ ! -L "$1" ] || exec test "$(readlink "$1")" = "$(readlink "$0/$1")"
  case $1 in
    */pyvenv.cfg | *.dist-info/* | */site-packages/__editable__*) exec test -e "$0/$1" ;;
    */site-packages/*.pth) [ "$(basename "$(dirname "$1")")" != site-packages ] || exec test -e "$0/$1" ;;
    */bin/*) [ ! -e "$(dirname "$1")/../pyvenv.cfg" ] || exec test -e "$0/$1" ;;
  esac
  exec cmp -s "$1" "$0/$1"' "$shared" {} \; -printf %P -quit`;

const ELSEWHERE =
  "Write into $GPUMESH_SETUP_DIR, as pip and uv do by default, or move that step into the command, or submit with --no-shared";

/** A sidecar's setup has run in a copy that the shared folder is about to replace. Refuses the job if that would lose a file. */
export async function checkSetupFiles(
  { handle, setup, firstDir }: PartPlan,
  signal: AbortSignal,
): Promise<Readiness> {
  const copy = join(handle.dir, CODE_FOLDER_NAME);
  const words = [copy, join(firstDir, CODE_FOLDER_NAME), unpackedMark(copy)];
  const { output, fault } = await readScript(FIND_LOST, words, setup.user, signal);
  if (output === "") return readyUnless(fault && `cannot list the files of its setup: ${fault}`);
  const advice = basename(output) === "uv.lock" ? "Run uv lock before you submit" : ELSEWHERE;
  const reason = `its setup has written ${JSON.stringify(output)} into the working directory, but the components share one folder, and the main component's setup has not written the same there. ${advice}`;
  return { kind: "refused", reason, isFinal: true };
}
