import { afterEach, beforeEach, expect, it } from "vitest";
import { TestBench } from "../cli.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

it("gpumesh secret set takes a value from stdin, without the line feed at its end", async () => {
  const sent: unknown[] = [];
  await bench.serve({
    SetSecret: ({ request: { name, value } }, reply) => {
      sent.push({ name, value });
      reply(null, {});
    },
    ListSecrets: (_, reply) =>
      reply(null, { secrets: [{ name: "KEY", setBy: "ann", setAtMs: 1_700_000_000_000 }] }),
  });
  expect(await bench.run(["secret", "set", "KEY"], "two\nlines\n")).toMatchObject({
    exitCode: 0,
    stdout: "",
  });
  expect(await bench.run(["secret", "set", "MARKED"], "\uFEFFone\r\n")).toMatchObject({ exitCode: 0 });
  expect(await bench.run(["secret", "set", "KEY"], "\n")).toMatchObject({ exitCode: 2 });
  expect(await bench.run(["secret", "remove", "KEY"])).toMatchObject({ exitCode: 0 });
  expect(sent).toEqual([
    { name: "KEY", value: "two\nlines" },
    { name: "MARKED", value: "one" },
    { name: "KEY" },
  ]);
  expect((await bench.run(["secret", "list"])).stdout).toMatch(
    /^NAME +WORKSPACE +SET BY +SET AT +KIND\nKEY +all +ann +2023-/,
  );
});

it("--personal stores nothing in a mesh that has no personal secrets", async () => {
  const shared: string[] = [];
  await bench.serve({
    SetSecret: ({ request: { name } }, reply) => {
      shared.push(name);
      reply(null, {});
    },
  });
  const { exitCode, stderr } = await bench.run(["secret", "set", "KEY", "--personal"], "value");
  expect(stderr).toContain("gpumesh mesh upgrade");
  expect(exitCode).not.toBe(0);
  expect(shared).toEqual([]);
});
