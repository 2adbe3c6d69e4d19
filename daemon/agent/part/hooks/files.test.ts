import { chmodSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it } from "vitest";
import { HANG_MS } from "../../../../runtime/testing/hang.ts";
import {
  assignedEntry,
  cleanUp,
  fakeMachine,
  jobSpec,
  temporaryFolder,
} from "../../testing/agent.fixture.ts";
import { planPart } from "../part-plan.ts";
import { filesOf } from "./files.ts";

afterEach(cleanUp);

it.skipIf(process.getuid?.() !== 0)(
  "names the folder that a job's user may not enter on the way to its own (as root)",
  async () => {
    const folder = temporaryFolder();
    chmodSync(folder, 0o755);
    const closed = join(folder, "root's own");
    mkdirSync(join(closed, "jobs"), { recursive: true });
    chmodSync(closed, 0o700);
    const paths = { rshProgram: "/opt/rsh", path: "/usr/bin:/bin", home: "/root" };
    const context = { jobsDir: join(closed, "jobs"), paths, runAs: undefined };
    const entry = await assignedEntry({ spec: { ...jobSpec(1), runAs: "nobody" } });
    const plan = planPart(context, entry);
    if (plan.launch.kind === "refused") throw new Error(plan.launch.reason);
    const { executor } = fakeMachine();
    const step = filesOf({ executor, log: () => undefined }, plan, plan.launch);
    const reason = `user nobody cannot create the job's folders: no permission to enter ${closed}. Run: chmod o+x ${closed}`;
    expect(await step.begin(entry, AbortSignal.timeout(HANG_MS))).toEqual({ kind: "refused", reason });
  },
);
