// Needs: root, network namespaces, docker
import { chmodSync } from "node:fs";
import { afterAll, beforeAll, describe } from "vitest";
import { PrivateEngine } from "../../../daemon/executor/testing/engine.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { jobAccessSuite } from "./job-access-suite.ts";

let engine: PrivateEngine;
let mesh: TestMesh;
beforeAll(async () => {
  engine = await PrivateEngine.open();
  mesh = await TestMesh.start({ daemons: 1, slots: 2 });
  chmodSync(mesh.dir, 0o711);
});
afterAll(async () => {
  await mesh?.stop();
  await engine?.close();
});

describe("in containers", () => {
  jobAccessSuite(
    () => mesh,
    ["--image", "small"],
    (port) => `nc -ll -p ${port} -e echo hello`,
  );
});
