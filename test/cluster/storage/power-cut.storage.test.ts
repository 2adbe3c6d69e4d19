// Needs: root
import * as fs from "node:fs";
import { execFile, execFileSync } from "node:child_process";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

const sh = (line: string, cwd: string): string =>
  execFileSync("sh", ["-ec", line], { cwd, encoding: "utf8" });

/** The image behind a loop device lacks what its file system has not written yet, as a disk does after a power cut. */
it("leaves no truncated file that a job would read after a power cut", async ({ onTestFinished }) => {
  const cwd = fs.mkdtempSync(join(tmpdir(), "gpumesh-power-"));
  sh("chmod 755 .; truncate -s 4G image; mkfs.ext4 -q image; mkdir disk set; mount -o loop image disk", cwd);
  onTestFinished(() => void sh(`umount -l disk; rm -r ${cwd}`, cwd));
  const mesh = await TestMesh.start({
    daemons: 2,
    pool: (number) => `n${number}`,
    beforeStart: (daemon) => void (daemon.name === "n2" && daemon.configure({ scratch: `${cwd}/disk` })),
  });
  onTestFinished(() => mesh.stop());
  const gpumesh = async (...words: readonly string[]): Promise<string> =>
    (
      await promisify(execFile)(process.execPath, [cliProgram, "--context", mesh.contextDir, ...words], {
        cwd: `${cwd}/set`,
      })
    ).stdout;
  const sum = sh("for n in $(seq 20); do head -c 300000 /dev/urandom >set/$n; done; cat set/* | md5sum", cwd);
  await gpumesh("data", "put", "set", ".");
  const setup = "cat $GPUMESH_DATA_set/* >$GPUMESH_SETUP_DIR/all";
  const options = ["run", "--pool", "n2", "--upload", "--data", "set", "--setup", setup];
  await gpumesh(...options, "--", "cat [0-9]* >result");

  // The sync of one file commits the journal, with all names but without the data of other files.
  sh("echo unsynced >disk/control; echo >disk/other; sync disk/other; cp --sparse=always image after", cwd);
  const node = mesh.daemon("n2");
  await node.killNode();
  sh("umount -l disk", cwd);
  await node.start();
  await expect.poll(() => gpumesh("node", "show", "n2")).toContain("scratch disk is not mounted");
  expect(fs.readdirSync(`${cwd}/disk`)).toEqual([]);
  sh("mount -o loop after disk", cwd);
  expect(fs.readFileSync(`${cwd}/disk/control`, "utf8")).toBe("");
  await mesh.until(() => node.hasEnded, "the daemon to notice its disk");
  await node.start();

  const read = ["[0-9]*", "$GPUMESH_DATA_set/*", "$GPUMESH_SETUP_DIR/all", "result"];
  const command = read.map((files) => `cat ${files} | md5sum`).join("; ");
  expect(await gpumesh(...options, "--inputs-from", "1", "--", command)).toBe(sum.repeat(read.length));
});
