// Needs: root, network namespaces, loop devices, debootstrap
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeEach, expect, it } from "vitest";
import { joinLineIn, makeArchive } from "../install/archive.ts";
import { debianWith } from "../install/clean-debian.ts";
import { type CleanMachine, CleanMachines } from "../install/clean-machines.ts";
import { repositoryRoot } from "../machine.ts";

const PACKAGES = [
  "iproute2",
  "iptables",
  "openmpi-bin",
  "python3-mpi4py",
  "socat",
  "wireguard-go",
  "wireguard-tools",
];
const ALL_REDUCE = `gpumesh run --nodes 2 --no-shared --mpi -- python3 -c 'from mpi4py import MPI; print("sum", MPI.COMM_WORLD.allreduce(1))'`;
const archive = makeArchive();
let all: CleanMachines;
let head: CleanMachine, worker: CleanMachine, third: CleanMachine;

beforeEach(async () => {
  all = await CleanMachines.boot(3, "systemd", [], { layers: [await debianWith(PACKAGES)] });
  [head, worker, third] = all.machines as [CleanMachine, CleanMachine, CleanMachine];
  head.copyIn(archive, "/srv/gpumesh");
});
afterEach(() => all.remove());
afterAll(() => rmSync(archive, { recursive: true }));

const init = async (options = "") =>
  joinLineIn(await head.does(`sudo sh /srv/gpumesh/install.sh init ${options}`));
const doctor = async () => (await head.type("gpumesh doctor")).output;
const eventually = (read: () => Promise<string>) => expect.poll(read, { timeout: 90_000, interval: 1_000 });
const DIAL_OUT_ONLY = "sudo iptables -A INPUT -i eth0 -m conntrack --ctstate NEW -j DROP";

it("a node that can only dial out is told so, and counts only once its port is open", async () => {
  const line = await init();
  await third.does(line);
  await worker.does(DIAL_OUT_ONLY);
  expect(await worker.does(line)).toContain("it is unreachable from other nodes: host-1 cannot connect");
  expect(await doctor()).toContain("host-2 is unhealthy: it is unreachable from other nodes");
  const { voters, witnesses } = JSON.parse(await head.does("gpumesh status -o json")) as Record<
    string,
    string[]
  >;
  expect([voters, witnesses].flat()).not.toContain("host-2");

  await worker.does("sudo iptables -I INPUT -p tcp --dport 7480 -j ACCEPT");
  await eventually(doctor).toContain("Found no current problem");
  const { output } = await head.type("gpumesh run --nodes 3 --no-shared -- torchrun train.py");
  expect(output).toMatch(/does not reach host-2.*TCP ports 1024 to 65535/);
  expect(await doctor()).toContain("firewall");
});

it("the manual's WireGuard recipe lets such a node run MPI", async () => {
  await worker.does(DIAL_OUT_ONLY);
  const files = [
    ...readFileSync(join(repositoryRoot, "docs/operating/networks.md"), "utf8").matchAll(
      /```ini\n(.*?)```/gs,
    ),
  ];
  const keys = await Promise.all(
    [head, worker].map((machine) => machine.does("wg genkey | tee key | wg pubkey")),
  );
  for (const [nth, machine] of [head, worker].entries()) {
    const text = files[nth]?.[1]
      ?.replace("HUB", head.address)
      .replace("OTHER_KEY", keys[1 - nth]?.trim() ?? "")
      .replace("OWN_KEY", "$(cat key)");
    await machine.does(`echo "${text}" | sudo tee /etc/wireguard/wg0.conf`);
    // wg-quick falls back to wireguard-go, which Debian 12 calls wireguard.
    await machine.does(
      "sudo sh -c 'mkdir -p /dev/net; mknod /dev/net/tun c 10 200; ln -s /usr/bin/wireguard /usr/bin/wireguard-go; systemctl enable --now wg-quick@wg0'",
    );
  }
  expect(await worker.does(await init("--advertise 10.88.0.1"))).not.toContain(
    "unreachable from other nodes",
  );
  expect(await head.does(ALL_REDUCE)).toContain("sum 2");
});

it("nodes behind mapped ports run MPI over routed subnets, for a user with one forwarded port", async () => {
  const forward = (port: number, to: string) => `sudo systemd-run socat TCP-LISTEN:${port},fork TCP:${to}`;
  await worker.does(
    `sudo sh -ec 'ip address flush eth0; ip address add 10.78.0.2/24 dev eth0; ip route add 10.77.0.0/24 dev eth0'`,
  );
  for (const machine of [head, third]) await machine.does("sudo ip route add 10.78.0.0/24 dev eth0");
  await third.does(`${forward(9002, "10.78.0.2:7480")} && ${forward(9001, `${head.address}:7480`)}`);
  await worker.does(`${await init()} --advertise ${third.address}:9002 --listen 0.0.0.0:7480`);

  third.copyIn(archive, "/srv/gpumesh");
  const login = /gpumesh login \S+/.exec(await head.does("gpumesh user create ada --role contributor"))?.[0];
  await third.does("sudo ln -s /srv/gpumesh/bin/gpumesh /usr/local/bin");
  await third.does(`${login} --address 127.0.0.1:9001`);
  expect(await third.does(ALL_REDUCE)).toContain("sum 2");
  const alone = `gpumesh run --set 'nodeNames.only=["host-2"]' --every-node -- printenv MASTER_ADDR`;
  expect(await third.does(alone)).toContain("10.78.0.2\n");
  expect(await third.does("gpumesh node list >/dev/null; cat ~/.config/gpumesh/context.json")).not.toContain(
    "10.7",
  );
});

it("a gang restarts when all its machines get new addresses that their host names lead to", async () => {
  await worker.does(await init());
  await head.does(
    "gpumesh run -d --name gang --nodes 2 --no-shared --every-node -- 'echo on $GPUMESH_HOST_LIST; sleep 600'",
  );
  const log = async () => (await head.type("gpumesh logs gang")).output;
  await eventually(log).toContain("on 10.77.0.1,10.77.0.2");
  await worker.does("echo 10.77.0.11 host-1 | sudo tee -a /etc/hosts");
  all.hosts.renumber(1, "10.77.0.11");
  all.hosts.renumber(2, "10.77.0.12");
  await eventually(() => worker.does("sudo journalctl -u gpumesh")).toContain("host-1 is now at 10.77.0.11");
  expect(await log()).toContain("gpumesh mesh find");
  await head.does("gpumesh mesh find 10.77.0.11");
  await eventually(log).toContain("on 10.77.0.11,10.77.0.12");
});

it("doctor names a machine that was cloned from a node", async () => {
  await worker.does(await init());
  const copy = await worker.does(
    "sudo tar -czC /var/lib --exclude raft --exclude 'reserve*' --exclude bin --exclude lock gpumesh | base64 -w0",
  );
  third.copyIn(archive, "/srv/gpumesh");
  const { output } = await third.type(
    `echo ${copy} | base64 -d | sudo tar -xzC /var/lib && sudo timeout 60 /srv/gpumesh/bin/gpumeshd run`,
  );
  expect(output).toContain("as after cloning a VM");
  expect(await doctor()).toContain(
    `the machine at ${third.address}:7480 started with a copy of the data folder of host-2`,
  );
});
