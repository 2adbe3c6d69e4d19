// Needs: root, network namespaces, loop devices, frameworks, tools, storage servers, gcc, debootstrap
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { quoteWord } from "../../launch/shell.ts";
import { FILES } from "../chaos/image.ts";
import { MAKE_IMAGE } from "../chaos/site.ts";
import { joinLineIn, makeArchive } from "../install/archive.ts";
import { debianWith } from "../install/clean-debian.ts";
import { CleanMachines, MAKE_FUSE, type CleanMachine } from "../install/clean-machines.ts";
import { FRAMEWORKS_PREFIX, repositoryRoot, TOOLS_PREFIX } from "../machine.ts";

// Hosts 1 to 3 are a mesh with Debian's rclone, and host 4 becomes a second mesh with the newest. Host 5 has MinIO, and the contributor.

const PYTHON = `${FRAMEWORKS_PREFIX}/bin/python`;
let all: CleanMachines;
const host = (number: number) => all.machines[number - 1] as CleanMachine;
const user = (line: string) =>
  host(5).does(`set -e; cd project; PATH=$PATH:/srv/gpumesh/bin
    export AWS_ACCESS_KEY_ID=lab AWS_SECRET_ACCESS_KEY=lab-password AWS_ENDPOINT_URL=http://${host(5).address}:9000
    timeout 240 sh -ec ${quoteWord(line)}`);
const until = (test: string) => user(`until ${test}; do sleep 0.3; done`);
const startMinio = () =>
  user(`sudo systemd-run --collect --unit minio -E MINIO_ROOT_USER=lab -E MINIO_ROOT_PASSWORD=lab-password -E HOME=/root ${TOOLS_PREFIX}/bin/minio server /srv/s3
    until rclone mkdir s3:models; do sleep 1; done`);
const logIn = async (head: CleanMachine) =>
  user(
    `rm -rf ~/.config/gpumesh; ${/gpumesh login \S+/.exec(await head.does("gpumesh user create ada"))?.[0]}`,
  );
const requests = async (text: string) =>
  (await host(5).does("sudo journalctl --sync; sudo journalctl --unit services")).split(text).length - 1;

beforeAll(async () => {
  const layers = [await debianWith(["busybox-static", "docker.io", "fuse3", "rclone"])];
  all = await CleanMachines.boot(5, "systemd", [FRAMEWORKS_PREFIX, TOOLS_PREFIX], { layers });
  const archive = makeArchive();
  for (const number of [1, 4, 5]) host(number).copyIn(archive, "/srv/gpumesh");
  rmSync(archive, { recursive: true });
  host(5).copyIn(join(import.meta.dirname, "projects/bucket"), "/srv/project");
  await host(5)
    .does(`cp -r /srv/project . && sudo systemd-run --unit services ${PYTHON} /srv/project/metadata-and-hub.py &&
    rclone config create s3 s3 provider=Minio access_key_id=lab secret_access_key=lab-password endpoint=http://127.0.0.1:9000`);
  await startMinio();
  const line = joinLineIn(await host(1).does("sudo sh /srv/gpumesh/install.sh init"));
  await Promise.all([2, 3].map((number) => host(number).does(line)));
  await logIn(host(1));
});
afterAll(() => all?.remove());

async function expectDenials(): Promise<void> {
  for (const line of [
    "AWS_SECRET_ACCESS_KEY=wrong gpumesh run --export s3://models/x",
    "gpumesh run --export s3://typo/x",
  ])
    expect(await user(`! ${line} -- sleep 600`)).toMatch(/cannot export to s3:|its export was denied/);
}

it("wrong credentials and a wrong bucket are refused", expectDenials);

it("a job outlasts an outage of its bucket, and is exported afterwards", async () => {
  await user(
    'sudo systemctl stop minio; gpumesh run -d --name small --export s3://models/small -- \'echo 7 >"a b"; ln -s "a b" link\'',
  );
  await until("gpumesh job show small | tr -d '\\n' | grep -q 'succeeded.*the export fails'");
  expect(await user("! gpumesh doctor")).toContain("the export of 1 job fails");
  await startMinio();
  const [, results] = /results are in s3:\/\/(\S+)/.exec(await user("gpumesh job wait small")) ?? [];
  expect(await user(`rclone copy --links s3:${results} ~/small && cat ~/small/link`)).toBe("7\n");
});

