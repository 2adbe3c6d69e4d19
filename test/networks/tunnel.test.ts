// Needs: root, network namespaces
import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";

const READER = import.meta.resolve("../../daemon/hardware/interfaces-now.ts");

it("the speed that the kernel reports for a VPN's device does not count", () => {
  const script =
    'mount -t sysfs none /sys && ip tuntap add tap0 mode tap && ip link set tap0 up && cat /sys/class/net/tap0/speed && exec "$@"';
  const program = `console.log(String(await (await import("${READER}")).readPhysicalSpeed("tap0")))`;
  const words = ["--net", "--mount", "sh", "-c", script, "sh", process.execPath, "-e", program];
  expect(execFileSync("unshare", words, { encoding: "utf8" })).toMatch(/^\d+\nnull\n$/);
});
