import { optionTable, SlurmError } from "../getopt.ts";
import { INSTANT_FORMATS, parseSlurmInstant } from "../instant.ts";
import { Arguments, type Syntax } from "./arguments.ts";
import { CLUSTER_NAME, type Cluster } from "./cluster.ts";
import { checkColumns, duration, lines, memory, oneLine, parseWidth, type Value } from "./format.ts";
import { instant, unfold, type JobRow } from "./job-row.ts";
import { parseStates } from "./job-state.ts";
import { matchedRows, readFilters, selectJobs, splitIds } from "./select-jobs.ts";

const SYNTAX: Syntax = {
  options:
    optionTable(`jobs,j= user,uid,u= allusers,a name= partition,r= state,s= nodelist,N= account,accounts,A= qos,q=
    starttime,S= endtime,E= clusters,M= allclusters,L local allocations,X array format,fields,o= brief,b helpformat,e
    noheader,n parsable,p parsable2,P delimiter= units= noconvert`),
  variables: /^SACCT_FORMAT$/,
  accumulates: true,
};

/** A negative width aligns to the left. */
type Field = readonly [name: string, width: number, value: (row: JobRow) => Value];

/** Slurm measures these for steps, and leaves them empty in the row of a job. */
const OF_STEPS = {
  AveCPU: 10,
  AveRSS: 10,
  AveVMSize: 10,
  MaxDiskRead: 12,
  MaxDiskWrite: 12,
  MaxRSS: 10,
  MaxVMSize: 10,
  NTasks: 8,
};

/** The other fields of Slurm 22.05 and 24.05 (sacct(1)). gpumesh does not record them. */
const UNRECORDED =
  `AdminComment AssocID AveCPUFreq AveDiskRead AveDiskWrite AvePages BlockID Constraints ConsumedEnergy
  ConsumedEnergyRaw Container DBIndex Extra FailedNode Flags GID Group Layout Licenses MaxPages McsLabel MinCPU Planned
  PlannedCPU PlannedCPURAW QOSRAW ReqCPUFreq ReqCPUFreqGov ReqCPUFreqMax ReqCPUFreqMin Reservation ReservationId Reserved
  ResvCPU ResvCPURAW StdErr StdIn StdOut SubmitLine Suspended SystemComment SystemCPU UID UserCPU WCKey WCKeyID`
    .split(/\s+/)
    .concat(
      ["MaxDiskRead", "MaxDiskWrite", "MaxPages", "MaxRSS", "MaxVMSize", "MinCPU"].flatMap((name) => [
        `${name}Node`,
        `${name}Task`,
      ]),
      ["Ave", "Max", "MaxNode", "MaxTask", "Min", "MinNode", "MinTask", "Tot"].flatMap((end) => [
        `TRESUsageIn${end}`,
        `TRESUsageOut${end}`,
      ]),
    );

/** The widths are those of Slurm's src/sacct/sacct.c. An abbreviation means the first name that it fits. */
const FIELDS: readonly Field[] = [
  // Snakemake takes the account of an earlier job, and stops unless sacctmgr confirms it (`get_account` in slurm_submit.py).
  ["Account", 10, () => ""],
  ["AllocCPUS", 10, (row) => row.cpus],
  ["AllocNodes", 10, (row) => row.nodes.length],
  ["AllocTRES", 10, (row) => (row.nodes.length > 0 ? row.tres : "")],
  ["Cluster", 10, () => CLUSTER_NAME],
  ["Comment", 14, (row) => row.option("comment") ?? ""],
  ["CPUTime", 10, (row) => duration(row.cpus * row.usedSeconds)],
  ["CPUTimeRAW", 10, (row) => row.cpus * row.usedSeconds],
  ["Elapsed", 10, (row) => duration(row.usedSeconds)],
  ["ElapsedRaw", 10, (row) => row.usedSeconds],
  ["End", 19, ({ job }) => instant(job.endedAtMs)],
  ["ExitCode", 8, (row) => row.exitCode],
  ["JobID", -12, (row) => row.id],
  ["JobIDRaw", -12, (row) => row.number],
  ["JobName", 10, (row) => row.name],
  ["NCPUS", 10, (row) => row.cpus],
  ["NNodes", 8, ({ job }) => job.nodeCount],
  ["NodeList", 15, (row) => row.nodeList || "None assigned"],
  ["Partition", 10, ({ job }) => job.pool],
  ["Priority", 10, (row) => row.priority],
  ["QOS", 10, (row) => row.option("qos") ?? ""],
  ["Reason", 22, (row) => row.reason],
  ["ReqCPUS", 8, (row) => row.cpusPerNode * row.job.nodeCount],
  ["ReqMem", 10, (row) => memory(row.memoryMiB * row.job.nodeCount)],
  ["ReqNodes", 8, ({ job }) => job.nodeCount],
  ["ReqTRES", 10, (row) => row.tres],
  ["Start", 19, (row) => instant(row.startedAt)],
  ["State", 10, ({ state }) => (state === "COMPLETING" ? "RUNNING" : state)],
  ["Submit", 19, ({ job }) => instant(job.submittedAtMs)],
  ["Timelimit", 10, (row) => duration(row.limitSeconds)],
  [
    "TimelimitRaw",
    10,
    ({ limitSeconds }) => (limitSeconds < Infinity ? Math.ceil(limitSeconds / 60) : "UNLIMITED"),
  ],
  ["TotalCPU", 10, () => ""],
  ["User", 9, ({ job }) => job.submittedBy],
  ["WorkDir", 20, (row) => row.directory],
  ...Object.entries(OF_STEPS).map(([name, width]): Field => [name, width, () => ""]),
  ["DerivedExitCode", 15, (row) => row.exitCode],
  ["Eligible", 19, ({ job }) => instant(job.submittedAtMs)],
  ...UNRECORDED.map((name): Field => [name, Math.max(10, name.length), () => ""]),
];

