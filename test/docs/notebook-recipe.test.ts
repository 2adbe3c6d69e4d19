import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parse } from "yaml";

it("the Jupyter recipe keeps its whole folder at a restart", () => {
  const page = readFileSync(new URL("../../docs/jobs/recipes.md", import.meta.url), "utf8");
  const [, file = ""] = /^## Jupyter notebook.*?^```yaml(.*?)^```/ms.exec(page) ?? [];
  expect(parse(file)).toMatchObject({ name: "notebook", checkpoint: "." });
});
