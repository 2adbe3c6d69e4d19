import { parseArgs } from "node:util";
import type { FileSystem } from "../hosts/disk.ts";
import type { Need } from "../runner/suite.ts";
import { PLANTED_BUGS, type PlantedBug } from "./planted-bugs.ts";

/** A run of this length must show whether a daemon leaks memory. */
export const MEMORY_RUN_MINUTES_MIN = 20;

export interface Options {
  readonly minutes: number;
  readonly seed: number;
  readonly doctor: boolean;
  readonly powerCuts: boolean;
  readonly fileSystem: FileSystem;
  readonly scratch: boolean;
  readonly planted: PlantedBug | undefined;
}

export function parseOptions(args: readonly string[]): Options {
  const { values } = parseArgs({
    args: [...args],
    options: {
      minutes: { type: "string", default: "3" },
      seed: { type: "string", default: "1" },
      plant: { type: "string" },
      doctor: { type: "boolean", default: false },
      "power-cuts": { type: "boolean", default: false },
      xfs: { type: "boolean", default: false },
      scratch: { type: "boolean", default: false },
    },
  });
  const [minutes, seed] = [Number(values.minutes), Number(values.seed)];
  const planted = PLANTED_BUGS.find(({ bug }) => bug === values.plant);
  // In an hour of faults, a job may reach its documented limit of 20 interruptions in a row.
  if (!(minutes >= 0.5 && minutes <= 45)) throw new Error("--minutes takes a number from 0.5 to 45");
  if (!Number.isSafeInteger(seed)) throw new Error("--seed takes a whole number");
  if (values.plant !== undefined && planted === undefined)
    throw new Error(`--plant takes ${PLANTED_BUGS.map(({ bug }) => bug).join(" or ")}`);
  const { doctor, scratch, xfs, "power-cuts": powerCuts } = values;
  if (powerCuts && minutes >= MEMORY_RUN_MINUTES_MIN)
    throw new Error(
      `with --power-cuts no daemon lives long enough to show a leak: give less than ${MEMORY_RUN_MINUTES_MIN} minutes`,
    );
  return { minutes, seed, planted, doctor, powerCuts, scratch, fileSystem: xfs ? "xfs" : "ext4" };
}

export function needsOf({ fileSystem }: Options): readonly Need[] {
  const needs = [
    "root",
    "network namespaces",
    "loop devices",
    "debootstrap",
    "gcc",
    "storage servers",
  ] as const;
  return fileSystem === "xfs" ? [...needs, "xfs"] : needs;
}
