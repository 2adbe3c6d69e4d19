import { expect, it } from "vitest";
import { expander } from "../../../model/text/expand.ts";
import { filePath, shownPath, variablesOf } from "./file-path.ts";

const here = "/a $HOME/${x} 5$";

it.each([
  [".", here],
  ["data", `${here}/data`],
  ["..", "/a $HOME"],
  [here, here],
  [`${here}/$JOB`, `${here}/7`],
  ["$JOB/x", `${here}/7/x`],
  ["/scratch/$JOB", "/scratch/7"],
  ["/scratch", "/scratch"],
])("the folder %s has the same path on a node, and typed variables stay variables", (typed, found) => {
  const path = filePath(typed, here);
  const variables = Object.fromEntries(variablesOf(path).map(({ name, value }) => [name, value]));
  const onNode = expander({ HOME: "/root", x: "y", JOB: "7", ...variables }, new Map());
  expect(onNode.path(path, "workingDirectory")).toEqual({ kind: "text", text: found });
  expect(shownPath(path)).toBe(found.replace("/7", "/$JOB"));
});
