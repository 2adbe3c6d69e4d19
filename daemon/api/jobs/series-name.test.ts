import { expect, it } from "vitest";
import { ChainBench } from "./chain.fixture.ts";

const SERIES = { name: "sh", command: "sh train.sh", singleton: true };

it("a singleton that is named after its program continues no job with assignments", async () => {
  const mesh = new ChainBench();
  const toy = await mesh.submit({ name: "sh", command: "MODEL=toy sh train.sh" });
  mesh.run(toy);
  await expect(mesh.submit(SERIES)).rejects.toThrow(`--after ${toy}`);
  expect(mesh.run(await mesh.submit({ ...SERIES, name: "a" }))).toEqual([]);
  expect(mesh.run(await mesh.submit({ ...SERIES, name: "b", after: [toy] }))).toEqual([toy]);
});

it.each([
  ["a plain job", { name: "sh", command: "sh train.sh" }, SERIES],
  ["a job of a chosen name", { name: "a", command: "LR=1 sh train.sh" }, { ...SERIES, name: "a" }],
  ["a singleton", { ...SERIES, command: "LR=1 sh train.sh" }, { ...SERIES, command: "LR=2 sh train.sh" }],
])("a singleton continues %s", async (_, first, next) => {
  const mesh = new ChainBench();
  const job = await mesh.submit(first);
  mesh.run(job);
  expect(mesh.run(await mesh.submit(next))).toEqual([job]);
});
