import { expect, it } from "vitest";
import type { Installed, Look } from "./machine.ts";
import { planUpgrade, type Machine } from "./plan.ts";

const installer = { url: "https://10.0.0.1:7481", pin: "sha256//abc=" };
const runs = (build: string, more: Partial<Installed> = {}): Look => ({
  kind: "installed",
  installed: { build, arch: "x64", isRoot: true, installer, ...more },
});
const machine = (name: string, look: Look, more: Partial<Machine> = {}): Machine => ({
  name,
  state: "idle",
  raftRole: "client",
  leader: false,
  look,
  ...more,
});

/** The plan as one line for each machine. */
function planned(machines: readonly Machine[], ...from: readonly string[]): readonly string[] {
  const plan = planUpgrade(machines, from);
  if (plan.kind === "unclear") return [plan.why];
  return plan.steps.map((step) => {
    if (step.kind === "left") return `${step.name} left: ${step.why}`;
    if (step.kind === "excepted") return `${step.name} is excepted`;
    if (step.kind === "runs it") return `${step.name} runs ${plan.version}`;
    return `${step.name} gets ${plan.version} from ${plan.origins.get(step.arch)?.name ?? "nobody"}`;
  });
}

it("gives the newest version to all, to the leader last", () => {
  const machines = [
    machine("a", runs("0.9.0-111"), { raftRole: "voter", leader: true }),
    machine("b", runs("0.10.0-222"), { raftRole: "voter" }),
    machine("c", runs("0.9.0-111"), { raftRole: "voter" }),
    machine("d", runs("0.9.0-111")),
  ];
  expect(planned(machines)).toEqual([
    "d gets 0.10.0 from b",
    "b runs 0.10.0",
    "c gets 0.10.0 from b",
    "a gets 0.10.0 from b",
  ]);
  expect(planned(machines, "c")).toContain("b gets 0.9.0 from c");
});

it("asks which of two builds of one version is meant", () => {
  const machines = [machine("a", runs("0.9.0-111")), machine("b", runs("0.9.0-222"))];
  expect(planned(machines)).toEqual([expect.stringContaining("--from b")]);
  expect(planned(machines, "a")).toEqual(["a runs 0.9.0", "b gets 0.9.0 from a"]);
  expect(planned(machines, "x")).toEqual(["there is no node x"]);
});

it("takes a build for each kind of processor", () => {
  const arm = { arch: "arm64" };
  const machines = [machine("a", runs("0.9.0-111")), machine("b", runs("0.8.0-222", arm))];
  expect(planned(machines)).toEqual([
    "a runs 0.9.0",
    expect.stringMatching(
      /^b left: no machine with its architecture .* gpumesh-0\.9\.0-linux-arm64\.tar\.gz and run: sudo sh install\.sh upgrade$/,
    ),
  ]);
  expect(planned([...machines, machine("c", runs("0.9.0-333", arm))])).toContain("b gets 0.9.0 from c");
});

it("says what to do where it cannot upgrade a machine", () => {
  const line =
    "curl -fsSk --pinnedpubkey 'sha256//abc=' https://10.0.0.1:7481/install | sudo sh -s -- upgrade";
  expect(
    planned([
      machine("a", runs("0.9.0-111")),
      machine("b", { kind: "by hand", arch: "x64" }),
      machine("c", runs("0.8.0-222", { isRoot: false })),
      machine("d", { kind: "unknown", why: "it is lost" }, { state: "lost" }),
      machine("e", { kind: "unknown", why: "no answer" }),
    ]),
  ).toEqual([
    "a runs 0.9.0",
    `b left: the node was not installed with install.sh. Run on that node: ${line}`,
    `c left: its daemon does not run as root, so it cannot install programs. Run on that node: ${line}`,
    "d left: the node is lost. When it is back, run this command again",
    "e left: the node does not report its version: no answer",
  ]);
  expect(planned([machine("b", { kind: "by hand", arch: "x64" })])).toEqual([
    expect.stringContaining("Upgrade one machine first"),
  ]);
});

it("leaves an excepted node alone, and refuses one that cannot be used for a rollback", () => {
  const old = runs("0.9.0-111");
  const machines = [
    machine("a", runs("0.10.0-222")),
    machine("b", old),
    machine("c", old),
    machine("d", old, { state: "lost" }),
  ];
  expect(planUpgrade(machines, [], ["b"])).toMatchObject({
    steps: ["runs it", "excepted", "upgrade", "left"].map((kind) => ({ kind })),
  });
  for (const name of ["a", "d"])
    expect(planUpgrade(machines, [], [name])).toHaveProperty(
      "why",
      expect.stringContaining("for a rollback"),
    );
});
