// Needs: root, network namespaces, loop devices, debootstrap
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { quoteWord } from "../../launch/shell.ts";
import { joinLineIn, makeArchive } from "../install/archive.ts";
import { debianWith } from "../install/clean-debian.ts";
import { CleanMachines, MAKE_FUSE, type CleanMachine } from "../install/clean-machines.ts";
import { repositoryRoot } from "../machine.ts";
import { simulateGpus } from "./simulate-gpus.ts";

// An owner follows docs/operating/team.md. Two contributors then work from laptops that have no Node.

const page = readFileSync(join(repositoryRoot, "docs/operating/team.md"), "utf8");
const [rules = "", setRules, protect, addUsers, setQuota = "", selfService] = [
  ...page.matchAll(/```\w+\n(.*?)```/gs),
].map(([, code]) => code);
let all: CleanMachines;
let owner: CleanMachine;
const onLaptop = (nth: number) => (line: string) =>
  (all.machines[nth] as CleanMachine).does(`set -e; PATH=~/.local/bin:$PATH; cd project; ${line}`);
const [ann, bob] = [onLaptop(2), onLaptop(3)];
const onTerminal = (line: string) => `script -qec ${quoteWord(`stty cols 140 rows 40; ${line}`)} /dev/null`;
const python = (code: string) =>
  `~/venv/bin/python -c ${quoteWord(`import gpumesh; mesh = gpumesh.connect(); ${code}`)}`;
const ca = "~/.config/gpumesh/ca.pem";
let [url, training] = ["", ""];

beforeAll(async () => {
  all = await CleanMachines.boot(4, "systemd", [], { layers: [await debianWith(["python3-venv", "sshfs"])] });
  const [head, worker, ...laptops] = all.machines as [CleanMachine, CleanMachine, ...CleanMachine[]];
  owner = head;
  for (const node of [head, worker]) {
    await simulateGpus(node, 4);
    await node.does(`${MAKE_FUSE} &&
      printf '#!/bin/sh\\ncat >>/var/log/sent\\n' | sudo tee /usr/sbin/sendmail && sudo chmod +x /usr/sbin/sendmail`);
  }
  const archive = makeArchive();
  head.copyIn(archive, "/srv/gpumesh");
  rmSync(archive, { recursive: true });
  await worker.does(joinLineIn(await head.does("sudo sh /srv/gpumesh/install.sh init")));
  const file = quoteWord(rules.replace("idle: 1h", "idle: 40s"));
  const lines = (await head.does(`set -e; echo ${file} >rules.yaml\n${setRules}${protect}${addUsers}`)).match(
    /curl .*/g,
  );
  url = `https://${head.address}:7481`;
  for (const [nth, laptop] of laptops.entries()) {
    laptop.copyIn(join(import.meta.dirname, "projects/team"), "/srv/project");
    await laptop.does(`! command -v node && cp -r /srv/project . && ${lines?.[nth]} && python3 -m venv venv &&
      venv/bin/pip install --no-index --cert ${ca} -f ${url}/python/ gpumesh-client`);
  }
  await owner.does(setQuota);
  await ann(`${selfService}`);
  training = (await ann("gpumesh run -d --name long -- python3 train.py 900 2>/dev/null")).trim();
});
afterAll(() => all?.remove());

it("a plain run takes the pool's defaults, and says so", async () => {
  expect(await bob("gpumesh run --name short -- python3 train.py 1")).toContain(
    "takes 1 GPU, and has from pool default: time: 4h, gpus: 1",
  );
  expect(await bob("gpumesh job show short")).toMatch(/GPUs +1\n.*from pool +time: 4h, gpus: 1\n/s);
  expect(
    await bob(
      "gpumesh run --nodes 2 --every-node -- 'touch $GPUMESH_NODE; until ls host-1 host-2; do sleep 1; done'",
    ),
  ).toContain("shared: true");
  expect(await bob(onTerminal("gpumesh ps --search 'train.py 9'"))).toMatch(
    /long +ann +running +1 +\w+ +python3 train.py 900/,
  );
});

it("Python acts as the user who has logged in", async () => {
  expect(
    await bob(
      python('job = mesh.wait(mesh.run("python3 train.py 1")); print(job["state"], job["submittedBy"])'),
    ),
  ).toContain("succeeded bob");
});

it.each([
  ["time", "gpumesh run --time 72h -- true"],
  ["time", "gpumesh run --time 72h --array 0-3 -- true"],
  ["time", "gpumesh run --time 72h --param x=1,2 -- echo {x}"],
  ["time", "gpumesh shell -d --time 72h"],
  ["time", "echo '{command: ls, time: 3d}' | gpumesh job submit -"],
  ["time", "gpumesh slurm sbatch --time 3-0 --wrap true"],
  ["time", python('mesh.run("true", time="72h")')],
  ["time", "gpumesh job update long --time +45h"],
  ["time", "gpumesh job update long --time none"],
  ["time", "gpumesh slurm scontrol update JobId=1 TimeLimit=UNLIMITED"],
  ["priority", "gpumesh run --priority high -- true"],
  ["priority", "gpumesh run --set priority=1 -- true"],
  ["priority", "gpumesh slurm sbatch --nice=-5 --wrap true"],
  ["priority", "gpumesh job update long --priority 1"],
])("limits.%s refuses %s", async (rule, line) => {
  expect(await ann(`! ${line}`)).toContain(`by limits.${rule} of pool default`);
});

