import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { install } from "../../harness/install.ts";
import type { TestDaemon } from "../../harness/test-daemon.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

interface AdoptionOptions {
  readonly jobCount: number;
  /** See the options of `TestMesh`. */
  readonly image?: string;
}

/**
 * Registers the tests of jobs whose daemon ends while they run. For an upgrade, the files of the newer version replace
 * the old ones.
 */
export function testAdoption({ jobCount, image }: AdoptionOptions): void {
  describe(`${jobCount} running jobs outlive their daemon`, () => {
    const installation = mkdtempSync(join(tmpdir(), "gm-installation-"));
    let mesh: TestMesh;
    beforeAll(async () => {
      const program = install(installation, "1.0.0");
      mesh = await TestMesh.start({ daemons: 1, slots: jobCount, program: () => program, image });
    });
    afterAll(async () => {
      await mesh?.stop();
      rmSync(installation, { recursive: true });
    });

    it("when it is killed and started again", async () => {
      await expectAdoption("killed", async (daemon) => {
        await daemon.kill();
        await daemon.start();
      });
    });

    it("when it is replaced by a newer version", async () => {
      await expectAdoption("replaced", async (daemon) => {
        await daemon.stop();
        install(installation, "1.0.1");
        await daemon.start();
        await mesh.until(
          async () => (await mesh.client.nodes())[0]?.version === "1.0.1",
          "the newer version",
        );
      });
    });

    async function expectAdoption(
      name: string,
      restart: (daemon: TestDaemon) => Promise<void>,
    ): Promise<void> {
      const finish = join(mesh.dir, `${name}.finish`);
      const starts = join(mesh.dir, `${name}.starts`);
      const exitCodes = Array.from({ length: jobCount }, (_, index) => index + 1);
      const ids = await Promise.all(
        exitCodes.map((code) => {
          const wait = `until [ -e ${finish} ]; do sleep 0.2; done`;
          const commandLine = `echo ${code} >>${starts}; ${wait}; exit ${code}`;
          return mesh.submit({ name, slotsPerNode: 1, customToolkitSettings: { commandLine } });
        }),
      );
      const started = (): readonly number[] => readFileSync(starts, "utf8").trim().split("\n").map(Number);
      await Promise.all(ids.map((id) => mesh.inState(id, "running")));

      await restart(mesh.daemon("n1"));
      writeFileSync(finish, "");
      const jobs = await Promise.all(ids.map((id) => mesh.client.wait(id)));
      expect(jobs.map(({ exitCode }) => exitCode)).toEqual(exitCodes);
      expect(jobs.map(({ attempts }) => attempts.length)).toEqual(exitCodes.map(() => 1));
      expect(started().toSorted((a, b) => a - b)).toEqual(exitCodes);
    }
  });
}
