import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { findBrokenLinks } from "../../site/links.ts";

it("names the site's links that lead to no page, anchor or image", () => {
  const folder = mkdtempSync(join(tmpdir(), "gpumesh-site-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const sound = ["#own", "../#top", "/base/index.html#top", "https://example.com/gone.html"];
  const broken = ["#top", "../index.html#own", "gone.html", "/index.html"];
  const links = [...sound, ...broken].map((link) => `<a href="${link}">`).join("");
  mkdirSync(join(folder, "jobs"));
  writeFileSync(join(folder, "index.html"), '<h1 id="top">');
  writeFileSync(join(folder, "jobs/guide.html"), `<h1 id="own">${links}<img alt="" src="gone.png">`);

  expect(findBrokenLinks(folder, "/base/")).toEqual(
    [...broken, "gone.png"].map((link) => `jobs/guide.html has a broken link: ${link}`),
  );
});
