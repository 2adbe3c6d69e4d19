import { expect, it, onTestFinished } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";

const HANG_AT_EXIT = `if (process.argv[2] === "run")
  process.once("exit", () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0));`;

it("a daemon that hangs after SIGTERM is killed, and its log says so", async () => {
  const mesh = await TestMesh.start({
    daemons: 1,
    environment: () => ({
      NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(HANG_AT_EXIT)}`,
    }),
  });
  onTestFinished(() => mesh.stop());
  const daemon = await mesh.leader();
  process.kill(daemon.pid, "SIGTERM");
  await mesh.until(() => daemon.hasEnded, "the daemon to end");
  await expect.poll(() => daemon.log()).toContain("the daemon did not exit within 10 s, and was killed");
});
