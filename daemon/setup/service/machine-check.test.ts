import { expect, it } from "vitest";
import { inOneLine, type Finding } from "../../../model/node/finding.ts";
import { problemsOf, type MachineFacts } from "./machine-check.ts";

const good: MachineFacts = {
  system: { manager: "apt-get" },
  firewall: null,
  kernel: "6.1.0-13-cloud-amd64",
  data: { path: "/var/lib/gpumesh", freeMiB: 50_000 },
  nowMs: Date.UTC(2027, 1, 1),
  isClockKept: true,
  controlGroups: "version 2",
  hasNvidiaGpu: true,
  driverProblems: [],
  hasContainerEngine: true,
  hasUnattendedUpgrades: false,
  hasContainerToolkit: true,
};

it("finds nothing on a good machine, nor a missing driver on one without GPUs", () => {
  expect(problemsOf(good)).toEqual([]);
  expect(
    problemsOf({ ...good, hasNvidiaGpu: false, driverProblems: ["no nvidia-smi; install the driver"] }),
  ).toEqual([]);
});

it.each<[string, Partial<MachineFacts>, Finding["grade"], RegExp]>([
  ["a full disk", { data: { path: "/mnt/x", freeMiB: 20 } }, "error", /\/mnt\/x has 20 MiB free.*--data/],
  ["a clock that was never set", { nowMs: 4_000 }, "error", /1970-01-01.*chrony/],
  ["a clock that nobody keeps", { isClockKept: false }, "warning", /clock.*set-ntp/],
  ["an old kernel", { kernel: "4.9.0-8" }, "warning", /4\.9\.0-8 is older than 4\.18.*upgrade/],
  ["GPUs without a driver", { driverProblems: ["no driver; get it"] }, "warning", /no driver, so.*: get it/],
  ["no container toolkit", { hasContainerToolkit: false }, "warning", /install nvidia-container-toolkit/],
  ["unattended upgrades", { hasUnattendedUpgrades: true }, "warning", /driver.*dpkg-reconfigure/],
  ["a clock on RHEL", { isClockKept: false, system: { manager: "dnf" } }, "warning", /dnf install chrony/],
  ["firewalld", { firewall: "firewalld" }, "note", /--add-source SUBNET/],
  ["ufw", { firewall: "ufw" }, "note", /ufw allow from SUBNET/],
  ["no control groups", { controlGroups: "none" }, "warning", /mount -t cgroup2/],
  ["no container engine", { hasContainerEngine: false }, "note", /docker\.io/],
])("tells in one line what to do about %s", (_, facts, grade, text) => {
  const [problem, ...more] = problemsOf({ ...good, ...facts });
  expect(more).toEqual([]);
  expect(problem?.grade).toBe(grade);
  expect(problem === undefined ? "" : inOneLine(problem)).toMatch(text);
});
