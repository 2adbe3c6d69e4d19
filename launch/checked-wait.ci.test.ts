import { beforeEach, describe, expect, it } from "vitest";
import { ALL_MACHINES, runLine, skipWithout } from "./run-line.fixture.ts";

const CRASH = "sh -c 'exit 42'";
const LATE_CRASH = "sh -c 'sleep 0.2; exit 42'";
const WORKER = "run() { sleep 20 & pid=$!; sleep 0.2; kill $pid; return $1; }";
const TERMINATED = "sh -c 'kill $$'";
const KILLED = "sh -c 'kill -KILL $$'";
const UNTIL_UP = "until [ -e up ]; do sleep 0.01; done";
/** A server that has an error code when it is asked to stop. */
const SERVER = `sh -c 'trap "exit 42" TERM USR1; : >up; while :; do sleep 0.01; done' & pid=$!; ${UNTIL_UP}`;
const UNTIL_GONE = "while kill -0 $pid 2>/dev/null; do sleep 0.01; done";

describe.for(ALL_MACHINES)("on a machine %s", (machine) => {
  beforeEach((context) => skipWithout(machine, context));

  it.for([
    [`${TERMINATED} & wait $!; echo on`, 143],
    [`pkill -0 $$; ${TERMINATED} & wait $!; echo on`, 143],
    [`sleep 20 & pid=$!; ${TERMINATED} & kill $pid; wait $!; echo on`, 143],
    [`${CRASH} & pid=$!; ${UNTIL_GONE}; kill $pid || true; wait $pid; echo on`, 42],
    [`${SERVER}; kill -USR1 $pid; wait $pid; echo on`, 42],
    [`${SERVER}; kill $pid; wait $pid; code=$?; exit $code`, 42],
    [`trap 'kill $pid' TERM; ${SERVER}; kill $$; wait $pid`, 42],
  ] as const)("wait has the child's exit code in %j", ([script, status]) => {
    expect(runLine(script, { machine })).toMatchObject({ status, stdout: "" });
  });

  it.for([
    "true & true & wait; echo on",
    "wait; echo on",
    "sleep 20 & pkill $!; wait; echo on",
    "sleep 20 & pkill -9 $!; wait; echo on",
    "sleep 20 & if ! pkill $!; then echo off; fi; wait; echo on",
    "true & wait; sleep 20 & trap 'pkill $!; wait; echo on' EXIT",
    "sleep 20 & xargs kill <<END\n$!\nEND\nwait; echo on",
    `${SERVER}; kill $pid; wait; echo on`,
    `${SERVER}; pkill $pid; wait; echo on`,
    `${SERVER}; echo $pid | xargs kill; wait; echo on`,
    `${SERVER}; (kill $pid); wait; echo on`,
    `${SERVER}; stop() { kill $pid; }; (stop); wait; echo on`,
    "sleep 20 & pid=$!; stop() { kill $pid; }; stop & wait; echo on",
    "start() { sleep 20 & pid=$!; }; start && true && pkill $pid; wait; echo on",
    "start() { sleep 20 & pid=$!; }; start && false || echo $pid | xargs kill; wait; echo on",
    `${SERVER}; stop() { if true; then pkill $pid; fi; }; stop; wait; echo on`,
    `sleep 20 & ${CRASH} || pkill -$(($? - 27)) $!; wait; echo on`,
    `${SERVER}; trap 'pkill $pid; wait; echo on' EXIT`,
    `{ ${UNTIL_UP}; pkill $(cat pid); } & sleep 20 & echo $! >pid; : >up; wait; echo on`,
    `{ sh -c 'echo $$ >pid; : >up; exec sleep 20'; exit; } & ${UNTIL_UP}; kill $(cat pid); wait; echo on`,
    "sleep 20 & kill -HUP $!; wait; echo on",
    `true & pid=$!; ${UNTIL_GONE}; jobs >list; true & wait; echo on`,
    "true & pid=$!; wait; if wait $pid; then echo on; else echo off; fi",
    `${CRASH} & pid=$!; wait || true; true & wait; wait $pid || [ $? != 42 ] || echo on`,
    `set +e; ${CRASH} & pid=$!; wait; wait $pid; [ $? = 42 ] && echo on`,
    `set +e; trap 'kill $pid' TERM; ${SERVER}; kill $$ & wait $pid; wait $pid; [ $? = 42 ] && echo on`,
    "set +e; trap : TERM; sleep 20 & pid=$!; while kill $$; do sleep 0.05; done & wait; kill $! $pid; echo on",
    `${CRASH} & wait $! || true; wait; echo on`,
    `${CRASH} & wait || true; true & wait; echo on`,
    `${CRASH} || true & wait; echo on`,
    `set +e; ${CRASH} & wait && echo on`,
    `${CRASH} & (true & wait); echo on`,
    "set -u; IFS=,; true & true & wait; echo on",
    "for a in 1 2; do case $a in 1) true & ;; *) { true &} ;; esac; done; true&wait; echo on",
    "cat <<END &\non\nEND\nwait",
    "sleep 20 & kill $!; if wait $!; then echo off; else echo on; fi",
    "sleep 20 & kill $!; wait $! || echo on",
    "trap 'echo on; kill $pid; exit 0' TERM; sleep 20 & pid=$!; kill $$ & wait",
  ])("%j goes on", (script) => {
    expect(runLine(script, { machine })).toMatchObject({ status: 0, stdout: "on\n" });
  });

  it.for([
    ['for code in 0 42 0; do sh -c "exit $code" & done; wait; echo on', 42],
    [`${CRASH} & pid=$!; ${UNTIL_GONE}; true & wait`, 42],
    [`${CRASH} & a=$!; true & wait $a $!; echo on`, 42],
    [`start() { ${CRASH} & }; start; (true & wait); wait; echo on`, 42],
    [`(${CRASH} & wait); echo on`, 42],
    [`${CRASH} & sleep 20 & kill $!; wait; echo on`, 42],
    [`${TERMINATED} & wait; echo on`, 143],
    [`${KILLED} & pid=$!; ${UNTIL_GONE}; wait; echo on`, 137],
    [`trap 'kill $(jobs -p) 2>/dev/null || true' EXIT; ${KILLED} & wait; echo on`, 137],
    [`${KILLED} & trap 'pkill $! 2>/dev/null || true' EXIT; wait; echo on`, 137],
    [`sleep 20 & pid=$!; ${KILLED} & kill $pid; wait; echo on`, 137],
    [`sleep 20 & pkill $!; ${KILLED} & wait; echo on`, 137],
    [`${CRASH} & pid=$!; ${UNTIL_GONE}; sleep 20 & pkill $!; wait; echo on`, 42],
    [`${LATE_CRASH} & wait || { pkill -CONT $$; exit 1; }; echo on`, 1],
    [`${LATE_CRASH} & if false; then pkill -CONT $$; fi; false && pkill -CONT $$ || true; wait; echo on`, 42],
    [`${WORKER}; run 42 & run 0 & wait; echo on`, 42],
    [`for code in 42 0; do (sleep 20 & sleep 0.2; kill $!; exit $code) & done; wait; echo on`, 42],
    [`(${LATE_CRASH} & sleep 20 & kill $!; wait) & wait; echo on`, 42],
    ["no-such-program & wait; echo on", 127],
  ] as const)("wait notices the crash in %j", ([script, status]) => {
    expect(runLine(script, { machine })).toMatchObject({ status, stdout: "" });
  });

  it("wait says that it passes over a stopped child, and its advice works", () => {
    const stop = "sleep 20 & kill $!; wait $!";
    expect(runLine(stop, { machine }).stderr).toContain("wait PID || exit");
    expect(runLine(`${stop} || exit; echo on`, { machine })).toMatchObject({ status: 143, stdout: "" });
  });

  it("wait lets the other children finish before it fails", () => {
    const script = `${CRASH} & pid=$!; { ${UNTIL_GONE}; sleep 0.1; : >done; } & wait || [ ! -e done ] || echo on`;
    expect(runLine(script, { machine }).stdout).toBe("on\n");
  });

  it.for([
    "sleep 20 & pid=$!; kill $pid; wait $pid; echo on",
    "sleep 20 & kill -9 $! && wait $!; echo on",
    "sleep 20 & a=$!; sleep 20 & kill -s TERM $a $!; wait $a $!; echo on",
    `${SERVER}; kill $pid; wait $pid; echo on`,
  ])("wait passes over the child that %j has stopped", (script) => {
    expect(runLine(script, { machine })).toMatchObject({ status: 0, stdout: "on\n" });
  });
});

