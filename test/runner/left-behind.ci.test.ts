import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { describe, expect, it } from "vitest";
import { sleeperWith } from "../../daemon/executor/testing/sleeper.ts";
import { endLeftBehind, processesWith } from "./left-behind.ts";

describe("endLeftBehind", () => {
  it("ends a process that has left its session, and names it", async () => {
    const mark = randomUUID();
    const child = sleeperWith({ MARK: mark });
    const exited = once(child, "exit");
    expect(processesWith(`MARK=${mark}`)).toEqual([{ pid: child.pid, command: "sleep 600" }]);
    expect(await endLeftBehind(`MARK=${mark}`)).toEqual([{ pid: child.pid, command: "sleep 600" }]);
    expect(await exited).toEqual([null, "SIGKILL"]);
    expect(processesWith(`MARK=${mark}`)).toEqual([]);
  });

  it("does not report a process that ends by itself", async () => {
    const mark = randomUUID();
    const child = spawn("sleep", ["0.3"], { stdio: "ignore", env: { PATH: "/usr/bin:/bin", MARK: mark } });
    const exited = once(child, "exit");
    expect(await endLeftBehind(`MARK=${mark}`)).toEqual([]);
    await exited;
  });
});
