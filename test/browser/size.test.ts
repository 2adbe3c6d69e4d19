// Needs: chromium
// Covers: dashboard
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { build } from "rolldown";
import { expect, it } from "vitest";
import { repositoryRoot } from "../machine.ts";

it("the dashboard is at most 250 kB compressed, with its libraries", async () => {
  const input = join(repositoryRoot, "dashboard/page.ts");
  const { output } = await build({ input, platform: "browser", write: false, output: { minify: true } });
  const [{ code, imports }] = output;
  const others = globSync(join(repositoryRoot, "dashboard/*.{html,css}")).map((path) => readFileSync(path));
  expect(imports).toEqual([]);
  expect([code, ...others].reduce((sum, file) => sum + gzipSync(file).length, 0)).toBeLessThanOrEqual(
    250_000,
  );
});
