import { optionTable, SlurmError } from "../getopt.ts";
import { allows, Arguments, type Syntax } from "./arguments.ts";
import type { Cluster } from "./cluster.ts";
import {
  dateLine,
  parseFormat,
  parseLongFormat,
  renderTable,
  sortRows,
  type Field,
  type Layout,
  type Value,
} from "./format.ts";
import { instant } from "./job-row.ts";
import { NODE_STATES, readPartitions, sum, type NodeRow, type Partition } from "./node-row.ts";
import { compressHostlist } from "./ranges.ts";

const SYNTAX: Syntax = {
  options:
    optionTable(`partition,p= nodes,n= states,t= dead,d responding,r list-reasons,R clusters,M= format,o= Format,O=
    sort,S= Node,N long,l summarize,s noheader,h exact,e all,a local noconvert`),
  variables: /^SINFO_(?:FORMAT|PARTITION|SORT)$/,
};

/** The first format whose options are all given counts. */
const FORMATS: readonly (readonly [options: readonly string[], format: string])[] = [
  [["summarize"], "%#P %.5a %.10l %.16F %N"],
  [["Node", "long"], "%#N  %.6D %.#P %.11T %4c %.8z %.6m %.8d %.6w %.8f %20E"],
  [["Node"], "%#N  %.6D %.#P %6t"],
  [["list-reasons"], "%20E %9u %19H %N"],
  [["long"], "%#P %.5a %.10l %.10s %.4r %.8h %.10g %.6D %.11T %N"],
];
const DEFAULT_FORMAT = "%#P %.5a %.10l %.6D %.6t %N";

const ofNode =
  (value: (node: NodeRow) => Value, none: Value = "n/a") =>
  ({ nodes: [node] }: Partition): Value =>
    node ? value(node) : none;

/** Allocated, idle, other and total. */
function usage(
  { nodes }: Partition,
  size: (node: NodeRow) => number,
  used: (node: NodeRow) => number,
): readonly number[] {
  const free = (isUp: boolean): number =>
    sum(nodes, (node) => (node.isUp === isUp ? size(node) - used(node) : 0));
  return [sum(nodes, used), free(true), free(false), sum(nodes, size)];
}

const nodeUsage = (row: Partition): readonly number[] =>
  usage(
    row,
    () => 1,
    ({ jobs }) => Math.sign(jobs.length),
  );

/** These add up the nodes of a row. Nodes share a row if all of its other fields are equal. */
const TOTALS: readonly Field<Partition>[] = [
  ["N", "nodelist", "NODELIST", ({ nodes }) => compressHostlist(nodes.map(({ name }) => name))],
  ["D", "nodes", "NODES", ({ nodes }) => nodes.length],
  ["A", "nodeai", "NODES(A/I)", (row) => nodeUsage(row).slice(0, 2).join("/")],
  ["F", "nodeaiot", "NODES(A/I/O/T)", (row) => nodeUsage(row).join("/")],
  [
    "C",
    "cpusstate",
    "CPUS(A/I/O/T)",
    (row) =>
      usage(
        row,
        (node) => node.slots,
        (node) => node.slotsUsed,
      ).join("/"),
  ],
];

