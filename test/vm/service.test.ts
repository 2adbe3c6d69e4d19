// Needs: root, debootstrap, qemu
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Installed } from "./installed.ts";
import type { Vm } from "./vm.ts";

/** These tests need a kernel of their own. test/install/systemd.long.test.ts has the rest, because nothing is emulated there. */
describe("a machine with systemd", () => {
  let machine: Installed;
  let vm: Vm;

  beforeAll(async () => {
    machine = await Installed.boot();
    ({ vm } = machine);
    await machine.submit({
      name: "work",
      customToolkitSettings: { commandLine: "echo $$ >>/tmp/work; sleep 100000" },
    });
    await vm.sh("until [ -s /tmp/work ]; do sleep 0.2; done");
  }, 1_200_000);
  afterAll(() => vm?.close());

  it("loses only the job that takes more memory than it may have", async () => {
    const present = (): Promise<string> =>
      vm.sh("systemctl show --property=MainPID gpumesh; kill -0 $(cat /tmp/work) && cat /tmp/work");
    const before = await present();
    const greedy = await machine.submit({
      name: "greedy",
      resources: { memory: "64 MiB" },
      customToolkitSettings: { commandLine: "head -c 200M /dev/zero | tail -c 200M" },
    });
    const { output } = await vm.run(`gpumesh job wait ${greedy}; gpumesh job show ${greedy}`);
    expect(output).toContain("out of memory");
    expect(await present()).toBe(before);
  });

  it("comes back after a reboot, and starts its job again", async () => {
    await vm.sh("rm /tmp/work");
    await vm.reboot();
    await vm.sh("until [ -s /tmp/work ] && kill -0 $(tail -n 1 /tmp/work); do sleep 0.5; done");
  });
});
