import { numberIn } from "./cell.ts";
import { readCsv } from "./csv.ts";
import { traceOf, USUAL_START_MS, type Trace } from "./trace-job.ts";

/**
 * Seconds that a job of each model takes to start on 8 GPUs, as Muri's authors measured them (`overhead_dict` in
 * simulator/run_sim.py of Rivendile/Muri).
 */
const START_SECONDS: ReadonlyMap<string, number> = new Map([
  ["vgg16", 9],
  ["vgg19", 9],
  ["resnet18", 7],
  ["shufflenet_v2_x1_0", 5],
  ["bert", 10],
  ["gpt2", 10],
  ["a2c", 46],
  ["dqn", 6],
]);

/** The traces of Muri's simulator: a table with times in ms. */
export function readMuri(text: string): Trace {
  return traceOf(
    readCsv(text, ["num_gpu", "submit_time", "duration"]).map((row) => {
      const name = row.text("model_name") || "job";
      const seconds = START_SECONDS.get(name);
      return {
        name,
        user: row.text("user") || "somebody",
        gpus: numberIn(row.cell("num_gpu"), { whole: true, least: 1 }),
        submitMs: numberIn(row.cell("submit_time")),
        runMs: numberIn(row.cell("duration")),
        limitMs: null,
        startMs: seconds === undefined ? USUAL_START_MS : seconds * 1_000,
      };
    }),
  );
}
