import { plainText } from "./plain-text.ts";

/** The matrix of `nvidia-smi topo -m`: how each pair of GPUs and network adapters is connected. */
export interface TopologyMatrix {
  readonly devices: readonly TopologyDevice[];
  /** Square: `links[i][j]` connects `devices[i]` with `devices[j]`. */
  readonly links: readonly (readonly Link[])[];
  readonly problems: readonly string[];
}

export interface TopologyDevice {
  readonly kind: "gpu" | "nic";
  /** The name in the header, such as `GPU0`, `NIC0` or `mlx5_0`. */
  readonly name: string;
  /** The adapter that `NICk` stands for, from the NIC legend; null for a GPU, or if there is no legend. */
  readonly adapter: string | null;
  /** A CPU list such as `0-47,96-143`; null if the row has none. */
  readonly cpuAffinity: string | null;
  readonly numaNode: number | null;
}

/** From best to worst: nvlink, pix, pxb, phb, node, sys, as in the legend below the matrix. */
export type Link =
  | { readonly kind: "self" }
  /** A bonded set of `count` NVLinks. */
  | { readonly kind: "nvlink"; readonly count: number }
  | { readonly kind: "pix" | "pxb" | "phb" | "node" | "sys" }
  | { readonly kind: "unknown"; readonly text: string };

/**
 * Reads the output of `nvidia-smi topo -m`. Its cells are separated by tabs, or aligned with spaces in pasted text. The
 * header may be underlined with ANSI codes. There may be more columns than devices, and the rows of adapters may lack
 * cells in these. Never throws.
 */
export function parseTopologyMatrix(text: string): TopologyMatrix {
  const lines = plainText(text.slice(0, MATRIX_CHARS_MAX)).split("\n");
  const headerAt = lines.findIndex((line) => HEADER_FORM.test(line));
  const rows = rowsOf(lines.slice(headerAt + 1));
  const columns = headerAt === -1 ? [] : columnsOf(lines[headerAt] ?? "");
  const named = columns.filter(({ name }) => rows.has(name) || DEVICE_NAME.test(name)).slice(0, DEVICES_MAX);
  if (named.length === 0) {
    return {
      devices: [],
      links: [],
      problems: [
        "nvidia-smi topo -m printed no matrix: it has no header with GPU0; run the command by hand to see the full output",
      ],
    };
  }

  const legend = nicLegendOf(lines);
  const problems: string[] = [];
  const devices = named.map(({ name }): TopologyDevice => {
    const row = rows.get(name);
    if (row === undefined) problems.push(`${name} has a column but no row`);
    const cellBelow = (heading: string): string | null => {
      const column = columns.find((candidate) => candidate.name === heading);
      return column === undefined ? null : (row?.[column.at] ?? null);
    };
    return {
      kind: /^GPU\d+$/.test(name) ? "gpu" : "nic",
      name,
      adapter: legend.get(name) ?? null,
      cpuAffinity: cpuListOf(cellBelow("CPU Affinity")),
      numaNode: nodeOf(cellBelow("NUMA Affinity")),
    };
  });
  const links = named.map((device) => named.map(({ at }) => linkOf(rows.get(device.name)?.[at] ?? "")));
  return { devices, links, problems: [...problems, ...linkProblems(devices, links)].slice(0, PROBLEMS_MAX) };
}

const MATRIX_CHARS_MAX = 1024 * 1024;
const DEVICES_MAX = 256;
const PROBLEMS_MAX = 64;
/** The first row begins with `GPU0` like the header, but a link follows. */
const HEADER_FORM = /^\s*GPU\d+(?=\s+(?:GPU|NIC|mlx|CPU|NUMA)|\s*$)/;
const DEVICE_NAME = /^(?:GPU|NIC|mlx\d+_)\d+$/;

/** Splits a line at tabs if it has any, else at two or more spaces, else at single spaces. Only tabs are unambiguous. */
function cellsOf(line: string): readonly string[] {
  const separator = [/\t/, / {2,}/].find((candidate) => candidate.test(line.trim())) ?? /\s+/;
  return line.split(separator).map((cell) => cell.trim());
}

/**
 * The named columns with their position in a row, not counting the name of the row. In the rows, two tabs precede the
 * cell of `GPU NUMA ID`, but in the header only one. So only the columns before it line up with their headings.
 */
function columnsOf(header: string): readonly { readonly name: string; readonly at: number }[] {
  const cells = cellsOf(header);
  return (cells[0] === "" ? cells.slice(1) : cells)
    .map((name, at) => ({ name, at }))
    .filter(({ name }) => name !== "");
}

/** The cells of each row by the row's name, up to the blank line before the legend. */
function rowsOf(lines: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const end = lines.findIndex((line) => line.trim() === "");
  return new Map(
    lines.slice(0, end === -1 ? undefined : end).map((line) => {
      const [name = "", ...cells] = cellsOf(line.trimStart());
      return [name, cells];
    }),
  );
}

function nicLegendOf(lines: readonly string[]): ReadonlyMap<string, string> {
  const start = lines.findIndex((line) => line.trim() === "NIC Legend:");
  const legend = new Map<string, string>();
  if (start === -1) return legend;
  for (const line of lines.slice(start + 1)) {
    const match = /^\s*(NIC\d+): (\S{1,64})\s*$/.exec(line);
    if (match !== null) legend.set(match[1] ?? "", match[2] ?? "");
  }
  return legend;
}

function cpuListOf(cell: string | null): string | null {
  return cell !== null && /^\d+(?:-\d+)?(?:,\d+(?:-\d+)?)*$/.test(cell) ? cell : null;
}

/** The NUMA node of a GPU. Null for a list such as `0-1`, because the GPU is then near several nodes. */
function nodeOf(cell: string | null): number | null {
  return cell !== null && /^\d{1,6}$/.test(cell) ? Number(cell) : null;
}

function linkOf(cell: string): Link {
  const nvlink = /^NV(\d{1,3})$/.exec(cell);
  if (nvlink !== null) return { kind: "nvlink", count: Number(nvlink[1]) };
  switch (cell) {
    case "X":
      return { kind: "self" };
    case "PIX":
      return { kind: "pix" };
    case "PXB":
      return { kind: "pxb" };
    case "PHB":
      return { kind: "phb" };
    case "NODE":
      return { kind: "node" };
    case "SYS":
    case "SOC": // SYS is called SOC up to driver 384.
      return { kind: "sys" };
    default:
      return { kind: "unknown", text: cell.slice(0, 32) };
  }
}

function linkProblems(devices: readonly TopologyDevice[], links: TopologyMatrix["links"]): readonly string[] {
  const problems: string[] = [];
  for (const [i, row] of links.entries()) {
    for (const [j, link] of row.entries()) {
      const pair = `${devices[i]?.name} and ${devices[j]?.name}`;
      if (link.kind === "unknown")
        problems.push(`unknown link type between ${pair}: ${JSON.stringify(link.text)}`);
      else if ((link.kind === "self") !== (i === j))
        problems.push(`the topology matrix has a misplaced or missing X at ${pair}`);
      else if (i < j && !sameLink(link, links[j]?.[i]))
        problems.push(`the link between ${pair} differs by direction`);
    }
  }
  return problems;
}

function sameLink(a: Link, b: Link | undefined): boolean {
  if (b === undefined || a.kind !== b.kind) return false;
  return a.kind !== "nvlink" || (b.kind === "nvlink" && a.count === b.count);
}
