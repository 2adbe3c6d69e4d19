// Needs: root, network namespaces, loop devices, storage servers, gcc, debootstrap
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { quoteWord } from "../../launch/shell.ts";
import { FILES } from "../chaos/image.ts";
import { MAKE_IMAGE } from "../chaos/site.ts";
import { joinLineIn, makeArchive } from "../install/archive.ts";
import { debianWith } from "../install/clean-debian.ts";
import { type CleanMachine, CleanMachines, MAKE_FUSE } from "../install/clean-machines.ts";
import { repositoryRoot } from "../machine.ts";

const PACKAGES = [
  "busybox-static",
  "docker.io",
  "openssh-client",
  "python3-torch",
  "python3-venv",
  "rsync",
  "socat",
  "sshfs",
];
let all: CleanMachines;
let head: CleanMachine, worker: CleanMachine, machine: CleanMachine;

/** The contributor's shell, in the project, without /proc. */
function laptop(line: string, onOutput?: (piece: string) => void): Promise<string> {
  const login = `runuser --login $SUDO_USER -c ${quoteWord(`cd project && { ${line}\n}`)}`;
  return machine.does(
    `sudo timeout 120 unshare --mount sh -c ${quoteWord(`mount -t tmpfs none /proc && ${login}`)}`,
    onOutput,
  );
}
const untilRunning = (job: string) => `until gpumesh job exec ${job} -- true 2>/dev/null; do sleep 1; done`;

beforeAll(async () => {
  all = await CleanMachines.boot(3, "systemd", [], { layers: [await debianWith(PACKAGES)] });
  [head, worker, machine] = all.machines as [CleanMachine, CleanMachine, CleanMachine];
  for (const node of [head, worker])
    await node.does(`echo '${FILES["etc/docker/daemon.json"]}' | sudo tee /etc/docker/daemon.json &&
      until sudo systemctl reset-failed; do sleep 1; done && sudo systemctl restart docker && ${MAKE_IMAGE} && ${MAKE_FUSE}`);
  const archive = makeArchive();
  head.copyIn(archive, "/srv/gpumesh");
  rmSync(archive, { recursive: true });
  await worker.does(joinLineIn(await head.does("sudo sh /srv/gpumesh/install.sh init")));

  await worker.does(`sudo systemd-run socat TCP-LISTEN:9001,fork,nodelay TCP:${head.address}:7480,nodelay`);
  await machine.does("sudo iptables -A OUTPUT -o eth0 -p tcp ! --dport 9001 -j DROP");
  machine.copyIn(process.execPath, "/usr/local/bin/node");
  for (const one of [machine, head]) {
    one.copyIn(join(import.meta.dirname, "projects/laptop"), "/srv/project");
    await one.does("cp -r /srv/project .");
  }
  const invitation = await head.does(`gpumesh user create ada --address ${worker.address}:9001`);
  await laptop(/curl .*/.exec(invitation)?.[0] ?? invitation);
  await laptop("mkdir ~/.ssh && gpumesh ssh-config >~/.ssh/config");
});
afterAll(() => all?.remove());

it("README's first job runs from a laptop that reaches one forwarded port", async () => {
  const readme = readFileSync(join(repositoryRoot, "README.md"), "utf8");
  const lines = /## Your first job.*?```\n(.*?)```/s.exec(readme)?.[1]?.replace("python ", "python3 ");
  expect(await laptop(`set -e\n${lines}`)).toContain("trained by 2");
  expect(await laptop("gpumesh logs train")).toContain("loss=0.5");
  expect(await laptop("find . -name model.pt")).toContain("model.pt");
});

it("a typing error is not taken for an old client, and the client can update itself", async () => {
  expect(await laptop("! gpumesh run --of-the-future -- true")).not.toContain("update");
  const update = "sh ~/.local/share/gpumesh-client/update.sh";
  expect(await laptop(`${update} && gpumesh node list`)).toMatch(/Installed gpumesh.*host-2/s);
});

it("the daemon's wheel runs README's first job from a fresh venv", async () => {
  const { url, token } = JSON.parse(
    await head.does("gpumesh -o json api-token create py --role contributor"),
  );
  const ca = "$HOME/.config/gpumesh/ca.pem";
  const program = `import gpumesh
mesh = gpumesh.connect()
mesh.run("torchrun train.py", name="py", nodes=2, checkpoint="out")
print(*mesh.logs(mesh.run("python3 eval.py", inputs_from="py")), mesh.wait("py")["state"], mesh.metrics("py", "loss"))
print(mesh.download("py", "model.pt"))`;
  expect(
    await head.does(`python3 -m venv venv && venv/bin/pip install --no-index --cert ${ca} -f ${url}/python/ gpumesh-client &&
      cd project && GPUMESH_URL=${url} GPUMESH_TOKEN=${token} GPUMESH_CA_FILE=${ca} ../venv/bin/python -c '${program}'`),
  ).toContain("trained by 2 succeeded [0.5]\nmodel.pt\n");
});

