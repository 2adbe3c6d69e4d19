import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { beforeEach, describe, expect, it } from "vitest";
import { checkedLine, failFast } from "./fail-fast.ts";
import { ALL_MACHINES, runLine, skipWithout } from "./run-line.fixture.ts";

const CRASH = "sh -c 'exit 42'";

const FAILING = [
  `${CRASH}\necho on`,
  `${CRASH}; echo on`,
  `${CRASH} | tee /dev/null`,
  `${CRASH} 2>&1 |\n cat | cat # it's so\necho on`,
  `${CRASH} && echo on\necho on`,
  `true && ${CRASH} | cat && echo on; echo on`,
  `[ -e / ] && ${CRASH} && echo on; echo on`,
  `[ -e /none ] || ${CRASH} && echo on; echo on`,
  `{ ${CRASH}; echo on; } | cat`,
  `main() { ${CRASH}; echo on; }; main | tee /dev/null`,
  `for a in 1 2; do ${CRASH} && echo on; done; echo on`,
  `echo 1 | while read -r a; do ${CRASH} | cat; echo on; done`,
  `case a in a) ${CRASH} && echo on ;; esac; echo on`,
  `sh <<'END' | cat\nexit 42\nEND\necho on`,
  `trap 'echo on' TERM; ${CRASH}; echo on`,
  `trap 'exit $?' EXIT TERM; ${CRASH}; echo on`,
  `for s in 42 0; do sh -c "exit $s"; done && echo on`,
  `for s in 42 0; do sh -c "exit $s"; done 2>&1 | tee /dev/null && echo on`,
  `for a in 1 2; do for s in 42 0; do sh -c "exit $s"; done; echo on; done >&1 && echo on; echo on`,
  `(${CRASH}; echo on) && echo on`,
  `f() { ${CRASH}; echo on; }; f && echo on`,
  `f() { g; echo on; }; g() { ${CRASH} | cat; echo on; }; f || exit`,
  `f() { ${CRASH}; echo on; }; f | cat && echo on; f && true`,
  `f() { ${CRASH}; echo on; }; f; echo on; f && true`,
  `{ ${CRASH}; echo on; } || exit`,
  `{ ${CRASH} && true; echo on; } || exit $?`,
  `{ (${CRASH}; echo on); echo on; } && echo on`,
  `{ { ${CRASH}; echo on; } && echo on; echo on; } && echo on`,
  `if true; then sh <<END\nexit 42\nEND\necho on; fi && echo on`,
  `trap : TERM; { ${CRASH}; echo on; } && echo on`,
  `${CRASH}; code=$?; true; exit $code`,
  `${CRASH}; true || code=$?; echo on`,
  `${CRASH}; echo "exit code $?"`,
  `${CRASH}; code=$?; echo "exit code $code"`,
  `f() { ${CRASH}; echo on; }; f || bad=42; exit $bad`,
  `f() { ${CRASH}; echo on; }; f || f`,
  `for s in 1 2; do ${CRASH}; [ $? -eq 0 ] || break; done; echo on`,
  `${CRASH}; if [ $? -ne 0 ]; then echo failed; fi; exit 0`,
  `${CRASH}; for a in 1; do true; echo $?; done`,
  `set -euo pipefail; ${CRASH} | cat; echo on`,
  `set -euo pipefail; { ${CRASH} | cat; echo on; } && echo on`,
];

