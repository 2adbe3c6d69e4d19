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
/** At addresses of 127/8, a Ray worker looks for the head's socket, which root's daemons hide from each other. */
const NETWORK = "198.51.100";
const MAKE_NETWORK = `set -e
ip link set lo up
for node in 1 2; do ip address add ${NETWORK}.$node/24 dev lo; done
exec "$@"`;
const LIMIT_MS = 21 * 60_000;

// Ray may probe the clouds' metadata addresses. So this file runs itself again, in a network from which nothing leads out.
if (process.env[INSIDE] === undefined) {
  it("the rows of Ray hold, in a network that has only loopback", { timeout: LIMIT_MS }, async () => {
    const vitest = [join(repositoryRoot, "node_modules/vitest/vitest.mjs"), "run", import.meta.filename];
    const words = ["--net", "sh", "-c", MAKE_NETWORK, "sh", process.execPath, ...vitest];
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
  describeStops(makeTable("ray"), { host: (number) => `${NETWORK}.${number}` });
}
