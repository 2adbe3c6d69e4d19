import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { makeFileTree } from "../../runtime/file-tree.fixture.ts";
import { checkDeviceAccess, grantDevices } from "./device-groups.ts";
import { canMount } from "./processes/own-mounts.ts";

const bob = { name: "bob", uid: 470_011, gid: 470_011, home: "/", isOfMesh: true } as const;

function makeDevices(group: string, mode: string, ...names: readonly string[]): string {
  const { root } = makeFileTree({});
  const script = `mkdir dri infiniband; for name; do mknod -m ${mode} $name c 1 3; chgrp ${group} $name; done`;
  execFileSync("sh", ["-ec", script, "sh", ...names], { cwd: root });
  return root;
}

describe.skipIf(!canMount())("the group of device files (as root that can mount)", () => {
  it("goes only to a job with GPUs, without its other devices", async () => {
    const dev = makeDevices("video", "660", "nvidiactl", "nvidia-uvm", "dri/card0", "video0");
    expect(await grantDevices(bob, true, dev)).toMatchObject({
      groups: [{ name: "bob" }, { name: "video" }],
      unneeded: [`${dev}/dri/card0`, `${dev}/video0`],
    });
    expect(await grantDevices(bob, false, dev)).toBeNull();
    expect(await checkDeviceAccess(dev)).toEqual([]);
  });

  it("goes to any job for RDMA, without the files that manage the fabric", async () => {
    const dev = makeDevices("video", "660", "infiniband/uverbs0", "infiniband/umad0");
    expect((await grantDevices(bob, false, dev))?.unneeded).toEqual([`${dev}/infiniband/umad0`]);
  });

  it.each([
    ["root", "660", 1],
    ["disk", "660", 1],
    ["470012", "660", 1],
    ["video", "600", 1],
    ["video", "666", 0],
  ])("is not given if it is %s and the mode is %s", async (group, mode, closed) => {
    const dev = makeDevices(group, mode, "nvidiactl");
    expect(await grantDevices(bob, true, dev)).toBeNull();
    expect(await checkDeviceAccess(dev)).toHaveLength(closed);
  });
});
