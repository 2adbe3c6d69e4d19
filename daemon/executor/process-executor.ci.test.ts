import { describe } from "vitest";
import { testExecutorContract } from "./testing/executor-contract.ts";
import { testCommandsOfNode } from "./testing/process-commands-suite.ts";
import { ProcessHarness, whyNoCgroups } from "./testing/process-executor-harness.ts";
import { testProcessExecutor } from "./testing/process-executor-suite.ts";
import { testStopping } from "./testing/process-stopping-suite.ts";

const why = whyNoCgroups();

describe.skipIf(why !== null)(`with cgroup v2${why === null ? "" : ` (not here: ${why})`}`, () => {
  testExecutorContract("the process executor", async () => new ProcessHarness("auto"));
  testCommandsOfNode(() => new ProcessHarness("auto"));
  testProcessExecutor(() => new ProcessHarness("auto"));
  testStopping(() => new ProcessHarness("auto"));
});
