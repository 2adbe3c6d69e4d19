import { usefulShare, type Goodput } from "../metrics/goodput.ts";

/** The fields of the API's `UsageLine` that may be absent. */
interface UsageLine {
  readonly idleShare?: number;
  readonly goodput?: Goodput | null;
  readonly idleMachineHours?: number;
  readonly idleMachineCost?: number;
}

type Column = readonly [title: string, cell: (line: UsageLine) => string];

const percent = (share: number): string => `${Math.round(share * 100)}%`;

const COLUMNS: readonly Column[] = [
  ["Idle", ({ idleShare }) => (idleShare === undefined ? "" : percent(idleShare))],
  ["Goodput", ({ goodput }) => (goodput ? percent(usefulShare(goodput)) : "")],
  ["Cost", ({ goodput }) => (goodput?.cost ? goodput.cost.toFixed(2) : "")],
  ["Wasted", ({ goodput }) => (goodput?.cost ? (goodput.cost - goodput.usefulCost).toFixed(2) : "")],
  ["Idle machine-hours", ({ idleMachineHours }) => idleMachineHours?.toFixed(1) ?? ""],
  ["Idle cost", ({ idleMachineCost }) => (idleMachineCost ? idleMachineCost.toFixed(2) : "")],
];

/** The optional columns of a usage report in which some line has a value. */
export function listUsageColumns(lines: readonly UsageLine[]): readonly Column[] {
  return COLUMNS.filter(([, cell]) => lines.some(cell));
}
