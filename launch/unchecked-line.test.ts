import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { findUncheckedLine } from "./unchecked-line.ts";

it.each([
  ["false\necho done", 1],
  ["#!/bin/bash -e\n# set -e\n\nfalse\ntrue", 4],
  ["set -ux -o pipefail\nfalse\ntrue", 2],
  ["echo 'set -e'\nfalse \\\n a\ntrue", 2],
  ["echo a &&\n false\ntrue", 1],
  ["false\nset -e\ntrue", 1],
  ["false\nexit 0", 1],
  ["A=$(false)\ntrue", 1],
  ["A=1 false\ntrue", 1],
  ["false <<END\na\nEND\ntrue", 1],
  ["if true; then\n false\nfi\ntrue", 2],
  ["for a in false true; do\n $a\ndone", 2],
  ["bash -c 'false\ntrue'", 1],
])("finds the failure that bash passes over in %j", (script, line) => {
  expect(spawnSync("bash", ["-c", script]).status).toBe(0);
  expect(findUncheckedLine(script)).toBe(line);
});

it.each([
  "a; b",
  "# it's so\na\n#\n\n# end\n",
  "a \\\n --b \\\n --c",
  "a && # why\n b |\n c ||\n d",
  "a \\\n && b",
  "python - <<'END'\na\nb\nEND\n",
  "a <<END || exit\nb\nEND\nc",
  "python -c 'a\nb' \"c\nd\"",
  "a $(\nb\n)",
  "set -e\na\nb",
  "set -x -euo pipefail\na\nb",
  "set -o errexit; a\nb",
  "set +e\na\nb",
  "bash -ec 'a\nb'",
  "export A=1\nB='c d'\nC=(\n1\n)\necho e\na",
  "a || exit\nb || true\nc",
  "a || {\n b\n exit 1\n}\nc",
  "a &\nb",
  'a\ncode=$?\necho "$code"\nexit "$code"',
  "if a && b\nthen\n c\nelif d; then\n e\nelse\n f\nfi",
  "case $1 in\n a) b ;;\n *)\n c\n ;;\nesac",
  "f() {\n a\n}\nf",
  "until a; do\n sleep 1\ndone\nb",
  "(\n a\n) >log",
  "a\nb\nexit 1",
])("finds none in %j", (script) => {
  expect(findUncheckedLine(script)).toBeNull();
});
