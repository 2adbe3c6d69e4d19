import { afterEach, expect, it } from "vitest";
import { jobId } from "../../../../model/ids.ts";
import type { PartHandle } from "../../../executor/executor.ts";
import { assignedEntry, cleanUp, jobSpec } from "../../testing/agent.fixture.ts";
import { planPart } from "../part-plan.ts";
import { checkpointLocation } from "./checkpoint.ts";

afterEach(cleanUp);

it("a snapshot freezes the sidecars that write into the folder on its own node", async () => {
  const checkpoint = { path: "out", savedBy: "firstNode", automatic: true } as const;
  const whole = { checkpoint, sharedWorkingDirectory: true, component: { name: "train" } } as const;
  const main = await assignedEntry({ spec: { ...jobSpec(1), ...whole } });
  const nearSidecars = [main.attempt.parts[0]?.node ?? "", "elsewhere"].map((node, nth) => ({
    job: jobId(8 + nth),
    node,
    token: "of-a-sidecar",
  }));
  const entry = { ...main, attempt: { ...main.attempt, nearSidecars } };
  const paths = { rshProgram: "/rsh", path: "/bin", home: "/root" };
  const plan = planPart({ jobsDir: "/data/jobs", paths, runAs: undefined }, entry);
  const frozen: string[] = [];
  const executor = { freeze: ({ dir }: PartHandle) => frozen.push(dir) };
  const context = { executor, storage: { folders: { hold: () => undefined } } };
  await checkpointLocation(entry, plan, context as never)?.freeze(100);
  expect(frozen).toEqual(["/data/jobs/7.1", "/data/jobs/8.1"]);
});