it.for([
  "for a in 1 2 3; do true & [ $a = 1 ] || wait -n || [ $? = 127 ]; done; wait; echo on",
  "sleep 20 >/dev/null 2>&1 & pid=$!; disown; wait; kill $pid; echo on",
  "sleep 20 & kill $(jobs -p); wait; echo on",
  // bash's `wait -n` misses a child that has ended before it, so this one ends once its parent waits.
  `sh -c 'until grep -q sleeping /proc/$PPID/status; do :; done; exit 42' & wait -n || true; true & wait; echo on`,
  "sleep 20 & kill %1; wait %1; echo on",
  `sleep 20 & pid=$!; kill %1; ${UNTIL_GONE}; wait %1; echo on`,
  'pids=(); for a in 1 2; do true & pids+=($!); done; wait "${pids[@]}"; echo on',
])("bash goes on in %j", (script) => {
  expect(runLine(script)).toMatchObject({ status: 0, stdout: "on\n" });
});

it.for([
  "if [ ${PIPESTATUS[0]} -ne 0 ]; then pkill $!; echo on; fi",
  "[ ${PIPESTATUS[0]} -eq 0 ] || { pkill $!; echo on; }",
  "pkill -$((${PIPESTATUS[0]} - 42)) $!; pkill $!; echo on",
  "([ ${PIPESTATUS[0]} -eq 0 ] || { pkill -CONT $!; echo on; }); pkill $!",
])("PIPESTATUS is that of the pipe before %j", (script) => {
  expect(runLine(`sleep 2 & ${CRASH} | cat; ${script}; wait`)).toMatchObject({ status: 0, stdout: "on\n" });
});

it("a failure that wait -n has reported excuses no second one", () => {
  const script = `${CRASH} & wait -n || true; ${CRASH} & wait; echo on`;
  expect(runLine(script)).toMatchObject({ status: 42, stdout: "" });
});

it.for([{ failFast: true }, { commandShell: "bash" }] as const)(
  "a job with only %j has the shell's wait",
  (spec) => {
    expect(runLine(`${CRASH} & wait; echo on`, { spec })).toMatchObject({ status: 0, stdout: "on\n" });
  },
);
