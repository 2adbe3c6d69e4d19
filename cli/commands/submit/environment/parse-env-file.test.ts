import { expect, it } from "vitest";
import { parseEnvFile } from "./parse-env-file.ts";

const parse = (text: string) => parseEnvFile(text, (name) => ({ HOME: "/ada" })[name]);

it.each([
  ["\uFEFF# note\r\n\r\n  export A = 1 \r\n", "1"],
  ["A=a#b=c d # note", "a#b=c d"],
  ["A= # note", ""],
  ["A=#1", "#1"],
  ["A=1\nA=2", "2"],
  [String.raw`A="x \"y\"\n\$HOME" # note`, 'x "y"\n$HOME'],
  ["A='${HOME}\n\\n'", "${HOME}\n\\n"],
  [String.raw`A=C:\new`, String.raw`C:\new`],
  ["A=it's", "it's"],
  ["A=pa$$word$x", "pa$$word$x"],
  ["B=${HOME}/b\nA=${B}:${C:-c}", "/ada/b:c"],
  ["HOME\nA=${HOME}", "/ada"],
])("reads %j", (text, value) => {
  const read = parse(text);
  expect(read.kind === "variables" && read.values.get("A")).toBe(value);
});

it.each([
  ["A=1\nhf secret\nB=2", 2, "give NAME=VALUE"],
  ['A="secret\nB=2', 1, "give NAME=VALUE"],
  ["\nA='secret'x", 2, "give NAME=VALUE"],
  [`A=secret\n${"A=${A}${A}\n".repeat(40)}`, expect.any(Number), "the limit"],
  ["A: secret", 1, "give NAME=VALUE"],
  ["secret", 1, "set neither above nor in your environment"],
  ["A=$HOME/secret", 1, "write ${HOME}"],
])("refuses %j without quoting it", (text, line, reason) => {
  expect(parse(text)).toEqual({ kind: "fault", line, reason: expect.stringContaining(reason) });
  expect(JSON.stringify(parse(text))).not.toContain("secret");
});