export async function sacct(words: readonly string[], cluster: Cluster): Promise<string> {
  const given = new Arguments(SYNTAX, words, cluster.environment);
  if (given.has("helpformat")) return lines(FIELDS.map(([name]) => name).toSorted());
  const usual = given.has("brief")
    ? "JobID,State,ExitCode"
    : "JobID,JobName,Partition,Account,AllocCPUS,State,ExitCode";
  const fields = (given.list("format") ?? usual.split(",")).map(parseField);
  checkColumns(fields.length);
  const jobs = given.text("jobs");
  // No step is recorded, so an id such as 12.0 finds nothing.
  const ids = jobs === undefined ? undefined : splitIds(jobs).filter((id) => !/^[\d_]+\.\w+$/.test(id));
  const states = parseStates(given.list("state"));
  const [from, until] = timeWindow(given, cluster.now);
  const isInWindow = (row: JobRow): boolean =>
    states?.some((state) => wasInState(row, state, from, until)) ?? row.job.submittedAtMs <= until;
  const filters = await readFilters(given, cluster, isInWindow);
  const users = filters.users ?? (ids || given.has("allusers") ? undefined : [await cluster.user()]);
  const rows = matchedRows(await selectJobs(cluster, { ...filters, ids, users, sinceMs: from }));
  const shown = given.has("array") ? rows.flatMap(unfold) : rows;
  return render(
    given,
    fields.map((field) => widen(field, shown)),
    shown,
  );
}

function parseField(word: string): Field {
  const [, start, width] = /^(\w+)(?:%(-?\d+))?$/.exec(word.toLowerCase()) ?? [];
  const field = start && FIELDS.find(([name]) => name.toLowerCase().startsWith(start));
  if (!field) throw new SlurmError(`Invalid field requested: "${word}"; --helpformat lists the fields`);
  return width === undefined ? field : [field[0], parseWidth(width) || field[1], field[2]];
}

/** After a restore, job numbers are longer than any of Slurm's. Only a width that the user gave cuts them. */
function widen(field: Field, rows: readonly JobRow[]): Field {
  const [name, width, value] = field;
  if (!name.startsWith("JobID") || !FIELDS.includes(field)) return field;
  const length = (row: JobRow): number => /^[\d_]*/.exec(oneLine(value(row)))?.[0].length ?? 0;
  return [name, -rows.reduce((most, row) => Math.max(most, length(row)), -width), value];
}

/** sacct(1), "DEFAULT TIME WINDOW". One that ends now is left open, because the leader's clock may be ahead. */
function timeWindow(given: Arguments, now: number): readonly [from: number, until: number] {
  const parse = (text: string): number => {
    const at = parseSlurmInstant(text, now, "today");
    if (at === null) throw new SlurmError(`Invalid time specification: ${text}; write ${INSTANT_FORMATS}`);
    return at;
  };
  const [start, hasState] = [given.text("starttime"), given.has("state")];
  const from = start === undefined && given.has("jobs") ? 0 : parse(start ?? (hasState ? "now" : "today"));
  const until = parse(given.text("endtime") ?? (hasState ? start : undefined) ?? "now");
  return [from, until === now ? Infinity : until];
}

/** For a job that had not ended before `from`. */
function wasInState(
  { job, startedAt, state: present }: JobRow,
  state: string,
  from: number,
  until: number,
): boolean {
  if (state === "PENDING") return job.submittedAtMs <= until && (startedAt || Infinity) > from;
  if (state === "RUNNING") return startedAt > 0 && startedAt <= until;
  return state === present && job.endedAtMs <= until;
}

function render(given: Arguments, fields: readonly Field[], rows: readonly JobRow[]): string {
  const names = given.has("noheader") ? [] : [fields.map(([name]) => name)];
  const cells = rows.map((row) => fields.map(([, , value]) => oneLine(value(row))));
  if (given.has("parsable") || given.has("parsable2")) {
    const delimiter = given.raw("delimiter") ?? "|";
    return lines(
      [...names, ...cells].map((row) => row.join(delimiter) + (given.has("parsable2") ? "" : delimiter)),
    );
  }
  const line = (row: readonly string[], cutMark = ""): string =>
    fields
      .map(([, signed], nth) => {
        const [cell = "", width] = [row[nth], Math.abs(signed)];
        const cut = cell.length > width ? cell.slice(0, width - cutMark.length) + cutMark : cell;
        return `${signed < 0 ? cut.padEnd(width) : cut.padStart(width)} `;
      })
      .join("");
  const rule = line(fields.map(([, width]) => "-".repeat(Math.abs(width))));
  return lines([...names.flatMap((row) => [line(row), rule]), ...cells.map((row) => line(row, "+"))]);
}
