import { supports } from "../model/format.ts";
import { isUnderMpirun } from "../model/job/ranks.ts";
import { declaresSaveOnNotice } from "../model/job/saves-on-notice.ts";
import type { LaunchInput } from "./launch-input.ts";

/** A pipe ends with the code of its last program, and a launcher may give 1 although all its ranks have saved. */
const HIDES_EXIT_CODE =
  /\||(?<![-\w])(?:torchrun|torch\.distributed|accelerate|deepspeed|horovodrun|mpirun|mpiexec|srun)\b/;

/**
 * Shell text in front of the line of a job that saves on SIGTERM. The program's exit code says whether that save is
 * complete, but a shell without a trap dies of the signal and gives 143.
 */
export function exitCodeTrap({ spec, attempt }: LaunchInput, line: string): string {
  if (!declaresSaveOnNotice(spec) || !supports(attempt, "declaredSaves")) return "";
  return isUnderMpirun(spec) || HIDES_EXIT_CODE.test(line) ? "" : "trap 'exit $?' TERM; ";
}
