import { dirname } from "node:path";
import { formatRerun, RESUME_FLAG } from "../../../../model/job/rerun-line.ts";
import type { Evidence, Verdict } from "./verdict.ts";

/** With these, the program has not continued from its save, so the job should go back to it. */
const NOT_RESUMED = new Set(["notLoaded", "looksElsewhere", "restartFailed", "countsAgain"]);

export interface NextStep {
  /** A sentence that ends with a colon. */
  readonly purpose: string;
  readonly command: string;
}

/**
 * The command that replaces the job by one with the options that the test has found missing; null if there are none.
 *
 * @param marks the job's own `--checkpoint-mark`, and the one that it should have
 */
export function findNextStep(
  id: number,
  { attempt, storage, stop, warnings }: Evidence,
  { cause }: Verdict,
  marks: Readonly<Record<"given" | "suggested", string | undefined>>,
): NextStep | null {
  const checkpointMark = marks.suggested === marks.given ? undefined : marks.suggested;
  if (NOT_RESUMED.has(cause)) {
    const from = storage === "replicated" && stop.savedBytes ? attempt + 1 : "newest";
    const mark = checkpointMark ?? marks.given;
    const path =
      mark &&
      (/(?:^|\/)[^*/]*\*[^*/]*$/.test(dirname(mark)) ? "$GPUMESH_RESUME_DIR" : "$GPUMESH_RESUME_FILE");
    const withPath = path ? `, and keep ${path} only if it takes the save's path` : "";
    return {
      purpose: `To continue from the save, put the program's own flag in place of ${RESUME_FLAG}${withPath}:`,
      command: formatRerun(id, {
        from,
        checkpointMark,
        resumeArgs: path ? `${RESUME_FLAG} "${path}"` : RESUME_FLAG,
      }),
    };
  }
  if (checkpointMark !== undefined && cause !== "disturbed")
    return {
      purpose: "To continue with a mark:",
      command: formatRerun(id, { from: "newest", checkpointMark }),
    };
  const [, purpose, command] =
    /\. (To [^:]*:) (gpumesh job rerun \d+ --cancel .*)$/m.exec(warnings.join("\n")) ?? [];
  return purpose && command ? { purpose, command } : null;
}
