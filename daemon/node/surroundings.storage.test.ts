// Needs: root
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { hang, whyNoMounts } from "../guarded-fs/mounted.fixture.ts";
import { leaveSurroundings } from "./surroundings.ts";

it("searches folders that may hang last for programs, and does not run in such a folder", (context) => {
  if (whyNoMounts !== null) context.skip(whyNoMounts);
  const folder = mkdtempSync(join(tmpdir(), "gpumesh-path-"));
  const before = process.cwd();
  vi.stubEnv("PATH", `${folder}/bin:/usr/local/bin::/usr/bin`);
  vi.stubEnv("PWD", folder);
  process.chdir(folder);
  const end = hang(folder);
  try {
    leaveSurroundings();
    expect(process.env["PATH"]).toBe(`/usr/local/bin:/usr/bin:${folder}/bin`);
    expect([process.cwd(), process.env["PWD"]]).toEqual(["/", undefined]);
  } finally {
    end();
    vi.unstubAllEnvs();
    process.chdir(before);
    rmSync(folder, { recursive: true });
  }
});
