// Needs: root, network namespaces, loop devices, frameworks, gcc, debootstrap
import { afterAll, beforeAll, expect, it } from "vitest";
import { FILES, HOST_PACKAGES } from "../chaos/image.ts";
import { FRAMEWORKS_PREFIX } from "../machine.ts";
import { Lab } from "./lab.ts";
import { Training } from "./training.ts";

/** A save of this age must survive. */
const SAVE_AGE_MS = 30_000;
const WEIGHTS = /weights \w{64}/;
const IMAGE_FILE = "/srv/train.tar";

let lab: Lab;
beforeAll(async () => {
  lab = await Lab.start({ sshfs: true, packages: HOST_PACKAGES });
  const startDocker = `echo '${FILES["etc/docker/daemon.json"]}' | sudo tee /etc/docker/daemon.json &&
    sudo systemctl reset-failed && sudo systemctl restart docker`;
  await Promise.all([lab.laptop, ...lab.workers].map((machine) => machine.does(startDocker)));

  const shell = await lab.checkOut("venv-image");
  await shell(`sudo sh make-image.sh ${FRAMEWORKS_PREFIX} && sudo docker save -o ${IMAGE_FILE} train`);
  for (const worker of lab.workers) {
    worker.copyIn(lab.laptop.path(IMAGE_FILE), IMAGE_FILE);
    await worker.does(`sudo docker load -i ${IMAGE_FILE}`);
    await worker.sync();
  }
  await lab.owner.does(`echo 'mounts: [${FRAMEWORKS_PREFIX}:ro]' | gpumesh pool set default -f -`);
});
afterAll(() => lab?.remove());

it("torchrun in an image's venv trains with what setup has upgraded, and resumes after a power cut", async ({
  onTestFailed,
}) => {
  const shell = await lab.checkOut("venv-image");
  const withoutSetup = await shell(
    `gpumesh run --image train -- python -Ic 'import tuning; print(tuning.VERSION, tuning.__file__)'`,
  );
  expect(withoutSetup).toContain("1.0 /opt/venv/");

  const localShell = await lab.checkOut("venv-image");
  const undisturbed = await localShell(
    "STEP_SECONDS=0 PYTHONPATH=tuning torchrun --nproc-per-node 2 train.py",
  );
  expect(undisturbed).toMatch(WEIGHTS);

  await shell("pip wheel --no-index --no-build-isolation --wheel-dir wheels ./tuning && rm -r tuning");
  const setup = "pip install --upgrade --no-index --find-links ./wheels tuning";
  const training = new Training(
    shell,
    `gpumesh run --name train --nodes 2 --image train --setup '${setup}' --shared --checkpoint out -- torchrun train.py`,
  );
  onTestFailed(async () => console.error(`${training.output}\n${await lab.diagnose("train")}`));
  expect(await training.firstStep(1)).toBe(0);
  const saved = await training.savedStep(1, SAVE_AGE_MS);
  await Promise.all(lab.workers.map((worker) => worker.reboot()));

  expect(await training.firstStep(2)).toBeGreaterThanOrEqual(saved);
  const output = await training.ended;
  expect(output.match(/rank \d has tuning \d\.\d/g)?.toSorted()).toEqual(
    [0, 0, 1, 1].map((rank) => `rank ${rank} has tuning 2.0`),
  );
  expect(WEIGHTS.exec(output)?.[0]).toBe(WEIGHTS.exec(undisturbed)?.[0]);
  expect(await lab.listFolderWarnings("train")).toEqual([]);
});
