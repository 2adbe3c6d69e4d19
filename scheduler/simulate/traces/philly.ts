import { parseInstant } from "../../../model/text/instant.ts";
import { JsonValue } from "./json.ts";
import { traceOf, USUAL_START_MS, type Trace, type TraceJob } from "./trace-job.ts";

/** `cluster_job_log` of Microsoft's Philly traces (msr-fiddle/philly-traces): a JSON list of jobs with their attempts. */
export function readPhilly(text: string): Trace {
  const expected = "a list of jobs, as in cluster_job_log of the Philly traces";
  return traceOf(JsonValue.parse(text, expected).list(expected).map(jobOf));
}

function jobOf(job: JsonValue): TraceJob {
  const attempts = job.needed("attempts").list("a list of attempts");
  const ranMs = attempts.map((attempt) => {
    const [from, to] = [timeIn(attempt.at("start_time")), timeIn(attempt.at("end_time"))];
    return from === null || to === null ? 0 : Math.max(0, to - from);
  });
  return {
    name: job.at("vc")?.string() ?? "job",
    user: job.at("user")?.string() ?? "somebody",
    gpus: Math.max(0, ...attempts.map(gpusOf)),
    submitMs: timeIn(job.needed("submitted_time")) ?? job.needed("submitted_time").fail(TIME_FORM),
    runMs: ranMs.reduce((sum, ms) => sum + ms, 0),
    limitMs: null,
    startMs: USUAL_START_MS,
  };
}

function gpusOf(attempt: JsonValue): number {
  const nodes = attempt.at("detail")?.list("a list of machines") ?? [];
  return nodes.reduce((sum, node) => sum + node.needed("gpus").list("a list of GPUs").length, 0);
}

const TIME_FORM = "a time such as 2017-10-07 01:11:39";

/** Unix ms, as if the time were UTC. Null where the trace has none. */
function timeIn(time: JsonValue | undefined): number | null {
  if (time === undefined || time.value === null || time.value === "None" || time.value === "") return null;
  return parseInstant(`${time.string().replace(/ P[SD]T$/, "")}Z`) ?? time.fail(TIME_FORM);
}
