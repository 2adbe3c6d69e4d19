import { ProcessHarness } from "../executor/testing/process-executor-harness.ts";
import { testProcessZoo } from "./testing/process-zoo.fixture.ts";

testProcessZoo((cgroups) => new ProcessHarness(cgroups));
