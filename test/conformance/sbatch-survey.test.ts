// Needs: shared data, prepared data
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parseJobFile } from "../../jobfile/parse-job-file.ts";
import { readBatchScript } from "../../slurm/model/batch-script.ts";
import { SlurmError } from "../../slurm/model/getopt.ts";
import { nativeJob } from "../../slurm/model/native-job.ts";
import { Options } from "../../slurm/model/options.ts";

const rows = readFileSync(new URL("../../../shared/data/sbatch/sbatch-survey.tsv", import.meta.url), "utf8")
  .trimEnd()
  .split("\n")
  .slice(1)
  .map((line) => line.split("\t"));
/** Templates have these where their user must fill in a value. */
const PLACEHOLDER = /\{\}|<partition>|\$NUM_NODES|your_own_\w+/g;

function isAccepted(directives: string, steps: string): boolean {
  try {
    const script = readBatchScript(
      "a.sbatch",
      `#!/bin/sh\n#SBATCH ${directives.replaceAll("=VALUE", "=value")}`,
      {},
    );
    const step = new Options("srun");
    for (const word of steps.split(" ")) if (word.startsWith("--")) step.read([word]);
    const { kind } = parseJobFile(JSON.stringify(nativeJob(script, 0)));
    return kind === "job" && script.options.warnings.length + step.warnings.length === 0;
  } catch (error) {
    if (error instanceof SlurmError) return false;
    throw error;
  }
}

it("accepts the options of all public scripts, once their placeholders are filled in", () => {
  const refused = rows.filter(
    ([, , , directives = "", steps = ""]) => !isAccepted(directives.replaceAll(PLACEHOLDER, "1"), steps),
  );
  expect(rows).toHaveLength(97);
  expect(refused).toEqual([]);
});