const PASSING = [
  "yes | head -n 1 >/dev/null; echo on",
  "while :; do /bin/echo y; done | head -n 1 >/dev/null; echo on",
  "yes | while read -r a; do break; done; echo on",
  "true && for i in 1\ndo echo on; done",
  "[ -e /none ] && true\necho on",
  "if false && true\nthen exit 1; fi; echo on",
  "if { echo a; false; } | grep -q a; then echo on; fi",
  "{ echo a; false; } | grep -q a && echo on",
  "echo a | grep -q b && exit 1; echo on",
  "for a in false true; do $a && break; done; echo on",
  `${CRASH} | cat || echo on`,
  `${CRASH} || true; echo on`,
  `set +e; ${CRASH} && true; ${CRASH} | cat; echo on`,
  "a=$(false | cat); echo on",
  "! true | false; echo on",
  "set -u; { echo on; } | cat",
  "cat <<'END' >/dev/null\na && b | c\nEND\necho on",
  "trap 'stop=1' TERM; sh -c 'kill $PPID $$' & wait $!; echo on",
  "trap 'stop=1' TERM; sh -c 'kill $PPID $$' | cat; echo on",
  "trap 'stop=1' TERM; sh -c 'kill $PPID $$'; echo on",
  `{ ${CRASH}; echo on; } || true`,
  `for s in 42 0; do sh -c "exit $s" && echo on; done | cat || true`,
  `f() { ${CRASH}; echo on; }; f || :`,
  `{ ${CRASH}; echo off; } || echo on`,
  "grep -q a /dev/null; if [ $? -ne 0 ]; then echo on; fi",
  "f() { ! true; echo on; }; f && true",
  `{ cd /; a=on; shift $#; } || exit; [ "$PWD" = / ] && echo $a`,
  `for s in 0 42 0; do sh -c "exit $s"; done || [ $s$? != 4242 ] || echo on`,
  `{ ${CRASH}; } || true; { true; } && echo on`,
  `{ [ -e /none ] && exit 1; ${CRASH} || true; if false; then :; fi; } && echo on`,
  `for a in false true exit; do { $a; break; } || continue; echo off; done; echo on`,
  `for a in 1 2; do for b in 1 2; do continue 2; done || exit; echo off; done; echo on`,
  "for a in 1 2; do break; done && echo on",
  "f() { { return 0; } && echo off; echo off; }; f && echo on",
  "f() { false; true; }; if f; then echo on; fi",
  `set +e; { ${CRASH}; true; } && echo on`,
  "trap 'stop=1' TERM; { sh -c 'kill $PPID $$'; echo on; } || exit",
  `${CRASH}; code=$?; [ $code = 42 ] && echo on; exit`,
  `${CRASH}; [ $? = 42 ] || exit 1; echo on`,
  `true; [ "\${?}" = 0 ] && echo on`,
  `${CRASH} | cat\nif [ $? = 42 ]; then echo on; else exit 1; fi`,
  `true && ${CRASH}; case $? in 42) echo on ;; *) exit 1 ;; esac`,
  `f() { ${CRASH}; echo off; }; f; [ $(($? + 1)) = 43 ] && echo on; exit`,
  `{ ${CRASH}; code=$?; } && echo on; exit`,
  `${CRASH} || { code=$?; true; } && [ $code = 42 ] && echo on`,
  "set -euo pipefail; echo on",
];

const SHELLS = [["/bin/dash"], ["/bin/bash", "--posix"], ["/bin/busybox", "sh"]] as const;

describe.for(ALL_MACHINES)("a new job on a machine %s", (machine) => {
  beforeEach((context) => skipWithout(machine, context));

  it.for(FAILING)("%j ends at the crash, with its exit code", (script) => {
    expect(runLine(script, { machine })).toMatchObject({ status: 42, stdout: "" });
  });

  it.for(PASSING)("%j goes on, and names no step", (script) => {
    const { stderr, ...end } = runLine(script, { machine });
    expect(end).toEqual({ status: 0, stdout: "on\n" });
    expect(stderr).not.toContain("gpumesh");
  });
});

describe.for(SHELLS.filter(([path]) => existsSync(path)))("if /bin/sh is %s", ([program, ...words]) => {
  const run = (script: string, ...args: string[]) => {
    const line = failFast(script, { failFast: true }).replace(
      "=/bin/sh;",
      `='${[program, ...words].join(" ")}';`,
    );
    const { status, stdout } = spawnSync(program, [...words, "-c", line, "sh", ...args], {
      encoding: "utf8",
    });
    return { status, stdout };
  };

  it.for(FAILING)("%j ends at the crash, with its exit code", (script) => {
    expect(run(script)).toEqual({ status: 42, stdout: "" });
  });

  it.for(PASSING)("%j goes on", (script) => {
    expect(run(script)).toEqual({ status: 0, stdout: "on\n" });
  });

  it("fails for a SIGPIPE that tee has not caused", () => {
    expect(run("sh -c 'kill -s PIPE $$' | tee /dev/null").status).toBe(141);
  });

  it("keeps the arguments of a map", () => {
    expect(run(`printf '%s,' "$@" | cat`, "a b", "c").stdout).toBe("a b,c,");
  });
});

