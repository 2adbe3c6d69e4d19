import { expect, it } from "vitest";
import { resolveJob } from "../../../../jobfile/references/resolve-job.ts";
import { describeFault } from "../../../../model/fault.ts";
import { parseEnvFile } from "./parse-env-file.ts";

const shell: Readonly<Record<string, string>> = { BASE: "/data", HOME: "/ada", E: "", word: "set" };

/** The value of A, or the refusal. */
function read(text: string): string {
  const file = parseEnvFile(text, { path: ".env", earlier: new Map(), shell });
  if (file.kind === "fault") return `.env, line ${file.line}: ${file.reason}`;
  const resolved = resolveJob(
    { secrets: [...file.values.keys()] },
    { shell: (name) => shell[name], given: file.values, listPoolVariables: () => [] },
  );
  return resolved.kind === "job"
    ? (resolved.secretValues.get("A") ?? "")
    : resolved.faults.map(describeFault).join();
}

it.each([
  ["\uFEFF# note\r\n\r\n  export A = 1 \r\n", "1"],
  ["A=a#b=c d # note", "a#b=c d"],
  ["A= # note", ""],
  ["A=#1", "#1"],
  ["A=1\nA=2", "2"],
  [String.raw`A="x \"y\"\n\$HOME \${E}" # note`, 'x "y"\n$HOME ${E}'],
  ["A='${HOME}\n\\n $$ ~'", "${HOME}\n\\n $$ ~"],
  [String.raw`A=C:\new`, String.raw`C:\new`],
  ["A=it's", "it's"],
  ["A=-Xmx1g -Dlevel=2", "-Xmx1g -Dlevel=2"],
  ['A="~/c"', "~/c"],
  ["A=pa$1$", "pa$1$"],
  [String.raw`A="pa\$sword"`, "pa$sword"],
  ["A=$BASE/x", "/data/x"],
  ["B=${BASE}/b\nA=${B}:${C:-c}", "/data/b:c"],
  ["A=${A:-$BASE/runs}", "/data/runs"],
  ["A=${X:-${Y:-${BASE}}/cache}}", "/data/cache}"],
  ["A=${X-x}${E-e}${E:-f}", "xf"],
  ["A=1\nA=${A}2\nA=${A}3", "123"],
  ["A=${B:-below}\nB=1", "below"],
  ["HOME\nA=${HOME}", "/ada"],
  ["A=${HOME}/cache", "${HOME}/cache"],
])("reads %j", (text, value) => {
  expect(read(text)).toBe(value);
});

it.each([
  ["A=1\nhf secret\nB=2", 2, "give NAME=VALUE"],
  ['A="secret\nB=2', 1, "give NAME=VALUE"],
  ["B='\n'\nA='secret'x", 3, "give NAME=VALUE"],
  [`A=secret\n${"A=${A}${A}\n".repeat(40)}`, 16, "insert too much"],
  ["A: secret", 1, "give NAME=VALUE"],
  ["secret", 1, "no variable of that name"],
  ["HF_TOKEN", 1, "no variable HF_TOKEN"],
  ["A=${UNSET}/secret", 1, "${UNSET}, which is not set"],
  ["A=$UNSET/secret", 1, "single quotes"],
  ["A=secret$word", 1, "${word} for the variable"],
  ["A=$secret/ck", 1, "single quotes"],
  ['A="$X/secret"', 1, "single quotes"],
  ["A=/secret_$SLURM_JOB_ID/ck", 1, "single quotes"],
  [String.raw`A=secret\#c\ d`, 1, "a backslash"],
  ['A=secret"def"', 1, "quotes inside"],
  ["A=secret'def'", 1, "quotes inside"],
  ["A=${BASE%secret}", 1, "begins no reference"],
  ["export A=secret B=2", 1, "a line of its own"],
  ["A=~/secret", 1, "write ${HOME}"],
  ["A=secret:~/x", 1, "write ${HOME}"],
  ["A=$(secret)", 1, "a command"],
  ['A="`secret`"', 1, "a command"],
  ["A=pa$$secret", 1, "each $ once"],
  [String.raw`A=\$secret`, 1, "outside double quotes"],
  ['A=${X:-"secret"}', 1, "quotes in a default"],
  ["A=“secret”", 1, "curly quotes"],
])("refuses %j without quoting it", (text, line, reason) => {
  const refusal = read(text);
  expect(refusal).toContain(`.env, line ${line}: `);
  expect(refusal).toContain(reason);
  expect(refusal).not.toContain("secret");
});
