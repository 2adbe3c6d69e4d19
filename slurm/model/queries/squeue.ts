import { optionTable, SlurmError } from "../getopt.ts";
import { allows, Arguments, type Syntax } from "./arguments.ts";
import { CLUSTER_NAME, type Cluster } from "./cluster.ts";
import {
  dateLine,
  duration,
  memory,
  parseFormat,
  parseLongFormat,
  renderTable,
  sortRows,
  type Field,
  type Layout,
} from "./format.ts";
import { instant, unfold, type JobRow } from "./job-row.ts";
import { parseStates, STATE_CODES } from "./job-state.ts";
import {
  matchedRows,
  MIN_JOB_AGE_SECONDS,
  readFilters,
  selectJobs,
  splitIds,
  UNENDED,
} from "./select-jobs.ts";

const SYNTAX: Syntax = {
  options:
    optionTable(`jobs,j= user,users,u= me name,names,n= partition,partitions,p= states,t= nodelist,nodes,w=
    account,accounts,A= qos,q= clusters,M= format,o= Format,O= sort,S= long,l start array,r noheader,h all,a local`),
  variables: /^SQUEUE_(?:ACCOUNT|NAMES|PARTITION|QOS|SORT|STATES|USERS)$/,
};

const FORMATS = {
  default: "%.18i %.9P %.8j %.8u %.2t %.10M %.6D %R",
  long: "%.18i %.9P %.8j %.8u %.8T %.10M %.9l %.6D %R",
  start: "%.18i %.9P %.8j %.8u %.2t %.19S %.6D %20Y %R",
};

const clock = (seconds: number): string => duration(seconds).replace(/^(?:00:)?0?/, "");
const secondsLeft = (row: JobRow): number => Math.max(0, row.limitSeconds - row.usedSeconds);

const FIELDS: readonly Field<JobRow>[] = [
  ["i", "jobarrayid", "JOBID", (row) => row.id, (row) => row.number],
  ["A", "jobid", "JOBID", (row) => row.number],
  ["F", "arrayjobid", "ARRAY_JOB_ID", ({ job }) => job.member?.arrayId ?? job.id],
  ["K", "arraytaskid", "ARRAY_TASK_ID", (row) => row.tasks, (row) => row.indexes[0] ?? -1],
  ["j", "name", "NAME", (row) => row.name],
  ["u", "username", "USER", ({ job }) => job.submittedBy],
  ["P", "partition", "PARTITION", ({ job }) => job.pool],
  ["t", "statecompact", "ST", (row) => STATE_CODES[row.state]],
  ["T", "state", "STATE", (row) => row.state],
  ["r", "reason", "REASON", (row) => row.reason],
  [
    "R",
    "reasonlist",
    "NODELIST(REASON)",
    (row) => (row.reason === "None" ? row.nodeList : `(${row.reason})`),
  ],
  ["N", "nodelist", "NODELIST", (row) => row.nodeList],
  ["B", "batchhost", "EXEC_HOST", (row) => row.nodes[0] ?? "n/a"],
  ["D", "numnodes", "NODES", ({ job }) => job.nodeCount],
  ["C", "numcpus", "CPUS", (row) => row.cpus],
  ["c", "mincpus", "MIN_CPUS", (row) => row.cpusPerNode],
  ["m", "minmemory", "MIN_MEMORY", (row) => memory(row.memoryMiB), (row) => row.memoryMiB],
  ["b", "tres-per-node", "TRES_PER_NODE", (row) => row.gres],
  ["M", "timeused", "TIME", (row) => clock(row.usedSeconds), (row) => row.usedSeconds],
  ["l", "timelimit", "TIME_LIMIT", (row) => clock(row.limitSeconds), (row) => row.limitSeconds],
  ["L", "timeleft", "TIME_LEFT", (row) => clock(secondsLeft(row)), secondsLeft],
  ["V", "submittime", "SUBMIT_TIME", ({ job }) => instant(job.submittedAtMs)],
  ["S", "starttime", "START_TIME", (row) => instant(row.expectedStart, "N/A")],
  ["e", "endtime", "END_TIME", (row) => instant(row.expectedEnd, row.startedAt > 0 ? "NONE" : "N/A")],
  ["Q", "prioritylong", "PRIORITY", (row) => row.priority],
  ["p", "priority", "PRIORITY", (row) => row.priority],
  ["E", "dependency", "DEPENDENCY", (row) => row.dependency],
  ["o", "command", "COMMAND", (row) => row.command],
  ["Z", "workdir", "WORK_DIR", (row) => row.directory],
  ["a", "account", "ACCOUNT", (row) => row.option("account") ?? "(null)"],
  ["q", "qos", "QOS", (row) => row.option("qos") ?? "(null)"],
  ["k", "comment", "COMMENT", (row) => row.option("comment") ?? "(null)"],
  ["f", "feature", "FEATURES", () => "(null)"],
  ["v", "reservation", "RESERVATION", () => "(null)"],
  ["Y", "schednodes", "SCHEDNODES", () => "(null)"],
  ["", "gres", "TRES_PER_NODE", (row) => row.gres],
  ["", "tres-alloc", "TRES_ALLOC", (row) => row.tres],
  ["", "restartcnt", "RESTART_COUNT", (row) => row.restarts],
  ["", "cluster", "CLUSTER", () => CLUSTER_NAME],
];

export async function squeue(words: readonly string[], cluster: Cluster): Promise<string> {
  const given = new Arguments(SYNTAX, words, cluster.environment);
  const layout = chooseLayout(given, cluster);
  const states = parseStates(given.list("states") ?? (given.has("start") ? ["PD"] : undefined));
  const jobs = given.text("jobs");
  const ids = jobs === undefined ? undefined : splitIds(jobs);
  const listsEnded = states?.some((state) => !["PENDING", "RUNNING", "COMPLETING"].includes(state));
  const oldest = ids ? 0 : cluster.now - MIN_JOB_AGE_SECONDS * 1_000;
  const filters = await readFilters(given, cluster, (row) => allows(states, row.state));
  const matches = await selectJobs(cluster, { ...filters, ids, sinceMs: listsEnded ? oldest : UNENDED });
  if (ids?.length === 1 && matches.length === 0) throw new SlurmError("Invalid job id specified");
  const rows = matchedRows(matches).flatMap((row) => (given.has("array") ? unfold(row) : row));
  const hasHeader = !given.has("noheader");
  const table = renderTable(layout, sortRows(FIELDS, rows, given.text("sort") ?? "P,t,-p"), hasHeader);
  return (hasHeader && given.has("long") ? dateLine(cluster.now) : "") + table;
}

function chooseLayout(given: Arguments, { environment }: Cluster): Layout<JobRow> {
  const preset = (["start", "long"] as const).find((name) => given.has(name));
  const [format, fields] =
    preset || given.has("format") || given.has("Format")
      ? [given.text("format"), given.text("Format")]
      : [environment["SQUEUE_FORMAT"], environment["SQUEUE_FORMAT2"]];
  return fields
    ? parseLongFormat(FIELDS, fields)
    : parseFormat(FIELDS, format || FORMATS[preset ?? "default"]);
}
