import type { Attempt, ResumeTest } from "../../../client/client.ts";
import { span } from "../../../output/times.ts";
import type { OutputComparison } from "./compare-output.ts";

/** A node reports a read within this time. */
export const REPORT_MS = 5_000;
/** A program that prints no steps has this long to fail on the save that it has read. */
export const LOAD_MS = 30_000;

/** All that is known of a test whose job has been stopped. */
export interface Evidence extends ResumeTest {
  readonly stop: NonNullable<ResumeTest["stop"]>;
  /** As the job was submitted; empty for none. */
  readonly directory: string;
  readonly resumeArgs: string;
  /** The first attempt to run after the stop. */
  readonly next: Pick<Attempt, "number" | "outcome" | "reason" | "resumedFromMs"> & {
    readonly hasSaved: boolean;
  };
  readonly output: OutputComparison;
  readonly warnings: readonly string[];
}

export interface Verdict {
  readonly result: "passed" | "failed" | "inconclusive";
  /** For scripts; docs/reference/test-resume.md lists them. */
  readonly cause: string;
  readonly finding: string;
  /** The missing option or line, or else what the test cannot know. */
  readonly advice: string;
}

/** The first fault decides, in the order of events. */
export function reachVerdict(evidence: Evidence): Verdict {
  return checkSave(evidence) ?? checkRestart(evidence) ?? checkLoad(evidence) ?? weighResume(evidence);
}

/** For how much longer the next attempt is worth watching. */
export function watchMsLeft(evidence: Evidence): number {
  const { next, reading, output } = evidence;
  if (next.outcome !== "") return 0;
  const hasWorked = output.hasAdvanced || next.hasSaved;
  if (checkSave(evidence) !== null) return hasWorked ? REPORT_MS : LOAD_MS;
  if (reading === "ignored") return REPORT_MS;
  if (output.awaitsCounter) return Infinity;
  if (reading === "read") return hasWorked ? REPORT_MS : LOAD_MS;
  const isShown = reading === "unseen" || output.counting === "restarts";
  return hasWorked && isShown ? REPORT_MS : Infinity;
}

function checkSave(evidence: Evidence): Verdict | null {
  const { stop, savesOnNotice, directory } = evidence;
  if (stop.ending === "lost") return disturbed("a node was lost during the stop");
  if (savesOnNotice && !stop.savedOnNotice) return explainMissedSave(evidence);
  if (stop.savedAtMs > 0 && stop.savedBytes !== 0) return null;
  return {
    result: "failed",
    cause: "noSave",
    finding: `the program has saved nothing in ${directory}`,
    advice:
      "If it saves in another folder, name that one with --checkpoint. Otherwise test again after its first save.",
  };
}

function explainMissedSave({ stop, graceMs, directory }: Evidence): Verdict {
  const cure =
    "Add a callback or a SIGTERM handler that saves and exits (docs/jobs/recipes.md), or leave out --saves-on-notice.";
  const promise = "the job declares savesOnNotice, but";
  if (stop.ending === "sigkill")
    return {
      result: "failed",
      cause: "graceExceeded",
      finding: `${promise} was killed at the end of its grace period (${span(graceMs)})`,
      advice: `${cure} If it was still saving, submit it with a longer stopGrace.`,
    };
  if (stop.ending === "unknown")
    return {
      result: "inconclusive",
      cause: "unknownExit",
      finding: `${promise} the exit code of its save is hidden, as by a script with a trap, so that save is only a guess`,
      advice:
        "Mark the save at SIGTERM with --checkpoint-mark or $GPUMESH_CHECKPOINT_MARK, or remove the trap.",
    };
  if (stop.ending === "sigterm")
    return {
      result: "failed",
      cause: "noHandler",
      finding: `${promise} SIGTERM ended it without a save`,
      advice: `${cure} If it has one, the signal may have come during a periodic save: test again.`,
    };
  return {
    result: "failed",
    cause: "exitWithoutSave",
    finding: `${promise} it exited after SIGTERM without a save in ${directory}`,
    advice: `${cure} If it has saved in another folder, name that one with --checkpoint. If it exits with an error after its save, make it exit with 0.`,
  };
}

