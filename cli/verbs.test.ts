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

it("the help begins with the basic commands, and each has an example with its own options", async () => {
  const [, basic = ""] = (await bench.run(["--help"])).stdout.split(/^\w+ commands:$/m);
  const verbs = basic.match(/(?<=^ {2})[a-z]+/gm) ?? [];
  expect(verbs.slice(0, 3)).toEqual(["run", "ps", "logs"]);
  for (const verb of verbs) {
    const [help, examples = ""] = (await bench.run([verb, "--help"])).stdout.split("Examples:");
    expect(examples).toContain(`$ gpumesh ${verb} `);
    for (const [option] of examples.matchAll(/ --?[a-z]+/g)) expect(help).toContain(option);
  }
});
