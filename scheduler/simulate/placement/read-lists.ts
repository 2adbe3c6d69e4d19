import { numberIn } from "../traces/cell.ts";
import { readCsv, type Row } from "../traces/csv.ts";
import { TraceFault } from "../traces/trace-fault.ts";

/** A node of a list: `sn, cpu_milli, memory_mib, gpu, model`. */
export interface ListedNode {
  readonly name: string;
  readonly cpuMilli: number;
  readonly memoryMiB: number;
  readonly gpus: number;
  /** The type of its GPUs; empty for none. */
  readonly model: string;
}

/** What one pod of a list asks for: `name, cpu_milli, memory_mib, num_gpu, gpu_milli`, and perhaps `gpu_spec`. */
export interface ListedPod {
  readonly name: string;
  readonly cpuMilli: number;
  readonly memoryMiB: number;
  readonly gpus: number;
  /** Thousandths of each of its GPUs: 1000 for whole ones, 0 for a pod without GPUs. */
  readonly gpuMilli: number;
  /** The types that it takes, joined by `|`; empty for any. */
  readonly models: string;
}

const WHOLE_GPU = 1_000;
const GPUS_MAX = 1_024;

/** Throws a `TraceFault` for the first line that does not fit. */
export function readNodes(text: string): readonly ListedNode[] {
  const rows = readCsv(text, ["sn", "cpu_milli", "memory_mib", "gpu", "model"]);
  const names = namesIn(rows, "sn");
  const nodes = rows.map((row, at) => ({
    name: names[at] ?? "",
    cpuMilli: countIn(row, "cpu_milli"),
    memoryMiB: countIn(row, "memory_mib"),
    gpus: countIn(row, "gpu", `0 to ${GPUS_MAX}`, (gpus) => gpus <= GPUS_MAX),
    model: row.text("model"),
  }));
  if (nodes.some(({ gpus }) => gpus > 0)) return nodes;
  throw new TraceFault(2, 1, "expected at least one node with GPUs");
}

/** As `readNodes`. */
export function readPods(text: string): readonly ListedPod[] {
  const rows = readCsv(text, ["name", "cpu_milli", "memory_mib", "num_gpu", "gpu_milli"]);
  if (rows.length === 0) throw new TraceFault(2, 1, "expected at least one pod");
  const names = namesIn(rows, "name");
  return rows.map((row, at) => {
    const gpus = countIn(row, "num_gpu", `0 to ${GPUS_MAX}`, (count) => count <= GPUS_MAX);
    const [least, most] = [Math.min(gpus, 1), gpus === 0 ? 0 : WHOLE_GPU];
    const [from, allowed] = gpus > 1 ? [most, String(most)] : [least, gpus === 0 ? "0" : `1 to ${most}`];
    const why = `${allowed}, because num_gpu is ${gpus}`;
    return {
      name: names[at] ?? "",
      cpuMilli: countIn(row, "cpu_milli"),
      memoryMiB: countIn(row, "memory_mib"),
      gpus,
      gpuMilli: countIn(row, "gpu_milli", why, (milli) => milli >= from && milli <= most),
      models: typesOf(row.text("gpu_spec")),
    };
  });
}

/** Each type once, in a fixed order: the public lists name some types twice. */
function typesOf(text: string): string {
  const types = text.split("|").map((type) => type.trim());
  return [...new Set(types.filter((type) => type !== ""))].toSorted().join("|");
}

/** The whole number in this column. */
function countIn(
  row: Row,
  column: string,
  expected = "",
  isAllowed: (count: number) => boolean = () => true,
): number {
  const cell = row.cell(column);
  const count = numberIn(cell, { whole: true });
  if (isAllowed(count)) return count;
  throw new TraceFault(cell.line, cell.column, `${column} is ${count}: expected ${expected}`);
}

/** The names in this column, each of which must differ from the others. */
function namesIn(rows: readonly Row[], column: string): readonly string[] {
  const lines = new Map<string, number>();
  return rows.map((row) => {
    const { text, line, column: place } = row.cell(column);
    const before = lines.get(text);
    lines.set(text, line);
    if (text !== "" && before === undefined) return text;
    const expected = text === "" ? "a name" : `a unique name; line ${before} already uses this one`;
    throw new TraceFault(line, place, `${column} is ${JSON.stringify(text)}: expected ${expected}`);
  });
}
