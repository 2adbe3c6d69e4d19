import { numberIn } from "./cell.ts";
import { readCsv } from "./csv.ts";
import { traceOf, USUAL_START_MS, type Trace } from "./trace-job.ts";

/** A table of a team's jobs, with times in seconds. The columns `limit_s` and `warm` are optional. */
export function readTeams(text: string): Trace {
  return traceOf(
    readCsv(text, ["submit_s", "run_s", "nodes", "gpus_per_node", "user"]).map((row) => {
      const nodes = numberIn(row.cell("nodes"), { whole: true, least: 1 });
      const hasLimit = row.text("limit_s") !== "";
      return {
        name: "job",
        user: row.cell("user").text,
        nodes,
        gpus: nodes * numberIn(row.cell("gpus_per_node"), { whole: true }),
        submitMs: Math.round(numberIn(row.cell("submit_s")) * 1_000),
        runMs: Math.round(numberIn(row.cell("run_s")) * 1_000),
        limitMs: hasLimit ? Math.round(numberIn(row.cell("limit_s")) * 1_000) : null,
        startMs: USUAL_START_MS,
        isWarm: row.text("warm") !== "" && numberIn(row.cell("warm")) > 0,
      };
    }),
  );
}
