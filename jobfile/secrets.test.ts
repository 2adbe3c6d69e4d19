import { expect, it } from "vitest";
import { describeFault } from "../model/fault.ts";
import { REGISTRY_PASSWORD } from "../model/secrets/secret.ts";
import { parseJobFile } from "./parse-job-file.ts";
import { parsePoolFile } from "./pool-file.ts";
import { parseSweepFile } from "./sweep/sweep-file.ts";
import { resolve } from "./resolve.ts";

const toolkit = "customToolkitSettings: {commandLine: a}";

function parsed(text: string) {
  const found = parseJobFile(text);
  if (found.kind === "faults") throw new Error(found.faults.map(describeFault).join("\n"));
  return found;
}

it.each([
  ["a map", `secrets: {HF_TOKEN: , KEY: hunter2}\n${toolkit}`],
  ["a list", `secrets: [{name: HF_TOKEN}, {name: KEY, value: hunter2}]\n${toolkit}`],
])("reads secrets from %s, and keeps their values out of the job", (_, text) => {
  const { job, secretValues } = parsed(text);
  expect(secretValues).toEqual(new Map([["KEY", "hunter2"]]));
  expect(JSON.stringify([job, resolve(job)])).not.toContain("hunter2");
  const again = parsed(JSON.stringify(job));
  expect(again.job).toEqual(job);
  expect(again.job.secrets).toEqual([{ name: "HF_TOKEN" }, { name: "KEY" }]);
});

it("keeps the password of an image's registry out of the job too", () => {
  const credentials = "{username: ann, password: hunter2}";
  const { job, secretValues } = parsed(
    `{${toolkit}, containerSettings: {imageSourceRegistry: {image: i, credentials: ${credentials}}}}`,
  );
  expect(secretValues).toEqual(new Map([[REGISTRY_PASSWORD, "hunter2"]]));
  expect(resolve(job).container).toEqual({
    image: "i",
    checksTag: true,
    login: { username: "ann", password: { kept: "REGISTRY_PASSWORD" } },
  });
  expect(parsed(JSON.stringify(job)).job).toEqual(job);
});

it.each([
  ["secrets: {A: b}\nenvironmentVariables: {A: c}", 'secrets.A: found "A"; allowed: a unique value'],
  ["secrets: {GPUMESH_A: b}", "secrets.GPUMESH_A: found this name"],
  ['secrets: {A: "7331\\0"}', "secrets.A: found a value (not shown)"],
  [
    "containerSettings: {imageSourceRegistry: {image: i, credentials: {username: a, password: b, secret: c}}}",
    "containerSettings.imageSourceRegistry.credentials: found password and secret",
  ],
  ["secrets: {__proto__: a}", "secrets.__proto__: found this name"],
  [
    "secrets: [{name: A, value: b, valueSecretReference: {sourceVault: {id: c}, secretUrl: 'https://v/secrets/d'}}]",
    "secrets[0]: found value and valueSecretReference",
  ],
])("refuses %s", (text, start) => {
  const found = parseJobFile(`${text}\n${toolkit}`);
  const faults = found.kind === "faults" ? found.faults.map(describeFault) : [];
  expect(faults.map((fault) => fault.slice(0, start.length))).toEqual([start]);
});

it("lets a secret have another name than its variable, also in a key vault", () => {
  const { job } = parsed(`{${toolkit}, secrets: {A: {secret: team-a}, B: }}`);
  expect(resolve(job).secrets).toEqual([
    { name: "A", kept: "team-a" },
    { name: "B", kept: "B" },
  ]);
  const reference = "{sourceVault: {id: /v}, secretUrl: 'https://v.vault.azure.net/secrets/ngc-key/1f'}";
  const credentials = `{username: ann, passwordSecretReference: ${reference}}`;
  const old = parsed(`{properties: {nodeCount: 1, stdOutErrPathPrefix: /l, ${toolkit},
    secrets: [{name: A, valueSecretReference: ${reference}}],
    containerSettings: {imageSourceRegistry: {image: i, credentials: ${credentials}}}}}`);
  expect(resolve(old.job)).toMatchObject({
    secrets: [{ name: "A", kept: "ngc-key" }],
    container: { login: { username: "ann", password: { kept: "ngc-key" } } },
  });
});

it("lets sweeps and pools use only secrets of the mesh, because their files are kept or shown", () => {
  const sweepWith = (secrets: string) =>
    parseSweepFile(`{name: s, parameters: {X: {values: [1]}}, job: {${toolkit}, secrets: ${secrets}}}`);
  const [good, bad] = [sweepWith("{A: }"), sweepWith("{A: hunter2}")];
  expect(good.kind === "sweep" && good.trial(0)).toMatchObject({
    spec: { secrets: [{ name: "A", kept: "A" }] },
  });
  expect(bad.kind === "sweep" && bad.trial(0)).toMatchObject({
    faults: [{ path: "job.secrets.A", found: 'a value (not shown) with {"X":1}' }],
  });
  const poolWith = (secrets: string) => parsePoolFile(`{setupTask: {commandLine: a, secrets: ${secrets}}}`);
  expect(poolWith("{A: {secret: b}}")).toMatchObject({ setupTask: { secrets: [{ name: "A", kept: "b" }] } });
  expect(poolWith("[{name: A, value: hunter2}]")).toMatchObject({
    faults: [{ path: "setupTask.secrets.A", found: "a value (not shown)" }],
  });
});