function checkRestart(evidence: Evidence): Verdict | null {
  const { next, stop, storage } = evidence;
  if (storage === "replicated" && next.resumedFromMs < stop.savedAtMs)
    return disturbed(`the newest save was not available to attempt ${next.number}`);
  if (next.outcome === "" || next.outcome === "succeeded") return null;
  const finding = `attempt ${next.number} has ended: ${next.reason}`;
  if (["cancelled", "preempted", "requeued"].includes(next.outcome)) return disturbed(finding);
  const advice = "Correct the cause, which may be in --resume-args or in the lines that load the save.";
  return checkFolder(evidence) ?? { result: "failed", cause: "restartFailed", finding, advice };
}

function checkLoad(evidence: Evidence): Verdict | null {
  const { reading, next, output, directory, resumeArgs } = evidence;
  if (!isUnread(evidence)) return null;
  const mayReadLater = reading === "unread" && output.counting !== "restarts";
  const cure =
    resumeArgs === ""
      ? `Make the program load its newest save from ${directory}, and pass any flag for that with --resume-args.`
      : `The program got "${resumeArgs}": check that these --resume-args make it load from ${directory}.`;
  return (
    checkFolder(evidence) ?? {
      result: "failed",
      cause: "notLoaded",
      finding: `attempt ${next.number} has read no file of its save: it loads none, or looks outside ${directory}`,
      advice: mayReadLater ? `${cure} If it was still starting, test again with a longer --wait.` : cure,
    }
  );
}

function checkFolder(evidence: Evidence): Verdict | null {
  const { output, directory } = evidence;
  if (!isUnread(evidence) || output.notFound === "") return null;
  return {
    result: "failed",
    cause: "looksElsewhere",
    finding: `the save is unread in ${directory}, and the program looks elsewhere: "${output.notFound}"`,
    advice: `Point the program, or its --resume-args, at the save in ${directory}.`,
  };
}

/** A read alone proves nothing: a start from the weights reads the save too. */
function weighResume({ reading, output, stop, next }: Evidence): Verdict {
  const attempt = `attempt ${next.number}`;
  if (output.counting === "restarts")
    return {
      result: "inconclusive",
      cause: "countsAgain",
      finding: `${attempt} counts from ${output.counter?.after} again, after ${output.counter?.before} before the stop`,
      advice:
        "Unless the save is that early, make the program load all its state, and pass any flag for that with --resume-args.",
    };
  if (stop.savedOnNotice && output.repeatsSteps)
    return {
      result: "inconclusive",
      cause: "repeatsSteps",
      finding: `${attempt} repeats steps from before the save at SIGTERM`,
      advice: "Check that the program loads its newest save: sorted as text, step-9 comes after step-62.",
    };
  if (output.counting !== "continues")
    return {
      result: "inconclusive",
      cause: reading === "read" ? "onlyRead" : "unseen",
      finding:
        reading === "read"
          ? `${attempt} has read from its save, but its output does not show whether it continues, or starts over with those weights`
          : `no read can be seen, and the output of ${attempt} does not show where it began`,
      advice: adviseOnCounter(output),
    };
  const finding = `${attempt} ${reading === "read" ? "has read from its save, and " : ""}continues its count of steps`;
  if (!stop.declared)
    return {
      result: "inconclusive",
      cause: "undeclared",
      finding: `${finding}, but the job declares no save, so the next stop may find half of one`,
      advice:
        "Name the last file of each save with --checkpoint-mark, or add --saves-on-notice if it saves at SIGTERM.",
    };
  const advice =
    "The test cannot know whether the program has restored all its state: compare the output before and after.\n" +
    "Many programs forget their best metric, and then replace their best model with a worse one.";
  return { result: "passed", cause: "resumed", finding, advice };
}

function adviseOnCounter({ counter }: OutputComparison): string {
  if (counter === null)
    return "Test again once the program has printed three steps or epochs, or make it print lines such as step=120. A progress bar of Rich, as in Lightning, is drawn only with --env TTY_COMPATIBLE=1.";
  return counter.after === null
    ? "If it prints its next step only later, test again with a longer --wait."
    : "Compare the output yourself, or test again after its next save.";
}

function isUnread({ reading }: Evidence): boolean {
  return reading === "unread" || reading === "ignored";
}

function disturbed(finding: string): Verdict {
  return { result: "inconclusive", cause: "disturbed", finding, advice: "Test again while the job runs." };
}
