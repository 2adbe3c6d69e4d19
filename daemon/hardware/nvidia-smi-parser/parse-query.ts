import { readGpu } from "./gpu-facts.ts";
import { countOf, wordOf } from "./leaf.ts";
import { normalPciBusId } from "./pci.ts";
import { plainText } from "./plain-text.ts";
import type { GpuElement } from "./query-document.ts";
import type { NvidiaSmiReport, ParsedGpu } from "./report.ts";
import { REPORT_LIMITS } from "./report.ts";
import { readTextDocument } from "./text-document.ts";
import { leafAt, type Tree } from "./tree.ts";
import { readXmlDocument } from "./xml-document.ts";

/**
 * Reads the output of `nvidia-smi -q -x` or `nvidia-smi -q`, from any driver since 384. The report has every GPU that is
 * described, whatever its state. Values that cannot be read are null or reported in `problems`. Never throws.
 */
export function parseNvidiaSmiQuery(text: string): NvidiaSmiReport {
  if (text.length > REPORT_LIMITS.queryCharsMax) {
    return unreadable(`it has ${text.length} characters, over the limit of ${REPORT_LIMITS.queryCharsMax}`);
  }
  const plain = plainText(text);
  const document = readXmlDocument(plain) ?? readTextDocument(plain);
  const driver = readVersion(document?.head ?? null, "driver_version", "kmd_version");
  if (document === null || (driver === null && document.gpus.length === 0)) {
    return unreadable(`it describes no GPU; it begins with ${JSON.stringify(plain.trim().slice(0, 120))}`);
  }

  const remarks = remarkLines(document.remarks);
  const gpus = inBusOrder(document.gpus.slice(0, REPORT_LIMITS.gpusMax)).map(({ gpu, pciBusId }, index) =>
    readGpu(gpu, { index, pciBusId, remarks: remarks.filter((line) => names(line, pciBusId)) }),
  );
  const problems = [
    ...(document.isWhole
      ? []
      : ["the output of nvidia-smi is cut off: run nvidia-smi -q -x to see the full output"]),
    ...remarks.map((line) => `nvidia-smi says: ${line}`),
    ...countProblems(document.gpus.length, countOf(leafAt(document.head, "attached_gpus"))),
    ...identityProblems(gpus),
  ];
  return {
    driver,
    cudaVersion: readVersion(document.head, "cuda_version", "cuda_umd_version"),
    gpus,
    problems: problems.slice(0, REPORT_LIMITS.problemsMax),
  };
}

/** Driver 610 has new names for its versions, and writes `610.57.04 [Deprecated; ...]` under the old ones. */
function readVersion(head: Tree | null, oldName: string, newName: string): string | null {
  const version = wordOf(leafAt(head, oldName) ?? leafAt(head, newName));
  return version?.split(" [")[0] ?? null;
}

function unreadable(reason: string): NvidiaSmiReport {
  const problem = `the output of nvidia-smi -q -x cannot be used: ${reason}; run the command by hand to see the full output`;
  return { driver: null, cudaVersion: null, gpus: [], problems: [problem] };
}

function remarkLines(text: string): readonly string[] {
  return text
    .split("\n")
    .map((line) => line.trim().slice(0, REPORT_LIMITS.wordCharsMax))
    .filter((line) => /\w/.test(line))
    .slice(0, REMARKS_MAX);
}

const REMARKS_MAX = 8;

/** Orders the GPUs by PCI bus id. Those without one come last, in document order. */
function inBusOrder(
  gpus: readonly GpuElement[],
): readonly { readonly gpu: GpuElement; readonly pciBusId: string | null }[] {
  return gpus
    .map((gpu) => ({ gpu, pciBusId: busIdOf(gpu) }))
    .toSorted((a, b) => compareText(a.pciBusId ?? "~", b.pciBusId ?? "~"));
}

function busIdOf({ element }: GpuElement): string | null {
  return normalPciBusId(leafAt(element, "pci", "pci_bus_id")) ?? normalPciBusId(leafAt(element, "@_id"));
}

/** Whether a remark, such as `infoROM is corrupted at gpu 0000:06:00.0`, is about the GPU with this bus id. */
function names(remark: string, pciBusId: string | null): boolean {
  return remark
    .split(/[^\dA-Fa-f:.]+/)
    .some((word) => pciBusId !== null && normalPciBusId(word.replace(/\W+$/, "")) === pciBusId);
}

function countProblems(described: number, attached: number | null): readonly string[] {
  const problems: string[] = [];
  if (attached !== null && attached !== described) {
    problems.push(
      `${attached} GPUs are attached, but nvidia-smi lists ${described}: look for lost GPUs in the kernel log`,
    );
  }
  if (described > REPORT_LIMITS.gpusMax) {
    problems.push(`nvidia-smi lists ${described} GPUs; only the first ${REPORT_LIMITS.gpusMax} are read`);
  }
  return problems;
}

function identityProblems(gpus: readonly ParsedGpu[]): readonly string[] {
  const problems: string[] = [];
  const seen = new Set<string>();
  for (const { index, uuid, pciBusId } of gpus) {
    if (pciBusId === null)
      problems.push(`GPU ${index} has no PCI bus id and is sorted last, so its index may be wrong`);
    if (uuid !== null && seen.has(uuid)) problems.push(`GPU ${index} repeats the uuid ${uuid}`);
    if (uuid !== null) seen.add(uuid);
  }
  return problems;
}

function compareText(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
