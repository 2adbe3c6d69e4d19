import { afterEach, beforeEach, expect, it } from "vitest";
import { TestBench } from "./cli.fixture.ts";
import { daemonArguments } from "./commands/daemon-program.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

it("each command says the same when it is the only one that is loaded", async () => {
  const verbs = [...(await bench.run(["--help"])).stdout.matchAll(/^ {2}([a-z][a-z-]*)/gm)];
  const own = verbs
    .map(([, verb = ""]) => verb)
    .filter((verb) => verb !== "help" && daemonArguments([verb]) === null);
  expect(own).toContain("cancel");
  for (const verb of own) expect(await bench.run([verb, "--help"])).toEqual(await bench.run(["help", verb]));
});
