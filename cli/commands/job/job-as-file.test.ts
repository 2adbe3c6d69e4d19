import { expect, it } from "vitest";
import { parseJobFile } from "../../../jobfile/parse-job-file.ts";
import { resolve } from "../../../jobfile/resolve.ts";
import { printAsFile } from "./job-as-file.ts";

function specOf(file: string) {
  const parsed = parseJobFile(file);
  if (parsed.kind === "faults") throw new Error(JSON.stringify(parsed.faults));
  return resolve(parsed.job);
}

it("a copy of another user's job asks for the masked values, and does not run with stars", async () => {
  const masked = { name: "a", command: "DATA=******** train '********'", env: { OUT: "********", LR: "1" } };
  const mesh = { pools: async () => [] } as never;
  const copy = specOf(await printAsFile(mesh, specOf(JSON.stringify(masked)), null));
  expect(copy).toMatchObject({
    toolkit: { commandLine: "DATA=${VALUE_OF_DATA:?} train '********'" },
    environment: [{ name: "LR", value: "1" }],
    secrets: [{ name: "OUT" }],
  });
});

it("a copy asks for each masked assignment under a name that neither the job nor its node sets", async () => {
  const command = "LR=0.1; LR=********; LR=********; export PATH=********; ARGS+=********";
  const mesh = { pools: async () => [] } as never;
  const copy = specOf(await printAsFile(mesh, specOf(JSON.stringify({ name: "a", command })), null));
  expect(copy.toolkit).toMatchObject({
    commandLine:
      "LR=0.1; LR=${VALUE_OF_LR:?}; LR=${VALUE_2_OF_LR:?}; export PATH=${VALUE_OF_PATH:?}; ARGS+=${VALUE_OF_ARGS:?}",
  });
});
