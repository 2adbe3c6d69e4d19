import { afterEach, beforeEach, expect, it } from "vitest";
import { TestBench } from "../../cli.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

it("gpumesh job schema prints the mesh's schema, not that of its own version", async () => {
  const schema = { type: "object", properties: { newerField: { type: "string" } } };
  await bench.serve({ GetJobSchema: (_, reply) => reply(null, { schemaJson: JSON.stringify(schema) }) });
  expect(JSON.parse((await bench.run(["job", "schema"])).stdout)).toEqual(schema);
});
