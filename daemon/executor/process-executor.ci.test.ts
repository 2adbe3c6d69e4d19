import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { assert, describe, expect, it, onTestFinished } from "vitest";
import { liveProcess, sendSignal } from "./processes/processes.ts";
import { testExecutorContract } from "./testing/executor-contract.ts";
import { testCommandsOfNode } from "./testing/process-commands-suite.ts";
import { ProcessHarness, until, whyNoCgroups } from "./testing/process-executor-harness.ts";
import { testProcessExecutor } from "./testing/process-executor-suite.ts";
import { testStopping } from "./testing/process-stopping-suite.ts";

const why = whyNoCgroups();

describe.skipIf(why !== null)(`with cgroup v2${why === null ? "" : ` (not here: ${why})`}`, () => {
  testExecutorContract("the process executor", async () => new ProcessHarness("auto"));
  testCommandsOfNode(() => new ProcessHarness("auto"));
  testProcessExecutor(() => new ProcessHarness("auto"));
  testStopping(() => new ProcessHarness("auto"));

  it("lets no late guard kill the command of a part that is opened again", async () => {
    const harness = new ProcessHarness("auto");
    onTestFinished(() => harness.close());
    const { executor } = harness;
    const command = harness.shellCommand("task-0", "exec sleep 1000");
    const part = await harness.openPart();
    await executor.start(part, command);
    const started = harness.folder(part, "task-0").started();
    const { cgroup } = executor.capabilities;
    assert(started !== undefined && cgroup.kind !== "none");
    const { guard, command: first } = started;
    await until(() => readFileSync(`/proc/${guard.pid}/task/${guard.pid}/children`, "utf8") !== "");
    // The shim would continue a guard that SIGSTOP holds.
    const late = join(cgroup.base, "late");
    mkdirSync(late);
    writeFileSync(join(late, "cgroup.freeze"), "1");
    writeFileSync(join(late, "cgroup.procs"), String(guard.pid));
    sendSignal(first.pid, "SIGTERM");
    await executor.wait(part, "task-0");
    await executor.endPart(part, 0);
    await executor.forgetPart(part);

    await executor.openPart(part);
    await executor.setDeadline(part, harness.bootClockMs() + 60_000);
    await executor.start(part, command);
    writeFileSync(join(late, "cgroup.freeze"), "0");
    await until(() => liveProcess(guard.pid) === undefined);
    expect(await executor.stop(part, "task-0", 30_000)).toMatchObject({ signal: "SIGTERM" });
  });
});
