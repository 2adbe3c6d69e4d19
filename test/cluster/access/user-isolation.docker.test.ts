// Needs: root, network namespaces, mpi, docker
import { execFile, spawn, spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { connectMesh, type Mesh } from "../../../cli/client/client.ts";
import { PrivateEngine } from "../../../daemon/executor/testing/engine.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

const CANARY = "canary-of-ann";

interface TestUser {
  readonly uid: number | undefined;
  readonly client: Mesh;
  /** Runs the CLI in a folder whose only file holds the canary. */
  type(...words: readonly string[]): Promise<string>;
  submit(job: object): Promise<number>;
  /** The output of a job that has to succeed. */
  run(job: object): Promise<string>;
}

let engine: PrivateEngine;
let mesh: TestMesh;
let ann: TestUser;
let bob: TestUser;

async function addUser(name: string, workspace: string): Promise<TestUser> {
  const { token, person: user } = await mesh.client.setPerson(name, { workspace, login: true });
  const context = join(mesh.dir, name);
  const options = {
    cwd: join(mesh.dir, "laptop/project"),
    env: { ...process.env, GPUMESH_CONTEXT: context, TOKEN: CANARY },
  };
  const type: TestUser["type"] = async (...words) =>
    (await promisify(execFile)(process.execPath, [cliProgram, ...words], options)).stdout;
  await type("login", token);
  const client = await connectMesh({ context });
  const submit: TestUser["submit"] = async (job) => {
    const submitted = await client.submit(JSON.stringify({ name, slotsPerNode: 1, ...job }));
    if (submitted.kind === "faults") throw new Error(JSON.stringify(submitted.faults));
    return submitted.jobId;
  };
  const run: TestUser["run"] = async (job) => mesh.log((await mesh.succeeded(await submit(job))).id);
  return { uid: user?.uid, client, type, submit, run };
}

beforeAll(async () => {
  engine = await PrivateEngine.open();
  // Debian's Busybox lacks flock, which a setup calls. No two setups of one user run at once here.
  const files = join(engine.root, "small");
  writeFileSync(join(files, "bin/flock"), "#!/bin/sh\n", { mode: 0o755 });
  await engine.makeImage("with-flock", spawn("tar", ["-C", files, "-c", "."]).stdout);
  mesh = await TestMesh.start({ daemons: 2, slots: 2, spot: (number) => number === 2 });
  chmodSync(mesh.dir, 0o755);
  mkdirSync(join(mesh.dir, "laptop/project"), { recursive: true, mode: 0o700 });
  writeFileSync(join(mesh.dir, "laptop/project/file"), `${CANARY}\n`);
  [ann, bob] = await Promise.all([addUser("ann", "a"), addUser("bob", "b")]);
  await ann.type("data", "put", "train", ".");
});

afterAll(async () => {
  for (const user of [ann, bob]) user?.client.close();
  await mesh?.stop();
  await engine?.close();
});

describe.each([
  ["on the node", {}],
  ["in a container", { image: "with-flock" }],
])("%s", (_, place) => {
  it("a job has its user's name, uid and home, and cannot gain privileges", async () => {
    const command =
      'echo $(whoami) $USER $(id -gn) $(id -u) $(id -G) $(stat -c "%a %U" "$HOME") $(grep NoNewPrivs /proc/self/status) $(cat /train/file)';
    const data = [{ name: "train", path: "/train" }];
    expect(await ann.run({ ...place, data, command })).toBe(
      `ann ann ann ${ann.uid} ${ann.uid} 700 ann NoNewPrivs: 1 ${CANARY}\n`,
    );
  });

  it("another user's job can neither signal it, nor read or change its secrets and files", async () => {
    const setup = "echo $USER >$GPUMESH_SETUP_DIR/made";
    const copies = '"$HOME/copy" $TMPDIR/copy $GPUMESH_SETUP_DIR/copy out/copy';
    const command = `set -e; mkdir -p out; cat $GPUMESH_DATA_train/file | tee ${copies}; echo pid $$; exec sleep 600`;
    const flags = [
      "--upload",
      "--slots=1",
      "--secret=TOKEN",
      "--data=train",
      "--checkpoint=out",
      `--setup=${setup}`,
    ];
    const image = "image" in place ? [`--image=${place.image}`] : [];
    const id = Number(await ann.type("run", "-d", ...flags, ...image, "--", command));
    await mesh.inState(id, "running");
    await mesh.until(async () => /pid \d+\n/.test(await mesh.log(id)), "ann's job to write its files");
    const pid = /pid (\d+)/.exec(await mesh.log(id))?.[1];

    const folders = mesh.daemons.map(({ folder }) => folder);
    const found = spawnSync("grep", ["-rl", CANARY, ...folders, `/proc/${pid}/environ`], {
      encoding: "utf8",
    }).stdout;
    for (const kind of [
      "/code/file",
      "/out/copy",
      "/setup-layers/",
      "/data-sets/",
      "/block-store/",
      "/environ",
    ])
      expect(found).toContain(kind);
    const tries = `for file in ${found.replaceAll("\n", " ")}; do grep -l ${CANARY} $file; test -w $file && echo $file; done`;
    const curious = {
      ...place,
      setup,
      inputDirectories: [{ id: "MESH", path: mesh.dir }],
      command: `set +e; ${tries}; kill ${pid} || echo refused; cat $GPUMESH_SETUP_DIR/made`,
    };
    expect(await bob.run(curious)).toBe("refused\nbob\n");
    await mesh.client.cancel(id, { now: true });
  });
});

it("a container's home joins the results on a rented machine, without the files of the mesh", async () => {
  const command =
    "mkdir ~/runs ~/.cache; touch ~/runs/model.pt ~/.cache/token ~/.netrc out $TMPDIR/scratch; echo";
  const id = Number(
    await ann.type(
      "run",
      "-d",
      "--upload",
      "--slots=1",
      "--set=spot=only",
      "--image=with-flock",
      "--",
      command,
    ),
  );
  await mesh.succeeded(id);
  const paths = (await ann.client.jobFiles(id)).files.map(({ path }) => path);
  expect(paths.filter((path) => /^(?:code|home)\//.test(path)).toSorted()).toEqual([
    "code/out",
    "home/runs/model.pt",
  ]);
});

it("ranks under mpirun have the same account on every node", async () => {
  const customMpiSettings = { commandLine: "id", processCount: 2 };
  const line = `uid=${bob.uid}(bob) gid=${bob.uid}(bob) groups=${bob.uid}(bob)\n`;
  expect(await bob.run({ nodeCount: 2, customMpiSettings })).toBe(line + line);
});

it("another node serves a folder under the same account", async () => {
  const commandLine = 'cd "$GPUMESH_SHARED_JOB_TEMP" && touch $GPUMESH_NODE && test -O $GPUMESH_NODE';
  await bob.run({ nodeCount: 2, launch: { everyNode: { commandLine } } });
});

it("only the job's user reaches its volumes", async () => {
  const command = 'cd $AZ_BATCHAI_JOB_MOUNT_ROOT && ls && stat -c "%a %U %G" .';
  expect(await ann.run({ volumes: { tools: "/usr/share" }, command })).toBe("tools\n750 root ann\n");
});

it("a data set cannot be mounted where root looks for libraries", async () => {
  const id = await ann.submit({ data: [{ name: "train", path: "/usr/lib/train" }], command: "true" });
  await mesh.inState(id, "failed");
  expect(await mesh.log(id, "stderr")).toContain("system folder");
});

it("colleagues share an output prefix, and get each other's results as files of their own", async () => {
  await mesh.client.setPerson("bob", { workspace: "a" });
  const stdOutErrPathPrefix = join(mesh.dir, "team");
  mkdirSync(stdOutErrPathPrefix);
  chmodSync(stdOutErrPathPrefix, 0o1777);
  const first = await ann.submit({
    stdOutErrPathPrefix,
    checkpoint: "out",
    command: "umask 077; echo weights >model",
  });
  const second = { stdOutErrPathPrefix, inputsFrom: [String(first)], command: "cat model; stat -c %U model" };
  expect(await bob.run(second)).toBe("weights\nbob\n");
});

it("a system account runs a user's jobs only if an owner says so", async () => {
  await expect(mesh.client.setPerson("bob", { account: "daemon" })).rejects.toThrow("--allow-system-account");
  await expect(mesh.client.setPerson("bob", { account: "root", allowSystemAccount: true })).rejects.toThrow(
    "role operator",
  );
  await mesh.client.setPerson("bob", { account: "daemon", allowSystemAccount: true });
  expect(await bob.run({ command: "whoami" })).toBe("daemon\n");
});

it("without user isolation, contributors run as nobody", async () => {
  await mesh.client.configure({ userIsolation: false });
  expect(await ann.run({ command: "whoami" })).toBe("nobody\n");
});
