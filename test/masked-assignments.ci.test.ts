import { expect, it } from "vitest";
import { runLine } from "../launch/run-line.fixture.ts";
import { listMaskedValues } from "../model/secrets/masked-values.ts";
import { Mask } from "../runtime/mask.ts";

it.for([
  "echo : >env.sh; source ./env.sh && TOKEN=hunter2-long CRASH; echo on",
  "(cd . && env TOKEN=hunter2-long CRASH; :); :",
  "TOKEN='hunter2 long' sh -c 'kill -USR1 $$'; :",
  `f() { env "TOKEN=hunter2 long" CRASH; :; }; f & wait $!`,
  "(TOKEN=hunter2-long$(echo   a) CRASH; :); :",
  "(TOKEN=$'hunter2-long' CRASH; :); :",
  "(env TOKEN=hunter2-long:~ CRASH; :); :",
  "bash -c 'TOKEN=hunter2-long sh -c \"kill -KILL \\$\\$\"; exit'",
  "source ./env.sh; TOKEN=hunter2-long train )",
  'set -x; export TOKEN="hunter2-long"; :',
  'set -x; export TOKEN="hunter2 long"; :',
  "set -x; TOKEN='hunter2-long' true; :",
  'set -x; env TOKEN="hunter2-long" true; :',
])("the value that bash prints in %j is masked for other users", (typed) => {
  const commandLine = typed.replace("CRASH", () => "sh -c 'kill -KILL $$'");
  const { stderr } = runLine(commandLine);
  const { others } = listMaskedValues(
    { environment: [], toolkit: { kind: "customToolkit", commandLine } },
    () => [],
  );
  expect(stderr).toContain("hunter2");
  expect(new Mask(others).text(stderr)).not.toContain("hunter2");
});
