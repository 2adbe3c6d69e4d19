import { parseArgs } from "node:util";
import type { Need } from "../runner/suite.ts";
import { PLANTED_BUGS, type PlantedBug } from "./planted-bugs.ts";

export const CHAOS_NEEDS: readonly Need[] = ["root", "network namespaces", "debootstrap", "gcc"];

export interface Options {
  readonly minutes: number;
  readonly seed: number;
  readonly doctor: boolean;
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
    },
  });
  const [minutes, seed] = [Number(values.minutes), Number(values.seed)];
  const planted = PLANTED_BUGS.find(({ bug }) => bug === values.plant);
  // In an hour of faults, a job may reach its documented limit of 20 interruptions in a row.
  if (!(minutes >= 0.5 && minutes <= 45)) throw new Error("--minutes takes a number from 0.5 to 45");
  if (!Number.isSafeInteger(seed)) throw new Error("--seed takes a whole number");
  if (values.plant !== undefined && planted === undefined)
    throw new Error(`--plant takes ${PLANTED_BUGS.map(({ bug }) => bug).join(" or ")}`);
  return { minutes, seed, planted, doctor: values.doctor };
}
