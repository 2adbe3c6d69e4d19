import { afterAll, beforeAll, expect, it } from "vitest";
import type { Lab } from "../journeys/lab.ts";
import { deepspeedSource, OFFLINE, openShell, startDevelopmentMesh, startInstalledMesh } from "./fleets.ts";
import { recordRow } from "./table.ts";

const conda = (name: string) => `cd $CONDA_PREFIX/conda-meta && ls ${name}-[0-9]*`;
const debian = (name: string) => `dpkg-query -W -f '\${Version}' ${name}`;
const MPI = "run --nodes 2 --mpi -- python3 train.py mpi";
const launcher = (name: string) => `run --nodes 2 --launcher ${name} -- python3 train.py ${name}`;

/** The name, its environment, a line that prints its version, the command that trains, and its examples. */
const FRAMEWORKS: [string, string, string, string, string[]][] = [
  ["Open MPI", "chainer", conda("openmpi"), MPI, ["mpi-training"]],
  ["JAX", "jax", conda("jax"), launcher("jax"), ["jax"]],
  ["Ray", "ray", conda("ray-core"), launcher("ray"), ["ray"]],
  ["Intel MPI", "intel-mpi", conda("impi_rt"), MPI, []],
  ["MPICH", "mpich", conda("mpich"), MPI, []],
  ["TensorFlow, mirrored", "tensorflow", conda("tensorflow"), launcher("tensorflow"), ["tensorflow"]],
  [
    "TensorFlow, parameter servers",
    "tensorflow",
    conda("tensorflow"),
    "job submit servers.yaml --upload",
    ["tensorflow-ps"],
  ],
  ["Horovod", "horovod", conda("horovod"), launcher("horovod"), ["horovod"]],
  [
    "DeepSpeed",
    "torch",
    `cat ${deepspeedSource}/version.txt`,
    "run --nodes 2 -- deepspeed train.py deepspeed",
    ["deepspeed"],
  ],
  [
    "Accelerate",
    "torch",
    conda("accelerate"),
    "run --nodes 2 -- accelerate launch train.py accelerate",
    ["accelerate"],
  ],
  [
    "PyTorch",
    "torch",
    conda("pytorch"),
    "run --nodes 2 -- torchrun --rdzv-backend c10d train.py torch",
    ["torchrun"],
  ],
  ["Chainer", "chainer", conda("chainer"), "job submit chainer.yaml --upload", ["chainer"]],
  [
    "horovodrun",
    "horovod",
    conda("horovod"),
    "run --nodes 2 -- horovodrun -np 2 python3 train.py horovod",
    [],
  ],
  ["Open MPI (Debian)", "", debian("openmpi-bin"), MPI, []],
  [
    "PyTorch (Debian)",
    "",
    debian("python3-torch"),
    "run --nodes 2 -- torchrun train.py torch",
    ["pytorch-gloo", "plain-training"],
  ],
];
/** 3 * (1 - 0.9 ** 30), as train.py explains. */
const RESULT = "weight 2.873";

let lab: Lab;
let development: Awaited<ReturnType<typeof startDevelopmentMesh>>;

const follow = (job: string) =>
  `{ timeout 180 gpumesh job wait ${job}; code=$?; gpumesh logs ${job}; gpumesh cancel --now ${job} >/dev/null 2>&1; exit $code; }`;

/** Half of the frameworks fit into a slice of the long run. */
export function itTrainsWith(kind: "MPI" | "other launchers"): void {
  beforeAll(async () => {
    development = await startDevelopmentMesh();
    lab = await startInstalledMesh();
  });
  afterAll(() => Promise.all([lab?.remove(), development?.remove()]));

  const chosen = FRAMEWORKS.filter(([name]) => /MPI|horovod|chainer/i.test(name) === (kind === "MPI"));
  it.for(chosen)("%s", async ([name, environment, version, command, examples], { skip }) => {
    if (name === "DeepSpeed" && deepspeedSource === undefined) skip("DEEPSPEED_SOURCE is not set");
    const options = name === "DeepSpeed" ? `${OFFLINE} --env PYTHONPATH=${deepspeedSource}` : OFFLINE;
    const submit = (more: string) =>
      `gpumesh ${command.replace(/^run|^job submit/, (verb) => `${verb === "run" ? "run -d" : verb} ${options} ${more}`)}`;
    const local = openShell(development.machine, environment);

    for (const example of examples) {
      const stated = "$(sed -n 's/^# In this folder: //p' job.yaml)";
      const shell = openShell(development.machine, environment, `examples/${example}`);
      expect(await shell(`job=$(${stated} ${options}) && ${follow("$job")}`)).toContain("succeeded");
    }
    expect(await local(`job=$(${submit("")}) && ${follow("$job")}`)).toContain(RESULT);
    const job = name.replaceAll(/\W/g, "");
    await openShell(
      lab.laptop,
      environment,
    )(submit(`--name ${job} --checkpoint out --env FIRST_RUN_STEP_SECONDS=5`));
    const log = await loseFirstNode(job);
    expect(log).toMatch(/from step [1-9]/);
    expect(log).toContain(RESULT);
    const ran = [
      name === "DeepSpeed" ? "trains, from its sources" : "trains",
      ...examples.map((one) => `example \`${one}\``),
    ];
    await recordRow(name, await local(version), ran.join("; "));
  });
}

/** Returns the log of the next attempt. */
async function loseFirstNode(job: string): Promise<string> {
  await lab.laptop.does(`until gpumesh job files ${job} --checkpoint 2>&1 | grep -q state.json; do
    [ $SECONDS -lt 120 ] && ! gpumesh job show ${job} | grep -qiE '^ *state:? +failed' || { gpumesh logs ${job}; gpumesh cancel --now ${job}; exit 1; }
    sleep 2
  done`);
  const first = (await lab.job(job)).attempts[0]?.parts[0]?.node ?? "";
  await lab.machine(first).off();
  try {
    return await lab.laptop.does(follow(job));
  } finally {
    await lab.machine(first).reboot();
  }
}

/** Uses the meshes of `itTrainsWith`. */
export function itChecksMeshes(): void {
  it("pool test --full confirms that real ranks continue after a pause", async () => {
    const output = await openShell(development.machine)("gpumesh pool test default --full --nodes 2");
    expect(output).toContain("Confirmed: gloo continues after a rank was stopped");
  });

  it("all nodes of a gang resolve each other's host names to their addresses", async () => {
    const resolve =
      'for name in $(echo $GPUMESH_NODES | tr , " "); do getent hosts $name | cut -d" " -f1; done | paste -sd,';
    const output = await lab.laptop.does(
      `gpumesh run --nodes 2 --every-node -- 'test "$(${resolve})" = $GPUMESH_HOST_LIST'`,
    );
    expect(output).toContain("succeeded");
  });
}
