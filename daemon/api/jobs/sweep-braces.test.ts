import { expect, it } from "vitest";
import { caller, contextOf, NOW, propose, storeOfMesh } from "../api.fixture.ts";
import { sampleTrials } from "./change-job.ts";
import { createSweep } from "./sweep-calls.ts";

const parameters = { lr: { values: [1, 2] }, BATCH_SIZE: { values: [8] }, NET: { sets: [{ DEPTH: 2 }] } };
const fileOf = (job: object): string =>
  JSON.stringify({ name: "search", parameters, job: { slots: 1, ...job } });

async function create(job: object) {
  const request = { requestId: "sweep-search", secrets: {}, sweepFile: fileOf(job) };
  return createSweep(contextOf(await storeOfMesh()), request, caller("ann"));
}

it.each([
  { command: "train --lr parameters['lr']" },
  { command: "train --lr $PARAM_LR --depth ${PARAM_NET__DEPTH}" },
  { command: "python train.py" },
  { command: "lr=$PARAM_LR; train --lr ${lr}" },
  { command: "train --save '{epoch}-{step}'" },
  { command: "train | awk '{print $1}'; cp a.{txt,bak}" },
  { command: "find . -exec rm {} +" },
  { command: `train --config '{"lr": 1}'` },
  { command: "PARAM_lr=3; train $PARAM_lr" },
  { command: "train $PARAM_lr", env: { PARAM_lr: "parameters['lr']" } },
  { command: "train $PARAM_lr_decay" },
])("a sweep takes %j without a word", async (job) => {
  const reply = await create(job);
  expect(reply).toMatchObject({ jobId: 1, faults: [] });
  expect(reply.warning).toBeUndefined();
});

it("the braces are the program's own if the job follows the refusal's advice", async () => {
  const job = { command: "train --save '{lr}'", env: { PARAM_LR: "parameters['lr']" } };
  const warning = expect.stringContaining("{lr} in job.command stays as it is");
  expect(await create(job)).toMatchObject({ jobId: 1, faults: [], warning });
});

it.each([
  [{ command: "train --lr {lr}" }, "job.command", "parameters['lr']"],
  [{ command: "train --lr {lr} --out o/parameters['lr']" }, "job.command", "parameters['lr']"],
  [{ command: 'train --lr {lr} --out "$PARAM_LR"' }, "job.command", "parameters['lr']"],
  [{ command: "train $PARAM_LR {batch-size}" }, "job.command", "parameters['BATCH_SIZE']"],
  [{ command: "train {NET__DEPTH}" }, "job.command", "parameters['NET__DEPTH']"],
  [{ command: "train", env: { RATE: "{lr}" } }, "job.env.RATE", `env: { PARAM_LR: "parameters['lr']" }`],
  [{ command: "train --lr $PARAM_lr" }, "job.command", "$PARAM_LR"],
  [{ command: "train --lr ${PARAM_lr:-1} $PARAM_LR" }, "job.command", "$PARAM_LR"],
])("a sweep refuses %j, whose trials would be alike", async (job, path, cure) => {
  expect(await create(job)).toMatchObject({ faults: [{ path, allowed: expect.stringContaining(cure) }] });
});

it("a stored sweep with such braces still makes its trials", async () => {
  const store = await storeOfMesh();
  const sweep = { name: "search", file: fileOf({ command: "train {lr}" }), trials: 2, atOnce: 1 };
  await propose(store, { kind: "submitSweep", at: NOW, requestId: "stored", submittedBy: "ann", sweep });
  const [stored] = store.view().sweeps.values();
  expect(await sampleTrials(stored!, () => ({}))).toHaveLength(2);
});
