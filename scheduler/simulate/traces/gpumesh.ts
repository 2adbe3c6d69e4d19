import { JsonValue } from "./json.ts";
import { traceOf, USUAL_START_MS, type Trace, type TraceJob } from "./trace-job.ts";

const EXPECTED = "the output of: gpumesh job list --output json";

/** The history of a mesh, as `gpumesh job list --output json` prints it. */
export function readHistory(text: string): Trace {
  const list = JsonValue.parse(text, EXPECTED);
  return traceOf((list.at("jobs") ?? list).list(EXPECTED).map(jobOf));
}

function jobOf(job: JsonValue): TraceJob {
  const [startedAt, endedAt] = [job.at("startedAtMs")?.number() ?? 0, job.at("endedAtMs")?.number() ?? 0];
  const document = job.needed("specJson");
  const spec = JsonValue.parse(document.string() || "{}", "a job's specification");
  const shape = spec.at("shape");
  const each = (shape?.at("gpus") ?? shape?.at("gpusAtLeast"))?.number() ?? 0;
  const limitSeconds = spec.at("maxRunSeconds")?.number();
  return {
    name: job.at("name")?.string() ?? "job",
    user: job.at("submittedBy")?.string() ?? "somebody",
    gpus: each * (spec.at("nodeCount")?.number() ?? 1),
    submitMs: job.needed("submittedAtMs").number(),
    runMs: startedAt === 0 ? 0 : Math.max(0, endedAt - startedAt),
    limitMs: limitSeconds === undefined ? null : limitSeconds * 1_000,
    startMs: USUAL_START_MS,
  };
}
