import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { extractReleaseNotes } from "../package/release-notes.ts";
import { repositoryRoot } from "./machine.ts";

const url = "https://example.com/lab/gpumesh";
const changelog = `# Changelog

## Unreleased

- Not yet.

## 1.0.10 (2027-03-01)

## 1.0.1 (2027-02-01)

### Fixed

- A crash.

## 1.0.0 (2027-01-01)

See [pools](docs/jobs/preemption.md#grace-period) and [Slurm](https://example.org/slurm).
`;

it("takes only the section of the version", () => {
  expect(extractReleaseNotes(changelog, "1.0.1", url)).toBe("### Fixed\n\n- A crash.");
});

it("links to the manual at the version's tag, and leaves other links alone", () => {
  expect(extractReleaseNotes(changelog, "1.0.0", url)).toBe(
    `See [pools](${url}/blob/v1.0.0/docs/jobs/preemption.md#grace-period) and [Slurm](https://example.org/slurm).`,
  );
});

it.each([
  ["missing", "1.1.0"],
  ["empty", "1.0.10"],
])("refuses a version whose section is %s", (_, version) => {
  expect(() => extractReleaseNotes(changelog, version, url)).toThrow(`no notes for ${version}`);
});

it("prints a release's notes from the project's changelog", () => {
  const notes = execFileSync(process.execPath, ["package/release-notes.ts", "0.6.0", url], {
    cwd: repositoryRoot,
    encoding: "utf8",
  });
  expect(notes.match(/^### Check this.*/gm)).toEqual(["### Check this if you used 0.5.0"]);
});
