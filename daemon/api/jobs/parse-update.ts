import { status } from "@grpc/grpc-js";
import type { ChangeJobRequest__Output } from "../../../proto/gen/gpumesh/v1/ChangeJobRequest.ts";
import { DEPENDENCY_PATTERN, dependencyOf, namedDependency } from "../../../jobfile/dependency.ts";
import { TIME_LIMIT_SECONDS_MAX } from "../../../jobfile/limits.ts";
import { defined, given } from "../../../model/defined.ts";
import { poolId } from "../../../model/ids.ts";
import { parsePorts, PORTS_ALLOWED } from "../../../model/job/exposed-ports.ts";
import type { JobUpdate } from "../../../model/job/job-change.ts";
import type { Dependency, JobSpec } from "../../../model/job/job.ts";
import { beginTimeAllowed, parseBeginTime } from "../../../model/text/begin-time.ts";
import { durationAllowed, durationSeconds } from "../../../model/text/duration.ts";
import { parsePriority, PRIORITY_ALLOWED } from "../../../model/text/priority.ts";
import { NAME_ALLOWED, NAME_PATTERN } from "../../../model/text/resource-name.ts";
import { CallError } from "../../mesh/call-error.ts";

const VALUE_LENGTH_MAX = 100;
const DEPENDENCIES_MAX = 1_000;

/**
 * Throws a CallError that names the first faulty value.
 *
 * @param specs of the jobs that the update is for
 */
export function parseUpdate(
  request: ChangeJobRequest__Output,
  specs: readonly JobSpec[],
  now: number,
): JobUpdate {
  const field = <Value>(
    name: "priority" | "time" | "name" | "pool" | "begin" | "expose",
    parse: (text: string, refuse: Refuse) => Value,
  ): Value | undefined =>
    given(request[name], (text) => {
      const refuse: Refuse = (allowed) => {
        const found = JSON.stringify(text.slice(0, VALUE_LENGTH_MAX));
        throw new CallError(status.INVALID_ARGUMENT, `${name} ${found}: give ${allowed}`);
      };
      return text.length > VALUE_LENGTH_MAX ? refuse("a shorter value") : parse(text.trim(), refuse);
    });
  const { set = [], unset = [] } = request.variables ?? {};
  const env = set.map(({ name, value, literal }) => ({ name, value, ...(literal && { literal }) }));
  const update = defined({
    env: env.length === 0 ? undefined : env,
    unset: unset.length === 0 ? undefined : unset,
    after: given(request.after, parseAfter),
    priority: field("priority", (text, refuse) => parsePriority(text) ?? refuse(PRIORITY_ALLOWED)),
    maxRunSeconds: field("time", (text, refuse) => parseTimeLimit(text, specs, refuse)),
    expose: field("expose", (text, refuse) => parsePorts(text) ?? refuse(`${PORTS_ALLOWED}, or none`)),
    name: field("name", parseName),
    pool: given(field("pool", parseName), poolId),
    begin: field("begin", (text, refuse) => parseBeginTime(text, now) ?? refuse(beginTimeAllowed(text))),
  });
  if (Object.keys(update).length > 0 || request.atOnce !== undefined) return update;
  throw new CallError(status.INVALID_ARGUMENT, "nothing to update: give priority, time, name, pool or begin");
}

/** Null for no limit. */
export function parseAtOnce(text: string): number | null {
  if (text === "none") return null;
  if (/^[1-9]\d{0,4}$/.test(text)) return Number(text);
  const found = JSON.stringify(text.slice(0, VALUE_LENGTH_MAX));
  throw new CallError(status.INVALID_ARGUMENT, `at-once ${found}: give a number from 1 to 99999, or none`);
}

function parseAfter(text: string): readonly Dependency[] {
  const words = text === "none" ? [] : [...new Set(text.split(","))];
  if (
    words.length > DEPENDENCIES_MAX ||
    words.some((word) => !DEPENDENCY_PATTERN.test(word) || namedDependency(word))
  )
    throw new CallError(
      status.INVALID_ARGUMENT,
      `after ${JSON.stringify(text.slice(0, VALUE_LENGTH_MAX))}: give at most ${DEPENDENCIES_MAX} jobs such as 12 or afternotok:12, or none`,
    );
  return words.map(dependencyOf);
}

type Refuse = (allowed: string) => never;

function parseName(text: string, refuse: Refuse): string {
  return NAME_PATTERN.test(text) ? text : refuse(NAME_ALLOWED);
}

function parseTimeLimit(text: string, specs: readonly JobSpec[], refuse: Refuse): number | null {
  if (text === "none") return null;
  const duration = text.replace(/^\+/, "");
  const typed = durationSeconds(duration) ?? refuse(durationAllowed(duration));
  const seconds = typed + (duration === text ? 0 : commonLimit(specs, refuse));
  return seconds > 0 && seconds <= TIME_LIMIT_SECONDS_MAX
    ? seconds
    : refuse(`more than 0 s and at most ${TIME_LIMIT_SECONDS_MAX / 86_400} days, or none`);
}

/** 0 without jobs: `apply` then says that they have ended. */
function commonLimit(specs: readonly JobSpec[], refuse: Refuse): number {
  const [limit = 0, ...others] = new Set(specs.map(({ maxRunSeconds }) => maxRunSeconds ?? null));
  if (others.length > 0) return refuse('a time without "+", because the jobs have different time limits');
  return limit ?? refuse('a time without "+", because the job has no time limit to extend');
}