it("Batch AI's API has the same rules", async () => {
  const id = "/subscriptions/s/resourceGroups/g/providers/Microsoft.BatchAI/workspaces/w";
  const ask = (verb: string, path: string, body = {}) =>
    `curl -sS --cacert ${ca} -H "Authorization: Bearer $(gpumesh api-token print)" -X ${verb} '${url}${id}${path}?api-version=2018-05-01' -d '${JSON.stringify(body)}'`;
  const cluster = {
    properties: { vmSize: "any", userAccountSettings: { adminUserName: "u", adminUserPassword: "p" } },
  };
  await owner.does(
    [
      ask("PUT", "", { location: "here" }),
      ask("PUT", "/clusters/default", cluster),
      ask("PUT", "/experiments/e"),
    ].join(" && "),
  );
  const job = {
    cluster: { id: `${id}/clusters/default` },
    nodeCount: 2,
    stdOutErrPathPrefix: "/tmp",
    customToolkitSettings: { commandLine: "true" },
  };
  const submit = (more: object) =>
    ann(ask("PUT", "/experiments/e/jobs/rest", { properties: { ...job, ...more } }));
  expect(await submit({ constraints: { maxWallClockTime: "P3D" } })).toContain("limits.time");
  expect(await submit({ schedulingPriority: "high" })).toContain("limits.priority");
  expect(await submit({})).toContain("queued");
  expect(await ann("gpumesh job show rest")).toMatch(/time limit +4h/);
  for (const [verb, path] of [
    ["POST", "/jobs/rest/terminate"],
    ["DELETE", "/jobs/rest"],
    ["DELETE", ""],
  ] as const)
    expect(await bob(ask(verb, `/experiments/e${path}`))).toContain("belongs to ann");
  await ann("gpumesh cancel rest");
});

it("an idle job is warned, saves and ends, while one that computes runs on", async () => {
  const output = await ann(
    "! gpumesh run --name lazy --env FAKE_GPU_PERCENT=0 --checkpoint out -- python3 train.py 900",
  );
  expect(output).toMatch(/its GPUs have been idle since.*was cancelled: its GPUs were idle for.*--resume/s);
  expect(await ann("gpumesh job show lazy")).toMatch(/replicated on.*goodput +about [1-4]?\d%/s);
  expect(await ann("gpumesh job show long")).toContain("is running");
  expect(
    await owner.does("until sudo grep -q 'is idle' /var/log/sent; do sleep 1; done; sudo cat /var/log/sent"),
  ).not.toContain("short");
});

it("no contributor ends or removes the other's work", async () => {
  const ended = JSON.parse(
    await ann("gpumesh data put digits . >/dev/null 2>&1; gpumesh job show lazy -o json"),
  ).id;
  for (const line of [
    `gpumesh cancel ${training}`,
    "gpumesh cancel --user ann",
    `gpumesh job requeue ${training}`,
    `gpumesh job update ${training} --priority low`,
    `gpumesh slurm scancel ${training}`,
    python(`mesh.cancel(${training})`),
    `gpumesh job remove ${ended} --yes`,
    "gpumesh job remove --user all --yes",
    `gpumesh job rerun ${ended} --resume`,
    `gpumesh run --resume-from ${ended} -- true`,
    "gpumesh data remove digits",
    "gpumesh data put digits .",
  ])
    expect(await bob(`! ${line}`), line).toMatch(/belongs to ann|that ann uploaded/);
  expect(await bob("gpumesh job remove --ended-before 1s --yes")).toMatch(
    /leaves \d+ jobs of ann.*3 jobs removed/s,
  );
  expect(await ann("gpumesh job files get lazy && cat $(find job-* -name model)")).toContain(
    "saved in the grace period",
  );
});

it("an owner learns whose work a command ends", async () => {
  expect(await owner.does(`echo y | ${onTerminal("gpumesh job remove --ended-before 1s")}`)).toContain(
    "nothing to remove",
  );
  expect(await owner.does(`gpumesh cancel ${training}`)).toMatch(
    /belongs to ann, and has \w+ of unsaved work, no checkpoint/,
  );
});

it("doctor does not blame a node for a user's setup", async () => {
  await bob("! gpumesh run --setup 'cp nothing.txt x' -- true");
  expect((await owner.type("gpumesh doctor")).output).not.toContain("nothing.txt");
});

it("a large sweep stops at the first trial that its user may not run", async () => {
  const parameters = { A: { start: 1, end: 150, step: 1 }, X: { values: ["ann", "nobody"] } };
  const file = JSON.stringify({
    name: "large",
    parameters,
    job: { command: "id", runAs: "parameters['X']" },
  });
  const id = (
    await ann(`echo ${quoteWord(file)} >sweep.json; gpumesh sweep create sweep.json 2>/dev/null`)
  ).trim();
  expect(await ann(`until gpumesh sweep show ${id} | grep 'trial 1:'; do sleep 1; done`)).toContain(
    "runAs nobody",
  );
});

it("an operator's token with the role contributor trains as a contributor", async () => {
  await owner.does("gpumesh user set bob --role operator");
  const { token } = JSON.parse(await bob("gpumesh -o json api-token create ci --role contributor"));
  const withToken = (code: string) =>
    `GPUMESH_URL=${url} GPUMESH_TOKEN=${token} GPUMESH_CA_FILE=${ca} ${python(code)}`;
  const train = 'print(mesh.wait(mesh.run("test $(whoami) = bob && python3 train.py 60"))["state"])';
  expect(await bob(withToken(train))).toContain("succeeded");
  expect(await bob(`! ${withToken('mesh.run("true", priority=1)')}`)).toContain("limits.priority");
});