describe.each([
  ["dev", "", "scp"],
  ["boxed", "--image small", null],
])("ssh to the shell %s", (name, options, scp) => {
  const host = `${name}.gpumesh`;
  beforeAll(
    async () =>
      void (await laptop(`gpumesh shell -d --name ${name} --env A=b ${options} && ${untilRunning(name)}`)),
  );
  afterAll(() => laptop(`gpumesh cancel --now ${name}`));

  it("runs a command in the job's folder and environment", async () => {
    expect(
      await laptop(
        `echo in | ssh ${host} 'cat; ls eval.py; echo $A; cat /image 2>/dev/null; exit 7'; echo $?`,
      ),
    ).toBe(`in\neval.py\nb\n${options && "small\n"}7\n`);
  });

  it("opens a terminal", async () => {
    expect(await laptop(`echo 'tty; exit' | ssh -tt ${host}`)).toContain("/dev/pts/");
  });

  it("copies files", async () => {
    const [there, back] = scp
      ? [
          `scp -rp data ${host}: && rsync -a data/ ${host}:second`,
          `rsync -a ${host}:data/ back && scp -r ${host}:second again && diff -r data again`,
        ]
      : [`tar -c data | ssh ${host} tar -x`, `mkdir back && ssh ${host} tar -cC data . | tar -xC back`];
    expect(
      await laptop(
        `cd "$(mktemp -d)" && mkdir data && head -c 20M /dev/urandom >'data/a é' && ${there} && ${back} && diff -r data back`,
      ),
    ).toMatch(/^(?:gpumesh: ps does not work here.*\n)*$/);
  });

  it("serves an editor, also across a restart of the daemons", async () => {
    const port = 8000 + name.length;
    const fetch = `curl -sS --retry 20 --retry-all-errors --retry-delay 1 --socks5 127.0.0.1:1080 http://127.0.0.1:${port}/eval.py`;
    const restarted = Promise.withResolvers<unknown>();
    const restart = async () => {
      for (const node of [worker, head]) await node.does("sudo systemctl restart gpumesh");
      await machine.does(`touch ~/${name}`);
    };
    const output = await laptop(
      `{ echo 'busybox httpd -p 127.0.0.1:${port}'; ${fetch} >&2; echo READY >&2
         until [ -e ~/${name} ]; do sleep 1; done; ${fetch} >&2; echo 'echo still here'; } | ssh -T -D 1080 ${host} sh`,
      (piece) => piece.includes("READY") && restarted.resolve(restart()),
    );
    await restarted.promise;
    expect(output).toMatch(/trained by.*READY.*trained by.*still here/s);
    expect(await laptop(`ssh ${host} busybox wget -qO- 127.0.0.1:${port}/eval.py`)).toContain("trained by");
  });
});

it("a detached shell ends once it is idle, and its edits can be fetched", async () => {
  await laptop(`gpumesh shell -d --name idle --idle 10s && ${untilRunning("idle")}`);
  await laptop("ssh idle.gpumesh 'sleep 20; echo edited >eval.py'");
  expect(
    await laptop(
      'gpumesh job wait idle && cd "$(mktemp -d)" && gpumesh job files get idle && grep -rhx edited .',
    ),
  ).toMatch(/^edited$/m);
});

it("ssh names the cause for a queued, an ended and a foreign job", async () => {
  const foreign = (
    await head.does(
      `cd project && gpumesh run -d --name foreign -- sleep 600 2>/dev/null && ${untilRunning("foreign")}`,
    )
  ).trim();
  await laptop("gpumesh run -d --name queued --begin now+1hour -- true && gpumesh run --name ended -- true");
  for (const [job, cause] of [
    ["queued", "queued"],
    ["ended", "succeeded"],
    [foreign, "needs the role operator"],
  ])
    expect((await laptop(`! ssh ${job}.gpumesh true`)).split("\n")[0]).toMatch(
      new RegExp(`^gpumesh: .*${cause}`),
    );
});

it("run --pty lets breakpoint() work", async () => {
  const run = `gpumesh run --pty -- python3 -c 'x = 6; breakpoint(); raise SystemExit(x)'`;
  expect(
    await laptop(`printf 'p x * 7\\nc\\n' | script -qec ${quoteWord(run)} /dev/null; echo code $?`),
  ).toMatch(/42.*code 6/s);
});