it("a training outlives its exporting node and its mesh, and ends with the undisturbed weights", async () => {
  await user(
    `gpumesh run -d --name train --checkpoint out --resume-args=--resume --node-timeout 0 --export s3://models/run,every=5s -- ${PYTHON} train.py 8`,
  );
  const listing = "rclone lsf -R --files-only s3:models/run";
  await until(`${listing} | grep -q '00001.*complete'`);
  const [, first] = /(\S+00001\S+)\.complete/.exec(await user(listing)) ?? [];
  await user(`echo mine | rclone rcat s3:models/run/${first}/notes.txt`);
  // Slows the upload down.
  await user(
    "sudo iptables -A INPUT -i eth0 -p tcp --dport 9000 -m length --length 1000:65535 -m limit --limit 20/s -j ACCEPT; sudo iptables -A INPUT -i eth0 -p tcp --dport 9000 -m length --length 1000:65535 -j DROP",
  );
  let exporter: CleanMachine | undefined;
  while (exporter === undefined)
    for (const node of [1, 2, 3].map(host))
      if ((await node.type("grep -qsa ':htt[p]:.bucket:.*/checkpoint-' /proc/*/cmdline")).code === 0)
        exporter = node;
  await exporter.off();
  const interrupted = await user(`sudo iptables -F INPUT; ${listing}`);
  expect(interrupted.match(/\.files/g)?.length).toBeGreaterThan(
    interrupted.match(/\.complete/g)?.length ?? Infinity,
  );
  await until(`${listing} | grep -q '00004.*complete'`);
  for (const node of [1, 2, 3].map(host)) if (node !== exporter) await node.off();
  expect((await user(listing)).match(/.*00001.*/g)).toEqual([`${first}/notes.txt`]);

  await host(4)
    .does(`sudo ln -s ${TOOLS_PREFIX}/bin/rclone /usr/local/bin && ${MAKE_FUSE} && sudo mkdir -p /etc/systemd/system/gpumesh.service.d &&
    printf '[Service]\\nEnvironment=AWS_EC2_METADATA_SERVICE_ENDPOINT=http://${host(5).address}:9100\\n' | sudo tee /etc/systemd/system/gpumesh.service.d/mock.conf &&
    sudo sh /srv/gpumesh/install.sh init`);
  await logIn(host(4));
  const output = await user(
    `gpumesh run --checkpoint out --resume-from s3://models/run --resume-args=--resume --export s3://models/run -- ${PYTHON} train.py 0`,
  );
  expect(output).toMatch(/begins with epoch [1-9]/);
  const [, results] = /results are in s3:\/\/(\S+)/.exec(output) ?? [];
  expect(
    await user(
      `cd "$(mktemp -d)"; ${PYTHON} ~/project/train.py 0 >log; rclone cat s3:${results}/model.pt | cmp - model.pt`,
    ),
  ).toBe("");
  expect(await user("! gpumesh run --checkpoint out --resume-from s3://models/run -- true")).toContain(
    "exports of 2 jobs",
  );
});

it("the newest rclone reports denials too", expectDenials);

it("a machine's identity serves only once an owner has allowed it", async () => {
  const bucket = "s3://models/small,endpoint=$AWS_ENDPOINT_URL,identity=true";
  const line = `gpumesh run --volume in=${bucket} --export ${bucket} -- 'ls $GPUMESH_JOB_MOUNT_ROOT/in'`;
  expect(await user(`! ${line}`)).toContain("only once an owner has set cloudIdentity");
  expect(await requests("/latest/")).toBe(0);
  await host(4).does("echo 'cloudIdentity: true' | gpumesh pool set default -f -");
  expect(await user(`! ${line}`)).toContain("for another server, use a secret");
  expect(await requests("/latest/")).toBe(0);
  const trusted = { url: "s3://models/all", endpoint: `http://${host(5).address}:9000`, identity: true };
  const file = JSON.stringify({ cloudIdentity: true, defaults: { export: trusted } });
  await host(4).does(`echo '${file}' | gpumesh pool set default -f -`);
  expect(await user(line)).toMatch(/small-\d+.*its results are in/s);
});

it("the manual's model cache serves an account's later jobs and containers, within its size", async () => {
  const page = readFileSync(join(repositoryRoot, "docs/operating/node-setup.md"), "utf8");
  const recipe = /## A model cache.*?```yaml\n(.*?)```/s.exec(page)?.[1]?.replace("500000", "7") ?? "";
  await host(4)
    .does(`printf %s ${quoteWord(recipe)} | gpumesh pool set default -f - && echo '${FILES["etc/docker/daemon.json"]}' | sudo tee /etc/docker/daemon.json &&
    sudo systemctl reset-failed && sudo systemctl restart docker && ${MAKE_IMAGE}`);
  for (const model of ["a", "a", "b", "c"])
    await user(
      `gpumesh run --env HF_ENDPOINT=http://${host(5).address}:9100 -- ${PYTHON} -c 'import huggingface_hub as hub; hub.hf_hub_download("lab/${model}", "weights")'`,
    );
  expect(await requests("GET /lab/a/")).toBe(1);
  const list = "gpumesh run --image small -- 'ls $HF_HUB_CACHE/'";
  expect((await user(list)).match(/models--\S+/g)).toEqual(["models--lab--b", "models--lab--c"]);
  expect(await host(4).does(list)).not.toContain("models--");
});
