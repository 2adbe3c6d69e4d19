import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { PROVIDER_TASKS } from "../../model/pool/provider.ts";
import { TestBench } from "../cli.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

const folder = join(import.meta.dirname, "../../examples/providers/aws");
const shipped = Object.fromEntries(
  PROVIDER_TASKS.map((task) => [task, readFileSync(join(folder, task), "utf8")]),
);

it.each([
  ["keeps an edited copy with machines", { list: "edited" }, [{}], [], 1],
  ["replaces it if given a folder", { list: "edited" }, [{}], [folder], 0],
  ["replaces one without machines", { list: "edited" }, [], [], 0],
  ["replaces the same programs", {}, [{}], [], 0],
])("gpumesh provider set aws %s", async (_name, edit, machines, words, exitCode) => {
  await bench.serve({
    ListProviders: (_, reply) => reply(null, { providers: [{ name: "aws", ...shipped, ...edit }] }),
    ListPools: (_, reply) => reply(null, { pools: [{ name: "gpus", plan: { provider: "aws" }, machines }] }),
    SetProvider: (_, reply) => reply(null, {}),
  });
  expect(await bench.run(["provider", "set", "aws", ...words])).toMatchObject({ exitCode });
});
