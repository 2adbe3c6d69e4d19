// Needs: root, python
import { execFile, execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { SYSTEM_PYTHON } from "../../machine.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

const isRoot = process.getuid?.() === 0;

/** Each daemon has a mount namespace in which the user's home is empty. */
describe.skipIf(!isRoot)(
  `a folder that only the submitting machine has${isRoot ? "" : ": skipped without root"}`,
  () => {
    let mesh: TestMesh;
    let home: string;
    let project: string;
    const gpumesh = async (
      ...words: readonly string[]
    ): Promise<{ readonly stdout: string; readonly stderr: string }> =>
      promisify(execFile)(process.execPath, [cliProgram, ...words], {
        cwd: project,
      });

    beforeAll(async () => {
      home = mkdtempSync(join(tmpdir(), "gpumesh-home-"));
      project = join(home, "a project");
      mkdirSync(project);
      execFileSync("git", ["init", "-q"], { cwd: project });
      writeFileSync(join(project, ".gitignore"), "data/\n");
      mkdirSync(join(project, "data"));
      writeFileSync(join(project, "data/ignored"), "");
      writeFileSync(
        join(project, "numbers.txt"),
        Array.from({ length: 300_000 }, (_, n) => `${n}\n`).join(""),
      );
      const train = [
        "import os",
        "numbers = [int(line) for line in open('numbers.txt')]",
        "print(os.environ['GPUMESH_NODE_INDEX'], sum(numbers), sorted(os.listdir('.')))",
        "open('model.txt', 'w').write('model of ' + os.environ['GPUMESH_NODE_INDEX'])",
      ];
      writeFileSync(join(project, "train.py"), train.join("\n"));
      const hide = ["unshare", "--mount", "sh", "-c", 'mount -t tmpfs none "$0" && exec "$@"', home];
      mesh = await TestMesh.start({ daemons: 3, slots: 2, wrap: () => hide });
      process.env["GPUMESH_CONTEXT"] = mesh.contextDir;
    });
    afterAll(async () => {
      await mesh?.stop();
      rmSync(home, { recursive: true, force: true });
    });

    it("travels with the job to each of its nodes, and what the job writes comes back", async () => {
      const { stdout, stderr } = await gpumesh(
        "run",
        "--nodes",
        "3",
        "--no-shared",
        "--every-node",
        "--",
        SYSTEM_PYTHON,
        "train.py",
      );
      const seen = "['.gitignore', 'numbers.txt', 'train.py']";
      const lines = stdout.split("\n").flatMap((line) => line.replace(/^\[.*?\] /, "") || []);
      expect(lines.toSorted()).toEqual([0, 1, 2].map((node) => `${node} 44999850000 ${seen}`));
      expect(stderr).toMatch(/^the job gets a copy, because n\d, n\d, n\d do not have .*\/a project$/m);

      await gpumesh("job", "files", "get", "1", "model.txt", "--to", "results");
      const models = ["n1", "n2", "n3"].map((node) =>
        readFileSync(join(project, "results", node, "model.txt"), "utf8"),
      );
      expect(models.toSorted()).toEqual(["model of 0", "model of 1", "model of 2"]);
    });

    it("is sent only where it has changed", async () => {
      rmSync(join(project, "results"), { recursive: true, force: true });
      const again = await gpumesh("run", "--", SYSTEM_PYTHON, "train.py");
      expect(again.stderr).toContain("nothing has changed since it was last sent");
      writeFileSync(join(project, "more.py"), "pass");
      const changed = await gpumesh("run", "--", SYSTEM_PYTHON, "train.py");
      expect(changed.stderr).toMatch(/\(4 files, 2\.0 MB\): sent \d+ bytes/);
      expect(changed.stdout).toContain("'more.py'");

      const file = join(home, "job.yaml");
      writeFileSync(
        file,
        `name: filed\nslotsPerNode: 1\ncustomToolkitSettings: { commandLine: ${SYSTEM_PYTHON} train.py }\n`,
      );
      const { stdout } = await gpumesh("job", "submit", file, "--workdir", ".");
      await mesh.succeeded(Number(stdout));
    });

    it("is on two nodes, so the job starts after one of them is lost", async () => {
      const files = ["train.py", "numbers.txt"].map((path) => ({ type: "file" as const, path }));
      const stored = await mesh.client.putTree(project, files, { isCode: true });
      expect(stored.nodes).toHaveLength(2);
      const [lost = "", keeper = ""] = stored.nodes;
      await mesh.client.drain([keeper]);
      await mesh.daemon(lost).kill();
      try {
        const commandLine = `${SYSTEM_PYTHON} train.py`;
        const job = { name: "late", slotsPerNode: 1, customToolkitSettings: { commandLine } };
        const submitted = await mesh.client.submit(JSON.stringify(job), { code: stored });
        if (submitted.kind === "faults") throw new Error(JSON.stringify(submitted.faults));
        const { attempts } = await mesh.succeeded(submitted.jobId);
        expect(stored.nodes).not.toContain(attempts.at(-1)?.parts[0]?.node);
      } finally {
        await mesh.daemon(lost).start();
      }
    });

    it("a gang that starts empty shares its folder, and keeps what each node leaves in the attempt's", async () => {
      const [script, file] = [join(mesh.dir, "save.sh"), join(home, "empty.yaml")];
      const lines = [
        "n=$GPUMESH_NODE_INDEX",
        "for folder in logs tmp work $GPUMESH_ATTEMPT_DIR $GPUMESH_ATTEMPT_DIR/tmp; do echo $n >$folder/model$n; done",
        "until [ -e work/model0 ] && [ -e work/model1 ]; do sleep 0.05; done",
      ];
      writeFileSync(script, lines.join("\n"));
      writeFileSync(file, `nodes: 2\nlaunch: { everyNode: { commandLine: sh -e ${script} } }\n`);
      const id = (await gpumesh("job", "submit", file, "--wait")).stdout.trim();
      const { stdout } = await gpumesh("job", "files", id);
      const models = new Set(stdout.match(/(?<=code\/)\S+/g));
      const expected = ["", "logs/", "tmp/", "work/"].flatMap((at) => [`${at}model0`, `${at}model1`]);
      expect(models).toEqual(new Set(expected));
    });

    it("restores no checkpoint into one folder if its nodes have different files of one name", async () => {
      const gang = ["run", "--nodes", "2", "--every-node", "--checkpoint", "out"];
      const { stderr } = await gpumesh(...gang, "--no-shared", "--", "echo $GPUMESH_NODE_INDEX >out/shard");
      const [, id = ""] = /job (\d+) is submitted/.exec(stderr) ?? [];
      await expect(gpumesh(...gang, "--shared", "--resume-from", id, "--", "true")).rejects.toThrow(
        /each saved their own .*shard.*--no-shared/,
      );
    });
  },
);
