import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { Command, InvalidArgumentError } from "commander";
import { errorMessage } from "../../runtime/errors.ts";
import { textOfBytes } from "../../runtime/text-of-bytes.ts";
import { readCurves, replayCurves } from "./replay-curves.ts";

const command = new Command("npm run conformance:asha --")
  .description("Replays learning curves under early stopping, and prints the step at which each trial ends.")
  .argument("<table...>", "CSV with a row for each trial and the columns loss_1, loss_2, ...")
  .option("--first-rung <step>", "as in a sweep file", atLeast(1), 2)
  .option("--divisor <number>", "as in a sweep file", atLeast(2), 3)
  .option("--at-once <trials>", "as in a sweep file", atLeast(1), 8)
  .option("--trials <rows>", "how many rows to take, from the first", atLeast(1), 200)
  .parse();
const { trials, atOnce, ...earlyStopping } =
  command.opts<Record<"firstRung" | "divisor" | "atOnce" | "trials", number>>();

console.log(`table\tsteps_run\twinner_row\tlast_step_of_rows_0_to_${trials - 1}`);
for (const path of command.args) {
  try {
    const table = textOfBytes(readFileSync(path));
    if (table.kind === "unreadable") throw new Error(`it ${table.reason}`);
    const curves = readCurves(table.text).slice(0, trials);
    const { stepsRun, winnerRow, lastSteps } = replayCurves(curves, earlyStopping, atOnce);
    console.log([basename(path, ".csv"), stepsRun, winnerRow, lastSteps.join(",")].join("\t"));
  } catch (error) {
    command.error(`${path}: ${errorMessage(error)}`);
  }
}

function atLeast(least: number): (text: string) => number {
  return (text) => {
    if (Number.isSafeInteger(Number(text)) && Number(text) >= least) return Number(text);
    throw new InvalidArgumentError(`Give a whole number from ${least} on.`);
  };
}
