import { expect, it } from "vitest";
import { arrangeResults } from "./arrange-results.ts";

it.each([
  ["logs/last.ckpt", true, "model"],
  ["logs/last.ckpt", false, "code/model"],
  ["logs/stdout.txt", true, "code/model"],
  ["logs/stdout.txt/more", true, "code/model"],
  ["logs", true, "code/model"],
  ["runs/last.ckpt", false, "model"],
])("beside %s of a job that started empty (%s), its model is at %s", (own, startedEmpty, place) => {
  const paths = ["code/model", `code/${own}`, "logs/stdout.txt"];
  const files = paths.map((path) => ({ node: "n1", path, size: 1, changedAtMs: 0, link: "" }));
  expect(arrangeResults(files, { merge: false, startedEmpty })[0]?.path).toBe(place);
});
