// Needs: root, network namespaces, docker
import { afterAll, beforeAll } from "vitest";
import { PrivateEngine } from "../../../daemon/executor/testing/engine.fixture.ts";
import { testAdoption } from "./adoption-suite.ts";
import { testLostShim } from "./lost-shim-suite.ts";

let engine: PrivateEngine;
beforeAll(async () => {
  engine = await PrivateEngine.open();
});
afterAll(() => engine?.close());

testAdoption({ jobCount: 10, image: "small" });
testLostShim("small");