describe("a command with syntax that only bash has", () => {
  const NEW_JOB = { failFast: true, detectBash: true } as const;
  const run = (line: string, env = process.env) => {
    const { status, stdout } = spawnSync("/bin/sh", ["-c", line, "sh", "a b"], { encoding: "utf8", env });
    return { status, stdout };
  };

  it.for([
    "[ a == a ] && echo on",
    "if [[ a == a ]]; then echo on; fi",
    "for i in {1..3}; do echo $i; done",
    "echo ${RANDOM:+on} ${SECONDS:+on}",
    String.raw`echo -e 'a\tb'`,
    String.raw`echo {a,b} 'c\td' | cat`,
    'words=("$@" c); echo "${words[0]}"',
  ])("%j means what it means in bash", (script) => {
    const { stdout } = spawnSync("bash", ["-c", script, "sh", "a b"], { encoding: "utf8" });
    expect(run(checkedLine(NEW_JOB, script))).toEqual({ status: 0, stdout });
    expect(run(checkedLine({ detectBash: true }, script))).toEqual({ status: 0, stdout });
  });

  it.for(FAILING)("ends at the crash of %j", (script) => {
    expect(run(checkedLine(NEW_JOB, `[[ a ]]; ${script}`))).toEqual({ status: 42, stdout: "" });
  });

  it.for(PASSING)("goes on in %j", (script) => {
    expect(run(checkedLine(NEW_JOB, `[[ a ]]; ${script}`))).toEqual({ status: 0, stdout: "on\n" });
  });

  it("runs in /bin/sh where there is no bash", () => {
    const script = 'echo {a,b} "$@"';
    expect(run(checkedLine(NEW_JOB, script), { PATH: "/none" })).toEqual(run(script));
  });

  it("stays in /bin/sh for a job without detectBash", () => {
    expect(checkedLine({}, "echo {a,b}")).toBe("echo {a,b}");
  });
});

it("keeps the echo and the braces of /bin/sh in a command with a pipe", () => {
  const print = (line: string): string => spawnSync("/bin/sh", ["-c", line], { encoding: "utf8" }).stdout;
  const script = String.raw`echo -n 'a\tb' {c,d} | cat`;
  expect(print(failFast(script, { failFast: true }))).toBe(print(script));
});

it.for(["&>/dev/null", "&>> /dev/null"])("waits for a command with %s, and has its exit code", (redirect) => {
  const line = checkedLine({}, `sh -c 'echo "&>" >&2; exit 42'${redirect}`);
  expect(spawnSync("/bin/sh", ["-c", line], { encoding: "utf8" })).toMatchObject({ status: 42, stderr: "" });
});

it("notices a crash inside $(...) in bash too", () => {
  const script = `f() { ${CRASH}; echo old; }; a=$(f); echo "$a $RANDOM"`;
  expect(spawnSync("/bin/sh", ["-c", failFast(script, { failFast: true, detectBash: true })]).status).toBe(
    42,
  );
});

it("leaves a single command, the optional folder and a job without failFast as they are", () => {
  expect(checkedLine({ failFast: true }, "A=1 train 'a; b' >log")).toBe("A=1 train 'a; b' >log");
  expect(checkedLine({ failFast: true }, "cd '/a' 2>/dev/null; a; b")).toBe(
    "cd '/a' 2>/dev/null; set -e; a; b",
  );
  expect(checkedLine({ failFast: true }, "cd a && train")).toBe("set -e; cd a && train");
  expect(checkedLine({}, "a | b; c")).toBe("a | b; c");
});
