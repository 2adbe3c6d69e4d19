import { beforeEach, describe, expect, it } from "vitest";
import { ALL_MACHINES, runLine, skipWithout } from "./run-line.fixture.ts";

const message = (step: string, line: number): string =>
  `gpumesh: the step "${step}" in line ${line} failed; to go on after it, end it with || true\n`;

describe.for(ALL_MACHINES)("on a machine %s", (machine) => {
  beforeEach((context) => skipWithout(machine, context));

  it.for([
    ["true\nfalse\necho on", "false", 2],
    ["true; grep -q 'a %s' /dev/null; echo on", "grep -q 'a %s' /dev/null", 1],
    ["false && export ATTN=flash\necho on", "false && export ATTN=...", 1],
    ["ARG=$([ -f last.pt ] && echo --resume)\necho on", "ARG=...", 1],
    ["for a in 1 2; do\n  true\n  [ $a = 1 ]\ndone", "[ $a = 1 ]", 3],
    ["if true; then (true; false); fi; echo on", "(true; false)", 1],
    ["main() { false; echo on; }\nmain", "main", 2],
    ["false & wait", "wait", 1],
    ["sh <<END\nfalse\nEND\necho on", "sh <<END", 1],
    ["A=hunter2 env 'B=hunter2' \\\n  sh -c 'C=hunter2; false'; echo on", "A=... env 'B=... sh -c 'C=...", 1],
    [`false ${"a".repeat(100)}; echo on`, `false ${"a".repeat(54)}...`, 1],
  ] as const)("%j names its failed step", ([script, step, line]) => {
    expect(runLine(script, { machine })).toEqual({ status: 1, stdout: "", stderr: message(step, line) });
  });

  it.for(["while read a; do :; done <missing", "{ :; } >missing/log"])(
    "names %j for its redirection",
    (step, { skip }) => {
      skip(machine === "with only BusyBox", "its set -e goes on after such a redirection");
      expect(runLine(`true\n${step}\necho on`, { machine }).stderr).toContain(message(step, 2));
    },
  );

  it.for([
    ["true; false", 1],
    ["false || exit 3; echo on", 3],
    ["false || true; true", 0],
    ["set +e; false; true", 0],
    ["if false; then :; fi; ! true; true", 0],
    ["a=$(false) || true; (false) & true", 0],
    ["false; code=$?; exit $code", 1],
  ] as const)("%j names no step", ([script, status]) => {
    expect(runLine(script, { machine })).toEqual({ status, stdout: "", stderr: "" });
  });
});

it("names a pipe once", () => {
  expect(runLine("echo a >/dev/null\nenv | grep WANDB\necho on").stderr).toBe(message("env | grep WANDB", 2));
});

it("leaves a command its own traps", () => {
  expect(runLine("trap 'echo own' ERR; (false); echo on").stdout).toBe("own\n");
  expect(runLine("trap 'echo own $?' EXIT; false; echo on")).toEqual({
    status: 1,
    stdout: "own 1\n",
    stderr: message("false", 1),
  });
});

it("runs a command of very many steps", () => {
  expect(runLine(`${":\n".repeat(16_000)}echo on`)).toMatchObject({ status: 0, stdout: "on\n" });
});
