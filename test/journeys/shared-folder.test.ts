// Needs: root, network namespaces, loop devices, frameworks, debootstrap
import { afterAll, beforeAll, expect, it } from "vitest";
import { Lab } from "./lab.ts";

const WAIT = { timeout: 120_000, interval: 1_000 };

let lab: Lab;
beforeAll(async () => {
  lab = await Lab.start({ sshfs: true, packages: ["sshfs", "git"] });
});
afterAll(() => lab?.remove());

it("a large save outlasts a restart, a stall and a cut at each end of the shared folder", async ({
  onTestFailed,
}) => {
  onTestFailed(async () => console.error(await lab.diagnose("save")));
  const shell = await lab.checkOut("shared-folder");
  await shell(
    "gpumesh run -d --name save --nodes 2 --shared --every-node --checkpoint out -- 'NODE_RANK=$GPUMESH_NODE_INDEX python save.py'",
  );
  await expect.poll(async () => (await lab.job("save")).state, WAIT).toBe("running");
  const { id, attempts } = await lab.job("save");
  const gang = attempts[0]!.parts.map(({ node }) => node);
  const draft = `/var/lib/gpumesh/jobs/${id}.1/code/out/model.part`;
  const bytes = async () => Number(await lab.machine(gang[0]!).does(`sudo stat -c %s ${draft}`));
  const untilItGrows = async () => expect.poll(bytes, WAIT).toBeGreaterThan((await bytes()) + 50e6);
  const untilPaused = (node: string) =>
    expect.poll(async () => (await lab.job("save")).pause?.nodes, WAIT).toEqual([node]);
  // The leader waits for a node as long as the attempt has run.
  await expect.poll(bytes, WAIT).toBeGreaterThan(500e6);

  for (const node of gang) {
    const systemctl = (words: string) => lab.machine(node).does(`sudo systemctl ${words} gpumesh`);
    await systemctl("restart");
    await untilItGrows();

    await systemctl("kill --kill-whom=main -s STOP");
    await untilPaused(node);
    const paused = await bytes();
    await untilPaused(node);
    expect(await bytes()).toBe(paused);
    await systemctl("kill --kill-whom=main -s CONT");
    await untilItGrows();

    lab.isolate([node]);
    await untilPaused(node);
    lab.heal();
    await untilItGrows();
  }

  const log = await shell(
    "gpumesh job exec save -- touch finish; gpumesh job wait save && gpumesh logs save",
  );
  const [one, other] = log.match(/right \d+ bytes in .*/g) ?? [];
  expect([one, other], log).toEqual([expect.any(String), one]);
  const ended = await lab.job("save");
  expect(await lab.listFolderWarnings("save")).toEqual([]);
  expect(ended.attempts).toHaveLength(1);
  expect(ended.checkpoint?.bytes).toBe(Number(one!.split(" ")[1]) + 64);
});

it("a shared folder has the job's inputs, and works with an uploaded environment and over ssh", async () => {
  const shell = await lab.checkOut("shared-folder");
  await shell("gpumesh run --name tokens --upload -- 'echo words >tokens'");
  const meet =
    'python -c "import sys; print(sys.prefix)" >seen.$GPUMESH_NODE_INDEX; until [ -e finish ]; do sleep 0.2; done';
  await shell(`python -m venv --without-pip ~/venv && . ~/venv/bin/activate &&
    gpumesh run -d --name both --nodes 2 --shared --every-node --upload-env --inputs-from tokens -- '${meet}; cat tokens seen.*'`);
  await expect.poll(async () => (await lab.job("both")).state, WAIT).toBe("running");
  await shell(
    "gpumesh ssh-config >config && ssh -F config both.gpumesh 'until [ -s seen.0 ] && [ -s seen.1 ]; do sleep 0.2; done'",
  );
  const log = await shell(
    "ssh -F config both.gpumesh touch finish; gpumesh job wait both && gpumesh logs both",
  );
  expect(log.match(/words|\/venv/g), log).toHaveLength(6);
});

it("a git-ignored data folder is on each node's own disk, and an edit of the code does not send it again", async () => {
  const shell = await lab.checkOut("shared-folder");
  await shell(`git init -q && mkdir -p data/images && echo cat >data/images/1 && echo data/ >.gitignore &&
    echo 'echo "read $(cat $1/1) from $(stat -f -c %T $1/1)" | tee seen.$GPUMESH_NODE_INDEX' >read.sh`);
  const run = (name: string) =>
    shell(
      `gpumesh run --name ${name} --nodes 2 --shared --every-node --data ./data/images -- sh read.sh data/images 2>&1`,
    );

  const first = await run("reads");
  expect(first.match(/read cat from (?!fuse)\w/g), first).toHaveLength(2);
  expect(first).not.toContain("excluded");

  await shell("sed -i s/read/saw/ read.sh");
  const second = await run("sees");
  expect(second.match(/saw cat from (?!fuse)\w/g), second).toHaveLength(2);
  expect(second).toContain("data/images as a data set (1 file, 4 bytes): the mesh has it already");
  const results = await shell("gpumesh job files get sees --to results && find results");
  expect(results).toContain("seen.1");
  expect(results).not.toContain("images");
});
