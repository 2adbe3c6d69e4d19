// Needs: root, network namespaces, docker
import { afterAll, beforeAll } from "vitest";
import { PrivateEngine } from "../../daemon/executor/testing/engine.fixture.ts";
import { testNodeLoss } from "./node-loss-suite.ts";
import { CUTS, STALL } from "./node-loss.ts";

let engine: PrivateEngine;
beforeAll(async () => {
  engine = await PrivateEngine.open();
});
afterAll(() => engine?.close());

testNodeLoss({ cuts: [...CUTS, STALL], image: "small" });
