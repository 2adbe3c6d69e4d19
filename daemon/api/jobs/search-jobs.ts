import { setImmediate as nextTurn } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import { foldCommand, foldText } from "../../../model/text/search.ts";
import type { JobSummary } from "../../../proto/gen/gpumesh/v1/JobSummary.ts";
import type { SearchJobsReply } from "../../../proto/gen/gpumesh/v1/SearchJobsReply.ts";
import type { SearchJobsRequest__Output as Search } from "../../../proto/gen/gpumesh/v1/SearchJobsRequest.ts";
import { workspaceOfJob } from "../../../scheduler/admission/workspaces.ts";
import { describePreempted } from "../../../scheduler/explain/preempted.ts";
import { describeSize } from "../../../scheduler/explain/penalty.ts";
import { describeUnsavedWork, listActive } from "../../../scheduler/explain/unsaved-work.ts";
import { defined } from "../../../model/defined.ts";
import { contains } from "../../../model/index-set.ts";
import { memberId } from "../../../model/job/job-array.ts";
import { summarizeCommand } from "../../../model/job/describe-command.ts";
import { isTerminal } from "../../../model/job/job.ts";
import { mayLookInto, seenBy, type Principal } from "../../../model/users/principal.ts";
import type { Store } from "../../state-store/store.ts";
import { freshStore, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { countAllGpus, gpusOf } from "./idle-jobs.ts";
import { findArray, TURN_MS_MAX } from "./find-job.ts";
import { filterMatcher, lastsUntil, presentAny } from "./job-calls.ts";
import { presentArray } from "./present-array.ts";
import { presentDisplayState, presentJobWarnings, presentMember } from "./present-job.ts";
import { allEntries, elapsedMs, groupOf, taskEntries, type Entry } from "./search-entries.ts";
import { presentSweep } from "./sweep-calls.ts";
import { listRecords } from "../../../state/components.ts";
import { nameSeenBy, sweepNameSeenBy } from "../../../model/secrets/values-of-others.ts";
import { loadShownCommand } from "./shown-command.ts";

type StateView = ReturnType<Store["view"]>;

const JOBS_MAX = 1_000;
const OFFSET_MAX = 10_000;
const TEXT_CHARACTERS_MAX = 200;
const REASON_CHARACTERS_MAX = 1_000;
const ENTRIES_PER_TURN = 5_000;
const FAILURES_FIRST = ["failed", "running", "terminating", "starting", "queued", "cancelled", "succeeded"];

const SORT_KEYS = new Map<string, (entry: Entry) => string | number>([
  ["id", ({ record }) => record.id],
  ["name", ({ name }) => name.toLowerCase()],
  ["user", ({ record }) => record.submittedBy],
  ["state", (entry) => (hasFailedItems(entry) ? 0 : FAILURES_FIRST.indexOf(entry.state))],
  ["time", elapsedMs],
]);

/** One pass over the jobs, in turns. Between turns it keeps only the matches up to the end of the requested page. */
export async function searchJobs(
  context: ApiContext,
  search: Search,
  user: Principal,
): Promise<SearchJobsReply> {
  const { arrayId, offset, limit, sort } = search;
  checkLimits(search);
  const order = orderBy(sort || "-id");
  const store = await freshStore(context);
  const view = store.view();
  const hasText = search.text !== "" || Boolean(search.filter?.command);
  const matches = matcher(view, search, user);
  const states = new Set(search.states);
  const end = offset + Math.min(limit > 0 ? limit : JOBS_MAX, JOBS_MAX);
  const entries =
    arrayId === 0
      ? allEntries(view, context.now())
      : taskEntries(view, findArray(view, arrayId), context.now());
  const jobsByState: Record<string, number> = {};
  let found: Entry[] = [];
  let [visited, total, partlyFailed] = [0, 0, 0];
  let turnEnds = performance.now() + TURN_MS_MAX;
  for (const stored of entries) {
    if (++visited % ENTRIES_PER_TURN === 0) found = found.toSorted(order).slice(0, end);
    if (visited % ENTRIES_PER_TURN === 0 || performance.now() > turnEnds) {
      await nextTurn();
      turnEnds = performance.now() + TURN_MS_MAX;
    }
    const entry = withShownName(stored, user);
    if (!matches(entry, hasText && entry.spec ? summarizeCommand(entry.spec.toolkit) : "")) continue;
    if (hasText && !mayLookInto(user, entry.record.submittedBy)) {
      const isFound = (command: string): boolean => matches(entry, command);
      if (!isFound(await loadCommand(store, user, entry, isFound))) continue;
    }
    jobsByState[entry.state] = (jobsByState[entry.state] ?? 0) + 1;
    const isPartlyFailed =
      search.withFailedTasks === true && entry.state !== "failed" && hasFailedTasks(view, entry);
    if (isPartlyFailed) partlyFailed++;
    if (states.size > 0 && !states.has(entry.state) && !(isPartlyFailed && states.has("failed"))) continue;
    found.push(entry);
    total++;
  }
  const jobs: JobSummary[] = [];
  for (const entry of found.toSorted(order).slice(offset, end)) {
    jobs.push({ ...summarize(context, view, entry, user), command: await loadCommand(store, user, entry) });
    await nextTurn();
  }
  return { jobs, total, jobsByState, ...(partlyFailed > 0 && { partlyFailed }) };
}

function withShownName(entry: Entry, user: Principal): Entry {
  const name = entry.kind === "sweep" ? sweepNameSeenBy(user, entry.record) : nameSeenBy(user, entry.record);
  return name === entry.name ? entry : { ...entry, name };
}

async function loadCommand(
  store: Store,
  user: Principal,
  { kind, record }: Entry,
  suffices?: (command: string) => boolean,
): Promise<string> {
  const job = kind === "sweep" ? store.view().trialsOf(record.id).get(0) : record;
  return job === undefined ? "" : loadShownCommand(store, user, job, suffices);
}

function checkLimits({ text, offset }: Search): void {
  if (text.length > TEXT_CHARACTERS_MAX)
    refuse(`the search text can have at most ${TEXT_CHARACTERS_MAX} characters`);
  if (offset < 0 || offset > OFFSET_MAX)
    refuse(
      `a search can skip 0 to ${OFFSET_MAX} jobs, not ${offset}: narrow the search, or reverse the sort order`,
    );
}

function refuse(reason: string): never {
  throw new CallError(status.INVALID_ARGUMENT, reason);
}

function orderBy(sort: string): (a: Entry, b: Entry) => number {
  const keyOf =
    SORT_KEYS.get(sort.replace(/^-/, "")) ?? refuse(`sort by one of ${[...SORT_KEYS.keys()].join(", ")}`);
  const sign = sort.startsWith("-") ? -1 : 1;
  return (a, b) => {
    const first = keyOf(a);
    const second = keyOf(b);
    return sign * (first === second ? a.record.id - b.record.id : first < second ? -1 : 1);
  };
}

function hasFailedTasks(view: StateView, { kind, record }: Entry): boolean {
  if (kind === "array") return view.memberCounts(record).has("failed");
  return (
    kind === "sweep" &&
    view
      .trialsOf(record.id)
      .values()
      .some(({ state }) => state.kind === "failed")
  );
}

function hasFailedItems(entry: Entry): boolean {
  return entry.kind === "job" && (entry.record.failedItems ?? 0) > 0;
}

/** All filters but that of the state. */
function matcher(
  view: StateView,
  search: Search,
  user: Principal,
): (entry: Entry, command: string) => boolean {
  const isSeen = seenBy(user);
  const words: readonly string[] = foldText(search.text).match(/\S+/g) ?? [];
  const passes = filterMatcher(search.filter);
  return (entry, command) => {
    const { kind, name, spec } = entry;
    const { id, submittedBy } = entry.record;
    const text = words.length === 0 ? "" : searchedText(entry, command);
    const isGrouped = search.arrayId === 0 && kind === "job" && spec && groupOf(spec) !== undefined;
    return (
      (!isGrouped ||
        words.some((word) => isNumberOf(view, entry, word) || singlesOutTrial(view, entry, word))) &&
      (search.kind === "" || search.kind === kind) &&
      (search.user === "" || search.user === submittedBy) &&
      words.every((word) => isNumberOf(view, entry, word) || text.includes(word)) &&
      passes(submittedBy, name, () => command) &&
      isRecent(view, entry, search.filter?.sinceMs ?? 0) &&
      isSeen(spec?.workspace ?? workspaceOfJob(view, id))
    );
  };
}

/** Such as `24`, or `24_7` for a task. An array stands for those of its tasks that have no record yet. */
function isNumberOf(view: StateView, { kind, record, spec }: Entry, word: string): boolean {
  if (word === String(record.id)) return true;
  if (kind === "job")
    return spec?.member !== undefined && word === `${spec.member.array}_${spec.member.index}`;
  if (kind !== "array" || !word.startsWith(`${record.id}_`)) return false;
  const index = Number(/^\d+_(\d+)$/.exec(word)?.[1] ?? -1);
  return contains(record.indexes, index) && !view.jobs.has(memberId(record.id, index));
}

/** The word is in a trial's name, and would find neither its sweep nor a job by number. */
function singlesOutTrial(view: StateView, { name, spec }: Entry, word: string): boolean {
  if (spec?.trial === undefined || /^\d+$/.test(word) || !foldText(name).includes(word)) return false;
  return !foldText(view.sweeps.get(spec.trial.sweep)?.name ?? "").includes(word);
}

function searchedText({ name, record, spec }: Entry, command: string): string {
  const names = foldText(`${name} ${record.submittedBy} ${spec?.pool ?? ""}`);
  return spec === undefined ? names : `${names} ${foldCommand(command)}`;
}

function isRecent(view: StateView, { kind, record, state, run }: Entry, since: number): boolean {
  if (kind !== "sweep") return lastsUntil(view, record, since);
  return !isTerminal({ kind: state }) || (run?.until ?? record.submittedAt) >= since;
}

function summarize(context: ApiContext, view: StateView, entry: Entry, user: Principal): JobSummary {
  const { kind, name, state, record } = entry;
  const { reason = "", warning, ...details } = detailsOf(context, view, entry, user);
  const active = isTerminal({ kind: state }) ? [] : listActive(view, record.id);
  return {
    id: record.id,
    kind,
    name,
    user: record.submittedBy,
    state,
    reason: reason.slice(0, REASON_CHARACTERS_MAX),
    size: describeSizes(view, entry),
    submittedAtMs: record.submittedAt,
    elapsedMs: elapsedMs(entry),
    ...defined({
      gpus:
        kind === "job"
          ? countAllGpus(view, record)
          : active.flatMap((job) => listRecords(view, job)).reduce((sum, job) => sum + gpusOf(job), 0) ||
            undefined,
      warning: warning?.slice(0, REASON_CHARACTERS_MAX),
      unsavedWork: describeUnsavedWork(active, context.now()),
    }),
    ...details,
  };
}

/** Such as `2 GPUs`, or `train: 16 GPUs, gen: 8 GPUs`. */
function describeSizes(view: StateView, { kind, record, spec }: Entry): string {
  if (spec?.component === undefined) return spec === undefined ? "" : describeSize(spec);
  const main = kind === "job" ? record : view.trialsOf(record.id).get(0);
  const records = main === undefined ? [] : listRecords(view, main);
  return records.map((one) => `${one.spec.component?.name}: ${describeSize(one.spec)}`).join(", ");
}

function detailsOf(
  context: ApiContext,
  view: StateView,
  { kind, record, state }: Entry,
  user: Principal,
): JobSummary {
  switch (kind) {
    case "sweep": {
      const sweep = presentSweep(context, view, record, user, 1);
      const heldBy = sweep.ended ? undefined : sweep.heldBy;
      const hold = heldBy && `is held by ${heldBy}; to release it: gpumesh job release ${record.id}`;
      return {
        reason: record.stopped ?? hold ?? "",
        ...(hold && state === "queued" && { displayState: "held" }),
        sweep,
      };
    }
    case "array": {
      const {
        array = null,
        reason = "",
        warning,
        displayState,
      } = presentArray(view, record, context.now(), true);
      return {
        array,
        ...defined({ warning, displayState }),
        reason: state === "queued" ? reason : (record.cancelled?.reason ?? ""),
      };
    }
    case "job": {
      const member = presentMember(view, record);
      // An array says once why its tasks wait.
      if (!isTerminal(record.state) && member === null) {
        const {
          reason = "",
          warning,
          displayState,
        } = presentAny(view, record, context, { withoutSpec: true });
        return defined({ reason, warning, displayState });
      }
      const preempted = isTerminal(record.state) ? "" : describePreempted(record);
      return {
        member,
        reason: "reason" in record.state ? record.state.reason : preempted,
        ...presentDisplayState(view, record),
        ...presentJobWarnings(view, record, context.now()),
      };
    }
  }
}