const FIELDS: readonly Field<Partition>[] = [
  ...TOTALS,
  ["P", "partition", "PARTITION", ({ name, isDefault }) => name + (isDefault ? "*" : "")],
  ["R", "partitionname", "PARTITION", ({ name }) => name],
  ["t", "statecompact", "STATE", ofNode((node) => NODE_STATES[node.state][0])],
  ["T", "statelong", "STATE", ofNode((node) => node.state)],
  ["n", "nodehost", "HOSTNAMES", ofNode((node) => node.name, "")],
  ["o", "nodeaddr", "NODE_ADDR", ofNode((node) => node.host, "")],
  ["c", "cpus", "CPUS", ofNode((node) => node.slots, 0)],
  ["z", "socketcorethread", "S:C:T", ofNode((node) => `${node.slots}:1:1`)],
  ["m", "memory", "MEMORY", ofNode((node) => node.memoryForJobsMib, 0)],
  ["e", "freemem", "FREE_MEM", ofNode((node) => node.memoryForJobsMib - node.memoryUsedMib, 0)],
  ["", "allocmem", "ALLOCMEM", ofNode((node) => node.memoryUsedMib, 0)],
  ["G", "gres", "GRES", ofNode((node) => node.gres, "(null)")],
  ["", "gresused", "GRES_USED", ofNode((node) => `gpu:${node.gpusUsed}`, "(null)")],
  ["f", "features", "AVAIL_FEATURES", ofNode((node) => node.features, "(null)")],
  ["E", "reason", "REASON", ofNode((node) => node.reason)],
  ["u", "user", "USER", ofNode((node) => node.drain?.by ?? "Unknown")],
  ["H", "timestamp", "TIMESTAMP", ofNode((node) => instant(node.isUp ? 0 : (node.drain ?? node).sinceMs))],
  ["a", "available", "AVAIL", () => "up"],
  ["l", "time", "TIMELIMIT", () => "infinite"],
  ["L", "defaulttime", "DEFAULTTIME", () => "n/a"],
  ["s", "size", "JOB_SIZE", () => "1-infinite"],
  ["r", "root", "ROOT", () => "no"],
  ["h", "oversubscribe", "OVERSUBSCRIBE", () => "NO"],
  ["g", "groups", "GROUPS", () => "all"],
  ["d", "disk", "TMP_DISK", () => 0],
  ["w", "weight", "WEIGHT", () => 1],
  ["O", "cpusload", "CPU_LOAD", () => "N/A"],
];

export async function sinfo(words: readonly string[], cluster: Cluster): Promise<string> {
  const given = new Arguments(SYNTAX, words, cluster.environment);
  const layout = chooseLayout(given);
  const isListed = nodeFilter(given);
  const needsNodes = ["Node", "list-reasons", "nodes"].some((name) => given.has(name));
  const singles = (await readPartitions(cluster))
    .filter(({ name }) => allows(given.list("partition"), name))
    .flatMap((partition): Partition[] => {
      const rows = partition.nodes.filter(isListed).map((node) => ({ ...partition, nodes: [node] }));
      return rows.length > 0 || needsNodes ? rows : [{ ...partition, nodes: [] }];
    });
  const rows = sortRows(
    FIELDS,
    given.has("Node") ? singles : merge(singles, layout),
    given.text("sort") ?? "",
  );
  const hasHeader = !given.has("noheader");
  return (hasHeader && given.has("long") ? dateLine(cluster.now) : "") + renderTable(layout, rows, hasHeader);
}

function chooseLayout(given: Arguments): Layout<Partition> {
  const fields = given.text("Format");
  if (fields !== undefined) return parseLongFormat(FIELDS, fields);
  const [, preset = DEFAULT_FORMAT] =
    FORMATS.find(([options]) => options.every((name) => given.has(name))) ?? [];
  return parseFormat(FIELDS, given.text("format") ?? preset);
}

function nodeFilter(given: Arguments): (node: NodeRow) => boolean {
  const hosts = given.hosts("nodes");
  const states = given.list("states")?.flatMap((typed) => {
    const word = typed.toLowerCase();
    const found = Object.entries(NODE_STATES).filter(
      ([name, [short]]) => word === "all" || word === short || name.startsWith(word),
    );
    if (found.length > 0) return found.map(([name]) => name);
    throw new SlurmError(`Invalid node state ${typed}; the states are ${Object.keys(NODE_STATES).join(",")}`);
  });
  return ({ name, host, state, isUp }) =>
    allows(hosts, name, host) &&
    allows(states, state) &&
    !given.has(state === "down" ? "responding" : "dead") &&
    !(isUp && given.has("list-reasons"));
}

function merge(rows: readonly Partition[], layout: Layout<Partition>): readonly Partition[] {
  const keys = layout.flatMap((column) =>
    typeof column === "string" || TOTALS.includes(column.field) ? [] : column.field[3],
  );
  const groups = Map.groupBy(rows, (row) => keys.map((key) => key(row)).join("\n"));
  return [...groups.values()].flatMap((group) =>
    group[0] ? [{ ...group[0], nodes: group.flatMap(({ nodes }) => nodes) }] : [],
  );
}
