import { expect, it } from "vitest";
import { failFast } from "./fail-fast.ts";

it.each(["a && b", "a &&\n b", "a \\\n && b # it's so"])("checks the exit code of %j", (line) => {
  expect(failFast(`${line}\nc`)).toBe(`set -e; ${line}\n(exit $?)\nc`);
});

it.each([
  "[ -e a ] && b\nc",
  "if a && b\nthen c; fi",
  "echo 'a && b\nc'\n",
  "cat <<'END'\na && b\nEND\nc",
  "case a in\na) b && c ;;\nesac",
  "a # b && c\nd",
])("adds no check to %j", (script) => {
  expect(failFast(script)).toBe(`set -e; ${script}`);
});
