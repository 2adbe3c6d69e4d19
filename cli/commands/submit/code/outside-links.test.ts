import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import type { Cli } from "../../../cli.ts";
import { warnOfOutsideLinks } from "./outside-links.ts";

it("names only the links that work on the node and leave the project", () => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), "gm-links-")));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const path of ["p/data", "p/.venv", "p2"]) mkdirSync(join(root, path), { recursive: true });
  const links = {
    "data/raw": "../../p2",
    up: "..",
    inside: "data",
    broken: "../absent",
    ".venv/python": root,
  };
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(root, "p", name));
  const write = vi.fn<(text: string) => void>();
  warnOfOutsideLinks({ stderr: { write } } as unknown as Cli, join(root, "p"));
  expect(write.mock.calls).toEqual([
    [expect.stringContaining(`up is a link to ${root},`)],
    [expect.stringContaining(`data/raw is a link to ${root}/p2,`)],
    [
      expect.stringContaining(
        `--set inputDirectories.LINK1.path=${root} --set inputDirectories.LINK2.path=${root}/p2`,
      ),
    ],
  ]);
});
