// Needs: root, network namespaces, loop devices, frameworks, debootstrap
import { afterAll, beforeAll, expect, it } from "vitest";
import type { Job, MeshStatus, Sweep } from "../../cli/client/client.ts";
import { Lab } from "./lab.ts";

const POLLING = { interval: 1_000, timeout: 200_000 };

let lab: Lab;
beforeAll(async () => {
  lab = await Lab.start();
});
afterAll(() => lab?.remove());

it("a sweep of 30 trials outlives the leader and two nodes, and its best model is evaluated", async ({
  annotate,
  onTestFailed,
}) => {
  // These parameters lead at every epoch, so no order of trials stops them.
  const localShell = await lab.checkOut("sweep");
  await localShell("python train.py --lr 0.5 --decay 0 --epoch-seconds 0");
  const undisturbed = await localShell("python eval.py");
  expect(undisturbed).toMatch(/^score [\d.]+e-\d+ after 18 epochs/);

  const shell = await lab.checkOut("sweep");
  const json = async <T>(command: string): Promise<T> =>
    JSON.parse(await shell(`gpumesh ${command} --output json 2>/dev/null`)) as T;
  const show = () => json<{ sweep: Sweep; trials: Job[] }>("sweep show search");
  const findBest = async (): Promise<Job | undefined> =>
    (await show()).trials.find(
      ({ trial }) => trial?.parameters["LR"] === "0.5" && trial.parameters["DECAY"] === "0",
    );

  let output = "";
  const run = shell(
    "gpumesh run --name search --slots 0.5 --at-once 6 --checkpoint out" +
      " --param lr=0.1,0.5,1e-3,1e-2,0.2,1e200 --param decay=0,0.01,0.03,0.1,0.3" +
      " --metric val_loss --minimize --early-stopping 3 -- python train.py --lr {lr} --decay {decay}",
    (piece) => (output += piece),
  );
  onTestFailed(async () => console.error(`${output}\n${await lab.diagnose("2")}`));
  const findNode = async () => lab.machine((await findBest())?.attempts.at(-1)?.parts[0]?.node ?? "");
  const findLeader = async () => lab.machine((await json<MeshStatus>("status")).leader);
  await expect.poll(async () => (await findBest())?.trial?.step, POLLING).toBeGreaterThanOrEqual(3);
  await (await findNode()).off();
  await (await findLeader()).off();

  // The best trial loses its second node too, after its end. The hold keeps the sweep from ending before that.
  await expect.poll(findBest, POLLING).toMatchObject({ state: "running", attempts: [{}, {}] });
  await shell("gpumesh job hold search");
  const copied = new RegExp(`results of job ${(await findBest())?.id} .*: copied to`);
  const leader = await findLeader();
  await expect
    .poll(() => leader.does("sudo journalctl --unit gpumesh --output cat"), POLLING)
    .toMatch(copied);
  await (await findNode()).off();
  await shell("gpumesh job release search");
  await run;
  await annotate(output);

  const { sweep, trials } = await show();
  const { stoppedEarly = 0 } = sweep;
  expect(sweep.trialsByState).toEqual({ succeeded: 30 - stoppedEarly, cancelled: stoppedEarly });
  expect(stoppedEarly).toBeGreaterThanOrEqual(15);
  expect(trials.map(({ id }) => id - sweep.id)).toEqual(Array.from({ length: 30 }, (_, nth) => 30 - nth));
  expect(await findBest()).toMatchObject({
    id: sweep.bestJobId,
    attempts: [{ outcome: "retried" }, { outcome: "succeeded" }],
  });
  const ranking = (await shell("gpumesh sweep best search")).trim().split("\n");
  expect(ranking[1]).toMatch(/e-\d+ +\d+ +succeeded +18 +DECAY=0 LR=0\.5$/);
  expect(ranking[30]).toMatch(/^NaN +\d+ +stopped early .*LR=1e200$/);

  await shell("gpumesh run --inputs-from search -- python eval.py >~/scores");
  expect(await shell("cat ~/scores")).toBe(undisturbed);
});
