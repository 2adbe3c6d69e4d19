// Needs: root, network namespaces, python, compatibility
import { spawn } from "node:child_process";
import { once } from "node:events";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { repositoryRoot } from "../machine.ts";
import { REPORTS_VARIABLE } from "../runner/reports.ts";
import { describeStops } from "./stops-suite.ts";
import { makeTable } from "./table.ts";

const INSIDE = "STOPS_ON_LOOPBACK";
const LIMIT_MS = 21 * 60_000;

// Ray may probe the clouds' metadata addresses. So this file runs itself again, in a network from which nothing leads out.
if (process.env[INSIDE] === undefined) {
  it("the rows of Ray hold, in a network that has only loopback", { timeout: LIMIT_MS }, async () => {
    const vitest = [join(repositoryRoot, "node_modules/vitest/vitest.mjs"), "run", import.meta.filename];
    const words = ["--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh", process.execPath, ...vitest];
    const env = { ...process.env, [INSIDE]: "yes", [REPORTS_VARIABLE]: undefined };
    const child = spawn("unshare", words, {
      cwd: repositoryRoot,
      env,
      stdio: ["ignore", "inherit", "inherit"],
    });
    expect(await once(child, "exit")).toEqual([0, null]);
  });
} else {
  if (Object.keys(networkInterfaces()).join() !== "lo")
    throw new Error("this network has more than loopback");
  describeStops(makeTable("ray"));
}
