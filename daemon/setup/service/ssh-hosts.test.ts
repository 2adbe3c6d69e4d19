import { expect, it } from "vitest";
import { parseHosts } from "./ssh-hosts.ts";

it("reads machines with their options", () => {
  const text = "# all of them\nann@10.0.0.4\n\n  gpu-2 --pool h100 --spot  # rented\r\n";
  expect(parseHosts(text, "hosts.txt")).toEqual([
    { target: "ann@10.0.0.4", options: [] },
    { target: "gpu-2", options: ["--pool", "h100", "--spot"] },
  ]);
});

it.each([
  ["", "hosts.txt lists no hosts"],
  ["gpu-1\ngpu-1 --spot", "hosts.txt, line 2: gpu-1 is listed twice"],
  ["-oProxyCommand=x", "hosts.txt, line 1: -oProxyCommand=x is not a valid SSH host"],
  [
    "gpu-1 gpu-2",
    "hosts.txt, line 1: after the machine's name, give only options such as --pool h100, not gpu-2",
  ],
])("refuses %j with the line and the cure", (text, message) => {
  expect(() => parseHosts(text, "hosts.txt")).toThrow(message);
});
