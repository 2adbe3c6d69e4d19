import { parseArgs } from "node:util";
import { z } from "zod";
import { SHARING_POLICIES, type SharingPolicy } from "../../../scheduler/simulate/sharing/compare.ts";
import type { Scenario } from "./slices.ts";

const OPTIONS = {
  traces: { type: "string" },
  resumable: { type: "string", default: "0,20,60,90" },
  declared: { type: "boolean", default: false },
  draws: { type: "string", default: "1,2,3" },
  policies: { type: "string", default: SHARING_POLICIES.join(",") },
} as const;

const list = z.string().transform((text) => [...new Set(text.split(","))]);
const whole = z.string().regex(/^\d+$/, "expected whole numbers with commas between them").transform(Number);
const planSchema = z.object({
  traces: z.string().optional(),
  resumable: list.pipe(z.array(whole.pipe(z.number().max(100)))),
  declared: z.boolean(),
  draws: list.pipe(z.array(whole)),
  policies: list.pipe(z.array(z.enum(SHARING_POLICIES))),
});

/** The options of `bench sharing`. */
export type Plan = z.infer<typeof planSchema>;

export function parsePlan(flags: readonly string[]): Plan {
  const { values } = parseArgs({ args: [...flags], options: OPTIONS });
  const parsed = planSchema.safeParse(values);
  if (!parsed.success) throw new Error(z.prettifyError(parsed.error));
  return parsed.data;
}

/** Leaves out the scenarios that would repeat another's result. Without resumable jobs, all draws are alike. */
export function listScenarios({ policies, resumable: shares, draws, declared }: Plan): readonly Scenario[] {
  return policies.flatMap((policy) => {
    const distinct = new Set(shares.map((share) => effectiveShare(policy, share)));
    return [...distinct].flatMap((resumable) => {
      const needed = resumable === 0 ? draws.slice(0, 1) : draws;
      return needed.map((draw) => ({ policy, resumable, draw, ...(declared && { declared }) }));
    });
  });
}

/** Only `slurm` never preempts. `off` does, in preemptible backfill and consolidation. */
export function effectiveShare(policy: SharingPolicy, share: number): number {
  return policy === "slurm" ? 0 : share;
}
