// Needs: root, debootstrap, qemu
import { afterAll, beforeAll, expect, it } from "vitest";
import { Installed } from "./installed.ts";
import type { Vm } from "./vm.ts";

let machine: Installed;
let vm: Vm;
beforeAll(async () => {
  machine = await Installed.boot();
  ({ vm } = machine);
  await vm.sh("useradd --create-home trainer");
}, 1_200_000);
afterAll(() => vm?.close());

const UNTIL_READY = "until gpumesh node list >/dev/null 2>&1; do sleep 1; done";
const SERVICE_GROUP = "/sys/fs/cgroup/system.slice/gpumesh.service";

async function restartAsTrainer(...settings: readonly string[]): Promise<void> {
  await vm.sh(`set -e
systemctl stop gpumesh
chown -R trainer: /var/lib/gpumesh
mkdir -p /etc/systemd/system/gpumesh.service.d
cat >/etc/systemd/system/gpumesh.service.d/user.conf <<'END'
${["[Service]", "User=trainer", ...settings].join("\n")}
END
systemctl daemon-reload
systemctl start gpumesh
${UNTIL_READY}`);
}

it("warns that a logout would delete a job's shared memory, until logind is told not to", async () => {
  const diagnose = async (): Promise<string> => {
    await vm.sh(`gpumesh job wait ${await machine.submit({ runAs: "trainer", command: "true" })}`);
    return (await vm.run("gpumesh doctor")).output;
  };
  expect(await diagnose()).toContain("RemoveIPC=no");
  await vm.sh("echo RemoveIPC=no >>/etc/systemd/logind.conf && systemctl restart systemd-logind");
  expect(await diagnose()).not.toContain("RemoveIPC");
});

it("runs jobs without root on pure cgroup v2, and they survive a restart of the service", async () => {
  expect(await vm.sh("stat -fc %T /sys/fs/cgroup")).toBe("cgroup2fs");
  await restartAsTrainer();
  const job = await machine.submit({
    command: "cat /proc/self/cgroup >>/tmp/group; until [ -e /tmp/end ]; do sleep 1; done",
  });
  await vm.sh(`until [ -s /tmp/group ]; do sleep 0.5; done; systemctl restart gpumesh; ${UNTIL_READY}`);
  await vm.sh(`touch /tmp/end; gpumesh job wait ${job}`);
  expect(await vm.sh("cat /tmp/group")).toMatch(/^0::\S+gpumesh\.service\/\S+\/part-\d+\.1\/task-0$/);
});

it("limits memory without root if the daemon starts in a subgroup of its service", async () => {
  // Debian 12 has systemd 252, so a shell does the work of DelegateSubgroup=daemon.
  const start = await vm.sh("systemctl cat gpumesh | sed -n 's/^ExecStart=//p'");
  const enter = `mkdir ${SERVICE_GROUP}/daemon; echo 0 >${SERVICE_GROUP}/daemon/cgroup.procs`;
  await restartAsTrainer("ExecStart=", `ExecStart=/bin/sh -c '${enter}; exec ${start}'`);
  const job = await machine.submit({
    resources: { memory: "64 MiB" },
    command: "head -c 200M /dev/zero | tail -c 200M",
  });
  expect((await vm.run(`gpumesh job wait ${job}; gpumesh job show ${job}`)).output).toContain(
    "out of memory",
  );
});
