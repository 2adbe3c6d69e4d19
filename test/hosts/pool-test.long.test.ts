// Needs: root, network namespaces, torch
import { expect, it, onTestFinished } from "vitest";
import { poolTest } from "../harness/pool-test.ts";
import { startOnHosts } from "./mesh-on-hosts.ts";

const PYTHONS = ["/usr/bin", "/usr/local/bin"].flatMap((bin) => [`${bin}/python3`, `${bin}/python`]);

it.each([
  { backend: "tcp", hidden: PYTHONS },
  { backend: "gloo", hidden: [] },
])(
  "pool test with $backend names the one of four hosts that is throttled",
  async ({ backend, hidden }) => {
    const { hosts, mesh, stop } = await startOnHosts(4, 1, {
      wrap: (all, number) => all.wrap(number, hidden, "/bin/false"),
    });
    onTestFinished(stop);
    // With a limit on every link, the load of this machine does not decide which one is slow.
    for (const number of [1, 2, 3, 4]) hosts.throttle(number, number === 3 ? 8 : 40);
    const { exitCode, stdout, stderr } = await poolTest(mesh, "default");
    expect(stdout.match(/^(?:SLOW|FAILED) \w+/gm), stdout + stderr).toEqual(["SLOW n3"]);
    expect(stdout).toMatch(new RegExp(`all 4 nodes +${backend} .*bit/s\\) +TCP/eth0`));
    expect(exitCode).toBe(1);
  },
  900_000,
);
