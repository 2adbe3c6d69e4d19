import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { overlaps, rankLives, writeRecorder } from "../../harness/rank-scripts.ts";
import type { TestDaemon } from "../../harness/test-daemon.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

/**
 * Registers the tests of jobs whose shim is killed.
 *
 * @param image see the options of `TestMesh`
 */
export function testLostShim(image?: string): void {
  describe("a command whose shim is killed is ended, and its job is retried", () => {
    let mesh: TestMesh;
    beforeAll(async () => {
      mesh = await TestMesh.start({ daemons: 1, image });
    });
    afterAll(() => mesh?.stop());

    it("while the daemon runs", async () => {
      await expectSecondAttempt("shim", async (shim) => {
        process.kill(shim, "SIGKILL");
      });
    });

    it("together with the daemon, which then restarts", async () => {
      await expectSecondAttempt("shim-and-daemon", async (shim, daemon) => {
        process.kill(shim, "SIGKILL");
        await daemon.kill();
        await daemon.start();
      });
    });

    async function expectSecondAttempt(
      name: string,
      kill: (shim: number, daemon: TestDaemon) => Promise<void>,
    ): Promise<void> {
      const script = join(mesh.dir, `${name}.sh`);
      const records = join(mesh.dir, `${name}.records`);
      const finish = join(mesh.dir, `${name}.finish`);
      writeRecorder(script, records, finish);
      const commandLine = `export RANK=0; . ${script}`;
      const id = await mesh.submit({ name, customToolkitSettings: { commandLine } });
      const lives = () => rankLives(records);
      await mesh.until(() => lives().length === 1, "the first attempt");
      const daemon = mesh.daemon("n1");
      const claim = join(daemon.folder, `executor/parts/${id}.1/commands/task-0/shim`);
      await kill(Number(readFileSync(claim, "utf8").split(" ")[1]), daemon);

      await mesh.until(() => lives().length === 2, "the second attempt");
      writeFileSync(finish, "");
      const { attempts } = await mesh.succeeded(id);
      // The watcher and the daemon both look for lost shims. Either may be the first to find this one.
      expect(attempts[0]?.reason).toMatch(/^task-0 on node n1 was ended by the loss of its shim: /);
      expect(lives().map(({ ended }) => ended)).toEqual([false, true]);
      expect(overlaps(lives())).toEqual([]);
    }
  });
}
