import { expect, it } from "vitest";
import { gangHosts, mergeHosts } from "./gang-hosts.ts";
import { launchInput } from "./testing/launch-scenario.ts";

it("adds a gang's unambiguous names, moves them off loopback, and keeps the operator's", () => {
  const { spec, attempt } = launchInput({
    toolkit: { kind: "customToolkit", commandLine: "true" },
    nodes: 3,
    parts: [{}, { hostname: "clone" }, { hostname: "clone" }],
  });
  const file = "127.0.0.1 localhost\n127.0.1.1\thost-n1 # Debian\n10.9.0.2 n2";
  expect(mergeHosts(file, gangHosts(spec, attempt) ?? {})).toBe(
    "127.0.0.1 localhost\n10.9.0.2 n2\n10.0.0.4 host-n1\n10.0.0.4 n1\n10.0.0.6 n3\n",
  );
});
