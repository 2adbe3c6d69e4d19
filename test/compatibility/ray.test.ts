// Needs: root, network namespaces, loop devices, frameworks, compatibility, debootstrap
import { afterAll, beforeAll, expect, it } from "vitest";
import { OFFLINE, openShell, startDevelopmentMesh } from "./fleets.ts";

let mesh: Awaited<ReturnType<typeof startDevelopmentMesh>>;
beforeAll(async () => {
  mesh = await startDevelopmentMesh("--dev 2 --fake-gpus 2");
});
afterAll(() => mesh?.remove());

const shell = (line: string) => openShell(mesh.machine, "ray")(line);
const RUN = `timeout 200 gpumesh run --launcher ray ${OFFLINE}`;
const COUNT = `python3 -c 'import ray; ray.init(); print("GPUs:", ray.cluster_resources()["GPU"])'`;

/** It marks one save. At SIGTERM it saves again, and exits with argv[1]. */
const SAVER = `import os, pathlib, ray, signal, sys, time
model = pathlib.Path("out/model")
if model.exists():
    print("resumed from", model.read_text())
    sys.exit(0)
def save(*_):
    model.write_text("last")
    os._exit(int(sys.argv[1]))
ray.init()
signal.signal(signal.SIGTERM, save)
model.write_text("marked")
pathlib.Path(os.environ["GPUMESH_CHECKPOINT_MARK"]).touch()
while True: time.sleep(0.1)`;

it("the driver's first call counts a worker that is 20 s late", async () => {
  const late = '[ "$GPUMESH_NODE_INDEX" = 0 ] || sleep 20; exec "$CONDA_PREFIX/bin/ray" "$@"';
  await shell(`mkdir ~/late && echo '${late}' >~/late/ray && chmod +x ~/late/ray`);
  expect(await shell(`${RUN} --nodes 2 --env PATH=$HOME/late:$PATH -- ${COUNT}`)).toContain("GPUs: 4.0");
});

it("two clusters share a node, and each waits for the job that was submitted to it", async () => {
  const submit = "ray job submit --address=http://127.0.0.1:8265 --no-wait";
  const both = await Promise.all(
    [
      ["a", "b"],
      ["b", "a"],
    ].map(async ([own, other]) => {
      await shell(
        `cat >~/${own}.sh <<'END'\ntouch ~/${own}; until [ -e ~/${other} ]; do sleep 1; done; sleep 10; echo on $GPUMESH_NODE; ${COUNT}\nEND`,
      );
      return shell(`${RUN} --gpus 1 -- ${submit} -- sh ~/${own}.sh`);
    }),
  );
  for (const output of both) expect(output).toMatch(/^on dev\d$.*GPUs: 1\.0/ms);
  expect(new Set(both.map((output) => /^on dev\d$/m.exec(output)?.[0])).size).toBe(1);
});

it("a caller without the job's token is refused, and a failed Ray job fails the job", async () => {
  const stranger = "RAY_AUTH_TOKEN=wrong ray job submit -- true || echo refused";
  await expect(shell(`${RUN} -- '${stranger}; ray job submit --no-wait -- false'`)).rejects.toThrow(
    /^(?=.*[Aa]uthenticat)(?=.*^refused$).*Ray job \w+ failed: false/ms,
  );
});

it.each([
  [0, "last"],
  [1, "marked"],
])("a driver that exits with %i from a promised save resumes from the %s save", async (code, found) => {
  const name = `saver-${code}`;
  await shell(`cat >~/saver.py <<'END'\n${SAVER}\nEND`);
  const options = `--name ${name} --nodes 2 --upload --checkpoint out --saves-on-notice`;
  const output = shell(`cp ~/saver.py . && ${RUN} ${options} -- python3 saver.py ${code}`);
  await expect
    .poll(() => shell(`gpumesh job show ${name} --output json`), { interval: 3_000, timeout: 200_000 })
    .toMatch(/"declared": ?true/);
  await shell(`gpumesh job requeue ${name}`);
  expect(await output).toContain(`resumed from ${found}`);
});

it.each([
  ["", "", /^gpus GPU-/m],
  ["vllm", "", /^gpus \d$/m],
  ["sglang", "", /^gpus \d$/m],
  ["vllm", "--gpu-ids uuid", /^gpus GPU-/m],
])("with the package %j and the options %j, a job sees %s", async (name, options, seen) => {
  const venv = `python3 -m venv --without-pip env && . env/bin/activate && mkdir env/lib/python3.11/site-packages/${name}-1.0.dist-info`;
  expect(
    await shell(
      `${venv} && gpumesh run --gpus 1 ${options} -- 'python3 -V; echo gpus $CUDA_VISIBLE_DEVICES'`,
    ),
  ).toMatch(seen);
});

it("a pool can make numbers the default", async () => {
  await shell("echo 'gpuIds: index' >pool.yaml && gpumesh pool set default -f pool.yaml");
  expect(await shell("gpumesh run --gpus 2 -- printenv CUDA_VISIBLE_DEVICES")).toMatch(/^0,1$/m);
});
