import { expect, test } from "vitest";
import { OS_RELEASES } from "./os-release.fixture.ts";
import { findSystem, installAdvice } from "./system-packages.ts";

test.each([
  ["Debian 12", /^apt-get install sshfs rclone$/],
  ["Ubuntu 24.04", /^apt-get install sshfs rclone$/],
  ["RHEL 8", /CodeReady Builder, then add EPEL \S+, then dnf install fuse-sshfs rclone$/],
  ["RHEL 9", /^add EPEL \S+, then dnf install fuse-sshfs rclone$/],
  ["RHEL 10", /^add EPEL \S+, then dnf install fuse-sshfs rclone$/],
  ["Rocky 8", /^dnf install epel-release && dnf install --enablerepo=powertools fuse-sshfs rclone$/],
  ["Rocky 9", /^dnf install epel-release && dnf install fuse-sshfs rclone$/],
  ["Amazon Linux 2023", /rclone\.org, then dnf install spal-release && dnf install fuse-sshfs$/],
  ["SLES 15", /rclone\.org, then zypper install sshfs$/],
  ["openSUSE Leap 15", /^zypper install sshfs rclone$/],
] as const)("the advice on %s names its own packages and repositories", (name, advice) => {
  expect(installAdvice(["sshfs", "rclone"], findSystem(OS_RELEASES[name]))).toMatch(advice);
});

test("the advice names only the repository or vendor that a package needs", () => {
  const rocky = findSystem(OS_RELEASES["Rocky 9"]);
  expect(installAdvice(["nfs-common"], rocky)).toBe("dnf install nfs-utils");
  expect(installAdvice(["docker.io"], rocky)).toMatch(/^install Docker \S+$/);
});

test("SUSE has names of its own", () => {
  const advice = installAdvice(
    ["nfs-common", "openmpi-bin", "docker.io"],
    findSystem(OS_RELEASES["SLES 15"]),
  );
  expect(advice).toBe("zypper install nfs-client openmpi4 docker");
});
