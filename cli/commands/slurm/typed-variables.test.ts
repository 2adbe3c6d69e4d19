import { expect, it } from "vitest";
import { parseEnvFile } from "../submit/environment/parse-env-file.ts";
import { resolveTypedVariables } from "./typed-variables.ts";

const environment = { KEY_OF_MINE: "long value", HOME: "/ada" };

function resolve(envFile: string, options: Readonly<Record<string, string>>) {
  const file = parseEnvFile(envFile, { path: ".env", earlier: new Map(), shell: environment });
  if (file.kind === "fault") throw new Error(file.reason);
  const variables = resolveTypedVariables(
    { environment, envFiles: { paths: [], values: file.values } },
    Object.entries(options).map(([name, value]) => ({ name, value })),
  );
  return Object.fromEntries(variables.map(({ name, value }) => [name, value]));
}

it("names the variables that any other job would have as secrets", () => {
  expect(resolve("HOOK=hush\nCACHE=${HOME}/c", { MODEL: "gpt", AUTH: "Bearer ${KEY_OF_MINE}" })).toEqual({
    HOOK: "hush",
    CACHE: "/ada/c",
    MODEL: "gpt",
    AUTH: "Bearer long value",
    MASKED_KEY_OF_MINE: "long value",
    SBATCH_SCRIPT_GIVEN: "HOOK CACHE AUTH MASKED_KEY_OF_MINE",
  });
});

it("adds nothing to plain variables", () => {
  expect(resolve("", { MODEL: "gpt" })).toEqual({ MODEL: "gpt" });
});
