// Needs: root, network namespaces, python, docker
/** Small images with the traits of widely used ones. `docker run` gives the expected output. */
import { execFile, spawn } from "node:child_process";
import { chmodSync, mkdirSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { PrivateEngine } from "../../../daemon/executor/testing/engine.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

const execute = promisify(execFile);

/** Adds the files of all images to Busybox. */
const FILES = String.raw`set -e
python=$(realpath /usr/bin/python3); lib=/usr/lib/$(basename $python); programs="$python /usr/bin/flock /usr/bin/comm /usr/bin/bash"
tar -ch --exclude=test --exclude='config-*' --exclude=sitecustomize.py $programs $lib \
  $(ldd $programs $lib/lib-dynload/*.so | grep -o '/[^ ]* (' | tr -d '(' | sort -u) | tar -x
mkdir -p etc tmp workspace app/src opt/conda/bin root/.local/bin home/jovyan
chmod 1777 tmp; chmod 700 root; chown 1000:100 home/jovyan; chmod 2770 home/jovyan
printf 'root:x:0:0::/root:/bin/sh\njovyan:x:1000:100::/home/jovyan:/bin/sh\n' >etc/passwd
program() { file=$1; shift; printf '%s\n' "$@" >$file; chmod +x $file; }
for name in opt/conda/bin/python3 root/.local/bin/python3; do ln -s $python $name; done
chroot . ~root/.local/bin/python3 -m venv --without-pip /app/.venv
packages=$(echo app/.venv/lib/*/site-packages)
echo 'print("old")' >$packages/library.py; echo /app/src >$packages/project.pth; echo 'print("project")' >app/src/project.py
program app/.venv/bin/torchrun '#!/app/.venv/bin/python' 'import library, project'
program opt/conda/bin/torchrun '#!/opt/conda/bin/python3' 'import library'
program bin/entry '#!/bin/sh' 'export FROM_ENTRY=entry' 'exec "$@"'
echo 'export FROM_BASH_ENV=bashrc' >etc/bash.bashrc`;

const CONDA = "ENV PATH=/opt/conda/bin:/usr/bin:/bin";
const IMAGES = {
  // pytorch/pytorch, Dockerfile
  pytorch: [CONDA, "ENV LD_LIBRARY_PATH=/usr/local/nvidia/lib", "WORKDIR /workspace"],
  // nvidia/cuda has the entry point, and the images of NGC add BASH_ENV.
  nvidia: ["ENV BASH_ENV=/etc/bash.bashrc", 'ENTRYPOINT ["/usr/bin/bash", "/bin/entry"]'],
  // astral-sh/uv-docker-example, Dockerfile, but with a Python that uv has installed for root
  uv: ["ENV PATH=/app/.venv/bin:/usr/bin:/bin", "WORKDIR /app"],
  // jupyter/docker-stacks, images/docker-stacks-foundation/Dockerfile
  jupyter: [CONDA, "ENV HOME=/home/jovyan", "USER 1000", "WORKDIR /home/jovyan", 'ENTRYPOINT ["entry"]'],
};

/** Writes where pip would. */
const INSTALL = `to=$(python3 -c 'import sysconfig; print(sysconfig.get_path("purelib"))'); mkdir -p $to; echo 'print("new")' >$to/library.py`;

/** Each option is one of the differences in docs/jobs/containers.md. */
const CASES = [
  { image: "pytorch", setup: INSTALL, command: "torchrun && touch /workspace/out && echo $LD_LIBRARY_PATH" },
  { image: "nvidia", command: "echo $FROM_ENTRY $FROM_BASH_ENV", options: ["--set=entrypoint=true"] },
  { image: "uv", setup: INSTALL, command: "torchrun" },
  {
    image: "jupyter",
    command: "mkdir ~/.cache && touch out && ls -A ~",
    options: ["--workdir=/home/jovyan"],
  },
];

let engine: PrivateEngine;
let mesh: TestMesh;

function type(user: string, ...words: readonly string[]) {
  const env = { ...process.env, GPUMESH_CONTEXT: user === "owner" ? mesh.contextDir : join(mesh.dir, user) };
  return execute(process.execPath, [cliProgram, ...words], { cwd: join(mesh.dir, "project"), env });
}

const run = (user: string, image: string, command: string, ...options: readonly string[]) =>
  type(user, "run", "--slots=1", `--image=${image}`, ...options, "--", command);

async function deriveImage(name: string, lines: readonly string[]) {
  await execute("docker", ["commit", ...lines.map((line) => `--change=${line}`), "base", name]);
}

beforeAll(async () => {
  engine = await PrivateEngine.open();
  const cwd = join(engine.root, "small");
  await execute("sh", ["-c", FILES], { cwd });
  await engine.makeImage("base", spawn("tar", ["-c", "."], { cwd }).stdout);
  await execute("docker", ["create", "--name=base", "base", "sh"]);
  for (const [name, lines] of Object.entries(IMAGES)) await deriveImage(name, lines);
  mesh = await TestMesh.start({ daemons: 1, slots: 2 });
  chmodSync(mesh.dir, 0o755);
  mkdirSync(join(mesh.dir, "project"));
  const { token } = await mesh.client.setPerson("ann", { workspace: "a", login: true });
  await type("contributor", "login", token);
}, 120_000);

afterAll(async () => {
  await mesh?.stop();
  await engine?.close();
});

it.each(CASES)("$image: $command is as under docker run", async ({ image, setup, command, options = [] }) => {
  const line = `${setup ?? ":"}; ${command}`;
  const docker = await execute("docker", ["run", "--rm", "--network=none", image, "sh", "-c", line]);
  const words = setup === undefined ? options : [...options, `--setup=${setup}`];
  const jobs = await Promise.all(["owner", "contributor"].map((user) => run(user, image, command, ...words)));
  expect(jobs.map(({ stdout }) => stdout)).toEqual([docker.stdout, docker.stdout]);
});

it.each([
  ["/etc/made", "the setup runs again"],
  ["$GPUMESH_SETUP_DIR/made", "has set up the same"],
])("a second job has the %s of its setup", async (path, said) => {
  const setup = `--setup=echo made >${path}`;
  await run("owner", "pytorch", "true", setup);
  const { stdout, stderr } = await run("owner", "pytorch", `cat ${path}`, setup);
  expect(stdout).toBe("made\n");
  const [, id = ""] = /job (\d+) \(cat\)/.exec(stderr) ?? [];
  expect((await type("owner", "job", "logs", id, "--command=setup-0")).stdout).toContain(said);
});

it("a folder of the node keeps its owner where it is mounted at the image's WORKDIR", async () => {
  const folder = join(mesh.dir, "project");
  await deriveImage("mounted", [`WORKDIR ${folder}`]);
  const { stdout } = await run("contributor", "mounted", "stat -c %u .", "--no-upload", "--workdir=.");
  expect([stdout, statSync(folder).uid]).toEqual(["0\n", 0]);
});

it("says where a job starts, and names the option for a link that leads outside", async () => {
  expect((await run("owner", "uv", "true")).stderr).toMatch(/starts in an empty folder.*--workdir/s);
  const store = join(mesh.dir, "store");
  mkdirSync(store);
  writeFileSync(join(store, "rows"), "rows\n");
  symlinkSync(store, join(mesh.dir, "project/data"));
  const setting = `inputDirectories.LINK1.path=${store}`;
  await expect(run("owner", "uv", "cat data/rows")).rejects.toThrow(setting);
  expect((await run("owner", "uv", "cat data/rows", "--set", setting)).stdout).toBe("rows\n");
});
