import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { checkedLine } from "./fail-fast.ts";
import { ALL_MACHINES, NEW_JOB, runLine, skipWithout } from "./run-line.fixture.ts";

describe("a command that is right in /bin/sh", () => {
  it.for([
    [String.raw`echo "a\nb"`, "a\nb\n"],
    ["echo -n a", "a"],
    ["echo dropout=~ a=~/b c=d:~/e", "dropout=~ a=~/b c=d:~/e\n"],
    ["for a in b=~; do echo $(echo $a c=~); done", "b=~ c=~\n"],
    ["HOME=/h; A=~/a; export B=~/b; C=~/c printenv C; echo $A $B ~/d", "/h/c\n/h/a /h/b /h/d\n"],
    ["python3() { echo $1; }; python3 s-{00..09}.tar", "s-{00..09}.tar\n"],
    ["GROUPS=8; echo $GROUPS", "8\n"],
    ["GROUPS=8 printenv GROUPS", "8\n"],
    ["for GROUPS in 2 4; do echo $GROUPS; done", "2\n4\n"],
    ["UID=1234 printenv UID", "1234\n"],
    ["export RANDOM=0; printenv RANDOM", "0\n"],
    ["alias say='echo a'\nsay $((1))", "a 1\n"],
    ["echo 'alias say=echo' >env.sh; . ./env.sh\nsay a", "a\n"],
    ["echo echo program >time; chmod +x time; PATH=.:$PATH; time -v true", "program\n"],
    ["i=1\ni=$((i + 1)) # twice\necho $i # done", "2\n"],
    // A leader of its process group could not call setsid.
    ["sh -c 'read -r own _ _ parent _ </proc/$$/stat; [ $parent = '$$' ] && echo child'", "child\n"],
  ] as const)("keeps its meaning: %j", ([script, stdout]) => {
    expect(runLine(script)).toEqual({ status: 0, stdout, stderr: "" });
  });

  it.for(["GROUPS", "RANDOM"])("keeps the job's variable %s", (name) => {
    const spec = { ...NEW_JOB, environment: [{ name, value: "8" }] };
    expect(runLine(`printenv ${name}`, { spec, env: { [name]: "8" } }).stdout).toBe("8\n");
  });

  it("catches no SIGTERM, so that a stop does not take it for a program that saves", () => {
    const { stdout } = runLine("true & wait; grep SigCgt /proc/$$/status; true");
    expect(Number.parseInt(stdout.trim().slice(-4), 16) & (1 << 14)).toBe(0);
    expect(stdout).toContain("SigCgt");
  });

  it("reads no start-up file, not even below sshd", () => {
    const home = mkdtempSync(join(tmpdir(), "bashrc-"));
    onTestFinished(() => rmSync(home, { recursive: true }));
    writeFileSync(join(home, ".bashrc"), "echo read");
    const env = { HOME: home, BASH_ENV: join(home, ".bashrc"), SSH_CLIENT: "127.0.0.1 1 22" };
    expect(runLine("echo on", { env }).stdout).toBe("on\n");
  });

  it.for(["rate=1.5\nsteps=$((rate * 2))\necho on", "a=$(false; echo old); echo on"])(
    "still ends at the error in %j",
    (script) => {
      expect(runLine(script)).toMatchObject({ status: expect.toBeOneOf([1, 2]), stdout: "" });
    },
  );

  it.for([
    "TOKEN=hunter2 sh -c 'kill -KILL $$'",
    "TOKEN=hunter2 sh -c 'kill -SEGV $$'; :",
    "TOKEN=hunter2 (",
  ])("does not print its variables: %j", (script) => {
    const { status, stderr } = runLine(script);
    expect(status).not.toBe(0);
    expect(stderr).not.toContain("hunter2");
  });

  it.for(ALL_MACHINES)("runs on a machine %s", (machine, context) => {
    skipWithout(machine, context);
    expect(runLine("cd /; echo $PWD", { machine })).toEqual({ status: 0, stdout: "/\n", stderr: "" });
  });
});

it.for([
  'echo on >lr.txt; echo "$(<lr.txt)"',
  "mkdir -p runs/on && cd $_ && basename $PWD",
  'echo on >lr; run() { WANDB_MODE=disabled env echo "$(<lr)"; }; run',
  "HOME=on; echo a=~ | cut -c3-",
  "mkdir on; cd $_; basename $PWD",
  "trap 'kill $(jobs -p)' EXIT; sleep 20 & echo on",
  "sleep 20 & echo on; kill %1",
  "sleep 20 & echo on; kill -SIGTERM $!",
  "ulimit -u >/dev/null; echo on",
  `eval 'words=(on); echo "\${words[0]}"'`,
  "n=08; [ $((10#$n)) = 8 ] && echo on",
])("a command runs in bash, also if no syntax shows that it must: %j", (script) => {
  expect(runLine(script)).toMatchObject({ status: 0, stdout: "on\n" });
});

it("leaves a stored job, and one with detectBash: false, in /bin/sh", () => {
  expect(checkedLine({}, "echo $(<a)")).toBe("echo $(<a)");
  expect(checkedLine({ commandShell: "sh" }, "echo $(<a)")).toBe("echo $(<a)");
});
