import { findResumption } from "../model/job/resumption.ts";
import type { Toolkit } from "../model/job/toolkit.ts";
import { appendArguments } from "./append-arguments.ts";
import type { CheckpointFolder, LaunchInput } from "./launch-input.ts";
import { RESUMED_FILE_NAME } from "./layout.ts";

/** How an attempt tells the user's program that there is a checkpoint to continue from. */
export interface Resumption {
  /** The job's toolkit, with `resumeArgs` if they may apply. */
  readonly toolkit: Toolkit;
  /** Shell text in front of the program's line. */
  readonly prelude: string;
  /** A shell line that each node runs before any rank starts; null for none. */
  readonly check: string | null;
}

const RESUMED = "GPUMESH_RESUMED";
const FOUND = `"$GPUMESH_ATTEMPT_DIR/${RESUMED_FILE_NAME}"`;
const EXPORT_MARKED = `[ ! -s ${FOUND} ] || { GPUMESH_RESUME_FILE=$GPUMESH_CHECKPOINT_DIR/$(cat ${FOUND}); GPUMESH_RESUME_DIR=\${GPUMESH_RESUME_FILE%/*}; export GPUMESH_RESUME_FILE GPUMESH_RESUME_DIR; }; `;

/**
 * Only the nodes can see whether a shared directory holds something. They look before any rank can write there, so all
 * of them find the same.
 */
export function planResumption(
  { spec, attempt }: LaunchInput,
  checkpoint: CheckpointFolder | null,
): Resumption {
  const { toolkit } = spec;
  const words = spec.resumeArgs?.trim() ?? "";
  const told = (text: string): Toolkit => (words === "" ? toolkit : withWords(toolkit, text));
  const marked = spec.checkpointMark === undefined ? "" : EXPORT_MARKED;
  const resumption =
    attempt.main === undefined ? findResumption(spec, attempt) : checkpoint && attempt.main.resumes;
  if (resumption === "restored")
    return { toolkit: told(words), prelude: `export ${RESUMED}=1; ${marked}`, check: null };
  if (checkpoint?.kind !== "shared" || resumption !== "ifFound") return { toolkit, prelude: "", check: null };
  return {
    toolkit: told(`\${${RESUMED}:+${words}}`),
    prelude: `[ ! -e ${FOUND} ] || export ${RESUMED}=1; ${marked}`,
    check: `[ -z "$(find "$GPUMESH_CHECKPOINT_DIR/" ! -type d 2>/dev/null | head -n 1)" ] || : >${FOUND}`,
  };
}

function withWords(toolkit: Toolkit, words: string): Toolkit {
  if ("commandLine" in toolkit)
    return { ...toolkit, commandLine: appendArguments(toolkit.commandLine, words) };
  // Arguments are shell text too, and may go on with `| tee log`.
  const extend = (text: string): string => appendArguments(`_ ${text}`, words).slice("_ ".length);
  if (toolkit.kind === "tensorFlow") {
    return {
      ...toolkit,
      masterArguments: extend(toolkit.masterArguments),
      workerArguments: extend(toolkit.workerArguments),
      serverArguments: extend(toolkit.serverArguments),
    };
  }
  return "program" in toolkit
    ? { ...toolkit, program: { ...toolkit.program, arguments: extend(toolkit.program.arguments) } }
    : { ...toolkit, script: { ...toolkit.script, arguments: extend(toolkit.script.arguments) } };
}
