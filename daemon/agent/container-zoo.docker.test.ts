// Needs: root, network namespaces, docker
import { afterAll, beforeAll } from "vitest";
import { ContainerHarness } from "../executor/testing/container-harness.ts";
import { PrivateEngine } from "../executor/testing/engine.fixture.ts";
import { testProcessZoo } from "./testing/process-zoo.fixture.ts";

let engine: PrivateEngine;
beforeAll(async () => {
  engine = await PrivateEngine.open();
});
afterAll(() => engine?.close());

testProcessZoo((cgroups) => new ContainerHarness(cgroups), "");
