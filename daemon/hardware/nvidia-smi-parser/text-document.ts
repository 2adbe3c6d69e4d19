import type { QueryDocument } from "./query-document.ts";
import type { Tree } from "./tree.ts";

/**
 * Reads the plain text of `nvidia-smi -q`, the form that users paste and save. If there are several logs, as in loop
 * mode, the last one counts. Null if it describes no GPU.
 */
export function readTextDocument(text: string): QueryDocument | null {
  const log = text.split(/^=+ *NVSMI LOG *=+$/m).at(-1) ?? "";
  const head: Item = { name: "log", indent: -1, text: "", items: [] };
  const gpus: Item[] = [];
  const remarks: string[] = [];
  let open: readonly Item[] = [head];
  // Every complete line ends with a line break. A last line without one may contain half a value, so it is dropped.
  for (const line of log.split("\n").slice(0, -1)) {
    const busId = /^GPU ([\dA-Fa-f]{4,8}:\S{1,16})\s*$/.exec(line)?.[1];
    if (busId !== undefined) {
      const id: Item = { name: "@_id", indent: 1, text: busId, items: [] };
      const gpu: Item = { name: "gpu", indent: 0, text: "", items: [id] };
      gpus.push(gpu);
      open = [gpu];
    } else if (/^WARNING/i.test(line)) {
      remarks.push(line);
    } else if (/^\S/.test(line) && gpus.length > 0) {
      // The last GPU ends here, and other text follows.
      break;
    } else if (line.trim() !== "") {
      open = withLine(open, line);
    }
  }
  if (gpus.length === 0) return null;
  return {
    head: treeOf(head),
    gpus: gpus.map((gpu) => ({ element: treeOf(gpu), flaw: null })),
    // The plain text has no end mark, so a missing end cannot be seen.
    isWhole: true,
    remarks: remarks.join("\n"),
  };
}

interface Item {
  /** The name of the same element in the XML form. */
  readonly name: string;
  readonly indent: number;
  readonly text: string;
  readonly items: Item[];
}

const DEPTH_MAX = 32;

/**
 * Adds a line, which is a heading or `Label : value`, to the last open item with a smaller indentation. Returns the items
 * that the next line can belong to.
 */
function withLine(open: readonly Item[], line: string): readonly Item[] {
  const indent = line.search(/\S/);
  const above = open.filter((item) => item.indent < indent).slice(0, DEPTH_MAX);
  const parent = above.at(-1);
  const colon = line.search(/ :(?: |$)/);
  const label = colon === -1 ? line : line.slice(0, colon);
  const text = colon === -1 ? "" : line.slice(colon + 2).trim();
  const item = { name: nameOf(label.trim(), parent?.name ?? ""), indent, text, items: [] };
  parent?.items.push(item);
  return [...above, item];
}

function treeOf({ text, items }: Item): Tree {
  if (items.length === 0) return text;
  const own: readonly (readonly [string, Tree])[] = text === "" ? [] : [["#text", text]];
  const children = [...Map.groupBy(items, ({ name }) => name)];
  return Object.fromEntries([...own, ...children.map(([name, same]) => [name, same.map(treeOf)] as const)]);
}

/** `SRAM Uncorrectable SEC-DED` -> `sram_uncorrectable_secded`. This rule gives the XML name of most labels. */
function nameOf(label: string, parent: string): string {
  const plain = label
    .toLowerCase()
    .replaceAll("-", "")
    .replaceAll(/[^a-z0-9]+/g, "_");
  return XML_NAMES.get(`${parent}.${plain}`) ?? plain;
}

/** The labels with another name in the XML form, each with its parent. */
const XML_NAMES: ReadonlyMap<string, string> = new Map([
  ["gpu.gpu_uuid", "uuid"],
  ["driver_model.current", "current_dm"],
  ["mig_mode.current", "current_mig"],
  ["mig_mode.pending", "pending_mig"],
  ["mig_device.shared_fb_memory_usage", "fb_memory_usage"],
  ["pci.bus_id", "pci_bus_id"],
  ["ecc_mode.current", "current_ecc"],
  ["utilization.gpu", "gpu_util"],
  ["utilization.memory", "memory_util"],
  ["remapped_rows.correctable_error", "remapped_row_corr"],
  ["remapped_rows.uncorrectable_error", "remapped_row_unc"],
  ["remapped_rows.pending", "remapped_row_pending"],
  ["remapped_rows.remapping_failure_occurred", "remapped_row_failure"],
  ["retired_pages.pending_page_blacklist", "pending_blacklist"],
  ["temperature.gpu_current_temp", "gpu_temp"],
  ["temperature.memory_current_temp", "memory_temp"],
  ["gpu_power_readings.instantaneous_power_draw", "instant_power_draw"],
  ["processes.process_id", "process_info"],
  ["process_info.name", "process_name"],
  ["process_info.used_gpu_memory", "used_memory"],
]);
