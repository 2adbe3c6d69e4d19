import { once } from "node:events";
import { beforeAll, expect, it } from "vitest";
import { Project } from "../../harness/project.ts";
import { borrowMesh } from "../../harness/shared-mesh.ts";

const mesh = await borrowMesh();
const project = new Project(mesh, "run-in");

let shell = 0;
beforeAll(async () => {
  project.write({
    "train.py": "one",
    "old/gone.py": "one",
    "edited.py": "one",
    "both.py": "one",
    keys: "A=12345678",
  });
  shell = Number(
    await project.type("gpumesh shell -d --name dev --nodes 2 --upload --no-shared --env-file keys"),
  );
});

/** The lines of each node, without its name. */
function byNode(output: string): readonly string[] {
  const lines = Map.groupBy(output.split("\n"), (line) => line.split(" ", 1)[0]);
  return [...lines.values()].map((own) => own.map((line) => line.replace(/^\S+ /, "")).join(" ")).toSorted();
}

it("waits for the shell, and gives each node the variables of a launcher", async () => {
  const line = "'echo $PET_NODE_RANK/$PET_NNODES $NODE_RANK $RATE'";
  const output = await project.type(`gpumesh run --in dev --env 'RATE=1 $GPUMESH_JOB_NAME' -- ${line}`);
  expect(byNode(output)).toEqual(["0/2 0 1 dev", "1/2 1 1 dev"]);
});

it("sends the user's changes to all nodes, and leaves the job's own files and the env file alone", async () => {
  await project.type("gpumesh run --in dev -- 'for name in own edited.py both.py; do echo job >$name; done'");
  project.write({ "train.py": "two", "new/it's.py": "two" });
  const { stdout, stderr } = await project.try(
    `rm -r old both.py; gpumesh run --in dev -- 'grep -r . $(ls) | sort; ls -d old 2>/dev/null || :'`,
  );
  const files = "both.py:job edited.py:job new/it's.py:two own:job train.py:two";
  expect(byNode(stdout)).toEqual([files, files]);
  expect(stderr).toContain("sent 2 files (6 bytes), deleted old/gone.py");
  expect(stderr).toContain("you have deleted both.py");
  const { files: results } = await mesh.client.jobFiles(shell);
  expect(results.filter(({ path }) => path.includes(".gpumesh"))).toEqual([]);
});

it("ends the other nodes when one fails, and exits with its code", async () => {
  const line = "'[ $NODE_RANK = 0 ] || exit 7; sleep 600'";
  expect(await project.try(`cd new; gpumesh run --in dev -- ${line}`)).toMatchObject({
    code: 7,
    stderr: expect.stringMatching(/^the command failed on n\d: exit code 7$/m),
  });
});

it("stops the command on all nodes at Ctrl-C, and the shell stays", async () => {
  const line = `'trap "echo stopped; exit" TERM; echo ready; sleep 600 & wait'`;
  const child = project.start(`exec gpumesh run --in dev -- ${line}`);
  let output = "";
  child.stdout.on("data", (data) => (output += String(data)));
  await mesh.until(() => output.split("ready").length === 3, "both nodes");
  child.kill("SIGINT");
  expect(await once(child, "close")).toEqual([130, null]);
  expect(byNode(output.trim())).toEqual(["ready stopped", "ready stopped"]);
  expect((await mesh.client.job(shell)).state).toBe("running");
});
