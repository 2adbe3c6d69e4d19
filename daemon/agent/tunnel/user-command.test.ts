import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { userCommandLine } from "./user-command.ts";

const BUSYBOX = "/usr/bin/busybox";

describe.for([
  { name: "coreutils", dd: "/bin/dd" },
  // The dd of Debian 12's 0.0.17 also drops bytes after a newline, which 0.12.0 does not. So the output has none.
  { name: "rust-coreutils", dd: "/usr/lib/cargo/bin/coreutils/dd" },
  { name: "busybox-static", dd: BUSYBOX },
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

it("runs in BusyBox's shell, although its input ends before its copier has started", ({ skip }) => {
  skip(!existsSync(BUSYBOX), `no ${BUSYBOX} (install busybox-static)`);
  const folder = mkdtempSync(join(tmpdir(), "gpumesh-command-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const copier = 'copy_output "$reads" <"$base.raw"';
  const script = userCommandLine(join(folder, "c"), { commandLine: "echo hello", terminal: null });
  expect(script).toContain(copier);
  const late = script.replace(copier, () => `{ sleep 0.5; ${copier}; }`);
  const caller = `{ until [ -p c.word ]; do sleep 0.01; done; echo end >c.word; } & ${BUSYBOX} sh -c "$0"`;
  const { status } = spawnSync("timeout", ["60", "sh", "-c", caller, late], { cwd: folder, stdio: "ignore" });
  expect(status).toBe(0);
  expect(readFileSync(join(folder, "c.out"), "utf8")).toBe("hello\n");
});
