import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { HANG_MS } from "../../runtime/testing/hang.ts";

const BLOCK = "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)";

/** Returns once the watchdog has ended too, because it shares the output. */
function run(code: string) {
  const module = JSON.stringify(new URL("./exit-deadline.ts", import.meta.url));
  const program = `import { setExitDeadline } from ${module}; ${code}`;
  return spawnSync(process.execPath, ["-e", program], { encoding: "utf8", timeout: HANG_MS });
}

it.each([
  ["whose event loop is blocked", BLOCK],
  ["that hangs while it exits", `process.on("exit", () => ${BLOCK}); process.exit(0)`],
])("kills a process %s", (_, hang) => {
  expect(run(`setExitDeadline(0.2); ${hang}`)).toMatchObject({
    signal: "SIGKILL",
    stdout: "the daemon did not exit within 0.2 s, and was killed\n",
  });
});

it("can be set while the process exits", () => {
  const code = `process.on("exit", () => { setExitDeadline(0.2); ${BLOCK} }); throw new Error("fatal")`;
  expect(run(code).signal).toBe("SIGKILL");
});

it("ends with a process that exits in time", () => {
  const { status, stdout, error } = run("setExitDeadline(60); process.exit(3)");
  expect([status, stdout, error]).toEqual([3, "", undefined]);
});
