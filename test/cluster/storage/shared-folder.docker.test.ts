// Needs: root, network namespaces, mpi, docker
import { execFile, execFileSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { realpath } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { PrivateEngine } from "../../../daemon/executor/testing/engine.fixture.ts";
import { mountsBelow, unmount } from "../../../daemon/volumes/mount-point.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

let engine: PrivateEngine;
let mesh: TestMesh;
beforeAll(async () => {
  engine = await PrivateEngine.open();
  mesh = await TestMesh.start({ daemons: 2, slots: 2, separateMachines: true });
  chmodSync(mesh.dir, 0o755);
});
afterAll(async () => {
  await Promise.all(mesh.daemons.map((daemon) => daemon.killNode()));
  for (const target of mountsBelow(mesh.dir)) await unmount(target);
  await mesh.stop();
  await engine.close();
});

const NOBODY = 65_534;
const AWAIT = 'i=$GPUMESH_NODE_INDEX; await() { until [ -s "$1" ]; do sleep 0.1; done; }';
const submit = (script: string, more: object = {}) =>
  mesh.submit({
    nodes: 2,
    shared: true,
    launch: { everyNode: { commandLine: `${AWAIT}\n${script}` } },
    ...more,
  });
const untilPrinted = (id: number, pattern: RegExp) =>
  expect.poll(() => mesh.log(id), { timeout: 60_000 }).toMatch(pattern);
const gpumesh = (...words: string[]) =>
  promisify(execFile)(process.execPath, [cliProgram, "--context", mesh.contextDir, ...words]);

describe("a shared folder", () => {
  it.each([{}, { image: "small" }])(
    "has the same resolved path on all nodes, for a job with %o",
    async (more) => {
      const script =
        'pwd -P >new.$i; mv new.$i "$GPUMESH_CHECKPOINT_DIR/$i"; await out/0; await out/1; cat out/0 out/1';
      const id = await submit(script, { checkpoint: "out", runAs: "nobody", ...more });
      expect((await mesh.succeeded(id)).checkpoint).toMatchObject({ problem: "", nodes: ["n1", "n2"] });
      expect(await mesh.log(id)).toMatch(/^(\/.*\n)\1{3}$/);
    },
  );

  it("is the same for the components of a job, in containers on its node and on another one", async () => {
    const note = "pwd -P >new.$GPUMESH_COMPONENT; mv new.$GPUMESH_COMPONENT $GPUMESH_ATTEMPT_DIR/code/out/";
    const ready = { command: "test -e out/new.$GPUMESH_COMPONENT" };
    const server = { image: "small", slots: 1, ready, command: `${note}; sleep 600` };
    const components = {
      near: { ...server, nodelist: ["n1"] },
      far: { ...server, nodelist: ["n2"] },
      train: { slots: 1, nodelist: ["n1"], command: "pwd -P; cat out/*" },
    };
    const id = await mesh.submit({ checkpoint: "out", runAs: "nobody", components });
    await mesh.succeeded(id);
    expect(await mesh.log(id)).toMatch(/^(\/.*\n)\1{2}$/);
  });

  it("leads each node's container to its own read-only copy of a data folder", async () => {
    const project = mkdtempSync(join(mesh.dir, "project-"));
    mkdirSync(join(project, "images"));
    writeFileSync(join(project, "images/cat"), "meow\n", { mode: 0o600 });
    const options = "--nodes 2 --shared --every-node --image small --set runAs=nobody --data ./images";
    const script = "touch images/dog || echo $(cat images/../images/cat) $(stat -f -c %T images)";
    const { stdout } = await gpumesh("run", "--workdir", project, ...options.split(" "), script);
    expect(stdout.match(/meow (?!fuse|UNKNOWN)\w/g), stdout).toHaveLength(2);
  });

  it("has a data folder on each node's disk, and serves it to a node that has lost its mount", async () => {
    const project = mkdtempSync(join(mesh.dir, "project-"));
    mkdirSync(join(project, "images"));
    writeFileSync(join(project, "images/cat"), "meow\n");
    const script = `read_data() { echo $1 $(find . -type f -name cat | xargs cat) $(stat -f -c %T images); }
      read_data own; [ $GPUMESH_NODE_INDEX = 0 ] || { umount images; read_data served; ! rm -f images/cat; }`;
    const options = "--nodes 2 --shared --every-node --data ./images".split(" ");
    const { stdout } = await gpumesh("run", "--workdir", project, ...options, script);
    expect(stdout.match(/own meow (?!fuse)\w/g), stdout).toHaveLength(2);
    expect(stdout).toContain("served meow fuse");
  });

  it.each([{}, { image: "small" }])(
    "keeps out other accounts of the group, for a job with %o",
    async (more) => {
      const id = await submit("echo secret >f$i; echo up; await done", { runAs: "nobody", ...more });
      await untilPrinted(id, /up\nup/);
      const { folder } = mesh.daemon("n2");
      const code = join(folder, `jobs/${id}.1/code`);
      const as = (uid: number, script: string) =>
        promisify(execFile)("sh", ["-c", script], { uid, gid: NOBODY });
      for (const path of [code, await realpath(code)]) {
        expect((await as(NOBODY, `cat ${path}/f0`)).stdout).toBe("secret\n");
        for (const command of ["cat", "stat", "echo >", "rm", "chmod 777"])
          await expect(as(NOBODY - 1, `${command} ${path}/f0`), command).rejects.toThrow("Permission denied");
      }
      const sshfs = `$(pgrep -f '^sshfs .* ${folder}/volumes/${id}.1/')`;
      await expect(as(NOBODY, `kill -0 ${sshfs}`)).rejects.toThrow("not permitted");
      await as(NOBODY, `echo >${code}/done`);
      await mesh.succeeded(id);
    },
  );

  it("goes by modes when a root job changes to another account", async () => {
    const cat = `setpriv --reuid=${NOBODY} --regid=${NOBODY} --clear-groups cat`;
    const script = `chmod 755 .; echo a >f$i; chmod 644 f$i; ${cat} f$i && chmod 600 f$i && ! ${cat} f$i`;
    await mesh.succeeded(await submit(script, { runAs: "root" }));
  });

  it("is the working directory of MPI's ranks", async () => {
    const commandLine = `sh -c '${AWAIT}; pwd -P >$OMPI_COMM_WORLD_RANK; await 0; await 1; cmp 0 1'`;
    const id = await mesh.submit({
      nodes: 2,
      shared: true,
      customMpiSettings: { commandLine, processCount: 2 },
    });
    expect((await mesh.succeeded(id)).attempts).toHaveLength(1);
  });

  it("leaves each node its own setup, which is cached", async () => {
    const setup = 'mkdir built && date +%s%N >"$GPUMESH_SETUP_DIR/by"';
    const script = 'cp "$GPUMESH_SETUP_DIR/by" built/$i; await built/0; await built/1; cat built/*';
    const [first, second] = [await submit(script, { setup }), await submit(script, { setup })];
    await mesh.succeeded(second);
    await mesh.succeeded(first);
    const listTimes = async (id: number) => (await mesh.log(id)).match(/^\d{10}.*$/gm)?.toSorted();
    expect(await listTimes(first)).toHaveLength(4);
    expect(await listTimes(second)).toEqual(await listTimes(first));
  });

  it("takes the save of a node whose grace period outlasts the first one's ranks", async () => {
    const script = `[ $GPUMESH_ATTEMPT = 1 ] || exec cat out/late
      [ $i = 0 ] || trap 'sleep 3; echo saved >out/late; exit' TERM; echo up; sleep 600 & wait`;
    const id = await submit(script, { checkpoint: "out" });
    await untilPrinted(id, /up\nup/);
    await gpumesh("job", "requeue", String(id));
    await mesh.succeeded(id);
    expect(await mesh.log(id)).toBe("saved\nsaved\n");
  });

  // Each open drops the pages of the other readers. They then ask at shifted offsets, whose replies are not in the cache.
  it.each([
    [";", 1.3],
    ["&", 4],
  ])("sends a file to eight readers that are joined by %s less than %d times", async (joint, timesMax) => {
    const id = await submit(`if [ $i = 0 ]; then head -c 20000000 /dev/urandom >f; md5sum f >sum; else
      await sum; for n in $(seq 8); do md5sum -c sum ${joint} done; wait; fi; sleep 600`);
    await untilPrinted(id, /(f: OK\n){8}/);
    const [mount] = mesh
      .daemon("n2")
      .processesWith(`mount-folder\0--data\0${mesh.dir}`)
      .filter((pid) => sockets(pid).length > 0);
    const received = Math.max(
      ...sockets(mount!).map((line) => Number(/bytes_received:(\d+)/.exec(line)?.[1] ?? 0)),
    );
    await mesh.client.cancel(id);
    expect(received / 20e6).toBeGreaterThan(1);
    expect(received / 20e6).toBeLessThan(timesMax);
  });
});

describe("separate directories", () => {
  it("are warned of at the end if several nodes write, and the job has not chosen them", async () => {
    const { stderr } = await gpumesh(
      ..."run --nodes 2 --every-node --checkpoint $GPUMESH_JOB_TEMP/out --upload --workdir".split(" "),
      mkdtempSync(join(mesh.dir, "project-")),
      "echo >$GPUMESH_JOB_TEMP/out/$GPUMESH_NODE_INDEX",
    );
    expect(stderr.trim().split("\n").at(-2)).toMatch(/^warning: .* incomplete/);
  });

  it("report a save that one node has renamed as broken", async () => {
    const id = await submit("mkdir out/draft; echo >out/draft/$i; [ $i = 1 ] || mv out/draft out/last", {
      shared: false,
      checkpoint: "out",
    });
    expect((await mesh.succeeded(id)).checkpoint).toMatchObject({
      nodes: [],
      whyNone: expect.stringContaining("broken"),
    });
  });

  const SAVES =
    "for n in 1 2 3 4; do mkdir out/step-$n; echo >out/step-$n/$i; [ $i = 1 ] || rm -rf out/step-$((n - 2)); done; sleep 600";
  const saves = (id: number) => readdirSync(join(mesh.daemon("n2").folder, `jobs/${id}.1/code/out`));

  it("lose the saves that another node has deleted only if the job has chosen them", async () => {
    const job = { checkpoint: "out", slotsPerNode: 1 };
    const [chosen, other] = [
      await submit(SAVES, { ...job, shared: false }),
      await submit(`cd $GPUMESH_JOB_TEMP; ${SAVES}`, {
        ...job,
        checkpoint: "$GPUMESH_JOB_TEMP/out",
        shared: undefined,
      }),
    ];
    const problem = async (id: number) => (await mesh.client.job(id)).checkpoint?.problem;
    await expect.poll(() => saves(chosen), { timeout: 60_000 }).toEqual(["step-3", "step-4"]);
    await expect.poll(() => problem(other), { timeout: 60_000 }).toContain("pile up");
    expect(await problem(chosen)).toBe("");
  });
});

function sockets(pid: number): string[] {
  return execFileSync("ss", ["-tipO"], { encoding: "utf8" })
    .split("\n")
    .filter((line) => line.includes(`pid=${pid},`));
}
