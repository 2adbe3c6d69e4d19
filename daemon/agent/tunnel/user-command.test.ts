import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, statSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { userCommandLine } from "./user-command.ts";

describe.for([
  { name: "coreutils", dd: "/bin/dd" },
  // The dd of Debian 12's 0.0.17 also drops bytes after a newline, which 0.12.0 does not. So the output has none.
  { name: "rust-coreutils", dd: "/usr/lib/cargo/bin/coreutils/dd" },
  { name: "busybox-static", dd: "/usr/bin/busybox" },
])("with $name, a user's command", ({ name, dd }) => {
  let folder = "";
  beforeEach(({ skip }) => {
    skip(!existsSync(dd), `no ${dd} (install ${name})`);
    folder = mkdtempSync(join(tmpdir(), "gpumesh-command-"));
    for (const tool of ["dd", "cat", "stat"]) symlinkSync(dd.replace(/dd$/, tool), join(folder, tool));
    return () => rmSync(folder, { recursive: true });
  });

  function print(bytes: number, blocksMax = "unlimited") {
    const commandLine = `echo end >c.word; head -c ${bytes} /dev/zero`;
    const script = userCommandLine(join(folder, "c"), { commandLine, terminal: null });
    const { status } = spawnSync("sh", ["-c", `ulimit -f ${blocksMax}; PATH=$PWD:$PATH; ${script}`], {
      cwd: folder,
    });
    return { status, bytes: statSync(join(folder, "c.out")).size };
  }

  it("keeps all of its output", () => {
    expect(print(3_000_000)).toEqual({ status: 0, bytes: 3_000_000 });
  });

  it("fails if its spool file cannot grow", () => {
    expect(print(4_000, "2")).toEqual({ status: 255, bytes: 1_024 });
  });
});
