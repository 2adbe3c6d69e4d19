// Needs: root, network namespaces, loop devices, frameworks, compatibility, debootstrap
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { Lab } from "../journeys/lab.ts";
import { COMPATIBILITY_PREFIXES } from "../machine.ts";
import { deepspeedSource, OFFLINE, openShell } from "./fleets.ts";
import { recordRow } from "./table.ts";

const conda = (name: string) => `cd $CONDA_PREFIX/conda-meta && ls ${name}-[0-9]*`;
const torchrun = (program: string) => ({
  locally: `torchrun --nproc-per-node 2 ${program}`,
  inMesh: `-- torchrun ${program}`,
});

/** `loses` is the index of the node that dies. */
const SAVERS = [
  {
    name: "PyTorch",
    environment: "torch",
    version: conda("pytorch"),
    calls: "FSDP2: `dcp.save`, `async_save`, `load`, safetensors export",
    runs: [
      { ...torchrun("with_fsdp.py"), loses: 0 },
      { ...torchrun("with_fsdp.py --async"), loses: 1 },
    ],
  },
  {
    name: "Hugging Face Trainer",
    environment: "frameworks",
    version: conda("transformers"),
    calls: "`save_total_limit`, resume, `load_best_model_at_end`",
    runs: [{ ...torchrun("with_trainer.py"), loses: 0 }],
  },
  {
    name: "Lightning",
    environment: "frameworks",
    version: conda("lightning"),
    calls: "`ModelCheckpoint`, `ckpt_path` last and best",
    runs: [{ ...torchrun("with_lightning.py"), loses: 1 }],
  },
  {
    name: "DeepSpeed",
    environment: "torch",
    version: `cat ${deepspeedSource}/version.txt`,
    calls: "ZeRO 2: `save_checkpoint`, `load_checkpoint`, `zero_to_fp32`",
    runs: [{ ...torchrun("with_deepspeed.py"), loses: 0 }],
  },
  {
    name: "Orbax",
    environment: "orbax",
    version: conda("orbax-checkpoint"),
    calls: "`CheckpointManager`: save, `max_to_keep`, restore",
    runs: [
      {
        locally: "python with_orbax.py",
        inMesh: "--launcher jax -- python with_orbax.py --distributed",
        loses: 0,
      },
    ],
  },
];

let lab: Lab;
beforeAll(async () => {
  const lent = [COMPATIBILITY_PREFIXES.get("torch"), COMPATIBILITY_PREFIXES.get("orbax"), deepspeedSource];
  lab = await Lab.start({ sshfs: true, lent: lent.filter((folder) => folder !== undefined) });
  lab.laptop.copyIn(join(import.meta.dirname, "savers"), "/srv/savers");
});
afterAll(() => lab?.remove());

it.for(SAVERS)(
  "$name ends with the weights of a run on one disk",
  async ({ name, environment, version, calls, runs }, { skip }) => {
    if (name === "DeepSpeed" && deepspeedSource === undefined) skip("DEEPSPEED_SOURCE is not set");
    const shell = openShell(lab.laptop, environment, "savers");
    // Else the Trainer cannot resume on several CPU ranks: it loads to the device cpu:0, which torch.load refuses.
    const onCpu = "--env ACCELERATE_TORCH_DEVICE=cpu";
    const variables = `${OFFLINE} ${onCpu} --env OMP_NUM_THREADS=1 --env PYTHONPATH=${deepspeedSource ?? "."}`;
    for (const { locally, inMesh, loses } of runs) {
      const [expected] = /result \w{64}/.exec(
        await shell(`${variables.replaceAll("--env", "")} ${locally}`),
      )!;
      const options = `--nodes 2 --shared --checkpoint out ${variables} --env FIRST_RUN_STEP_SECONDS=6`;
      const [job] = /^\d+$/m.exec(await shell(`gpumesh run -d ${options} ${inMesh}`))!;
      const log = await loseNode(job, loses);
      expect(log).toMatch(/from step [1-9]/);
      expect(log.match(/result \w{64}/g)).toEqual([expected, expected]);
      expect(await lab.listFolderWarnings(job)).toEqual([]);
      const [before, after] = (await lab.job(job)).attempts.map(({ parts }) => parts[0]?.node);
      expect(after === before, "a first node that survives stays the first").toBe(loses > 0);
    }
    await recordRow(name, await shell(version), calls, "checkpoints");
  },
);

/** Cuts a node's power once a save is replicated. Returns the log of the last attempt. */
async function loseNode(job: string, index: number): Promise<string> {
  const giveUp = `{ gpumesh job show ${job}; gpumesh logs ${job}; gpumesh cancel --now ${job}; exit 1; }`;
  await lab.laptop
    .does(`until gpumesh job files ${job} --checkpoint 2>&1 | grep -qE '(^|[ /=-]|step0?|-0)[4-9][/-]'; do
    [ $SECONDS -lt 180 ] && ! gpumesh job show ${job} | head -n 1 | grep -qE 'failed|succeeded' || ${giveUp}
    sleep 2
  done`);
  const machine = lab.machine((await lab.job(job)).attempts[0]!.parts[index]!.node);
  await machine.off();
  try {
    return await lab.laptop.does(`timeout 300 gpumesh job wait ${job} || ${giveUp}; gpumesh logs ${job}`);
  } finally {
    await machine.reboot();
  }
}
