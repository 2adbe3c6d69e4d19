// Needs: root, network namespaces, mpi, docker
import { execFileSync } from "node:child_process";
import { afterAll, beforeAll, expect, it } from "vitest";
import { PrivateEngine } from "../../daemon/executor/testing/engine.fixture.ts";
import { testMpiFaults } from "./mpi-faults-suite.ts";
import { openMpiFiles } from "./open-mpi-files.ts";

const MAKE_IMAGE_MS_MAX = 600_000;

let engine: PrivateEngine;
let files: string;
beforeAll(async () => {
  files = await openMpiFiles();
  engine = await PrivateEngine.open();
  await engine.makeImage("open-mpi", files);
}, MAKE_IMAGE_MS_MAX);
afterAll(() => engine?.close());

it("Open MPI is the only program in the image that can reach another host", () => {
  const programs = execFileSync("tar", ["-tf", files], { encoding: "utf8" }).match(/(?<=bin\/)\w+$/gm);
  expect(programs).toContain("orted");
  expect(programs).not.toContainEqual(expect.stringMatching(/^(?:ssh|sshd|rsh|node|ip|nc|curl|wget)$/));
});

testMpiFaults({ mpis: ["openmpi"], image: "open-mpi", broadcastMiB: 64 });
