import { expect, it } from "vitest";
import type { Cli } from "../../cli.ts";
import { withCallerValues, type CommonFlags } from "./common-options.ts";
import { parseStorage } from "./storage-options.ts";

const aws = { AWS_ACCESS_KEY_ID: "ann", AWS_ENDPOINT_URL: "http://store", AWS_DEFAULT_REGION: "fr-par" };

function complete(environment: object, flags: object) {
  let said = "";
  const cli = { environment, stderr: { write: (text: string) => (said += text) } } as unknown as Cli;
  return { flags: withCallerValues(cli, flags as CommonFlags), said };
}

it.each([
  ["s3://b", ",user=ann,endpoint=http://store,region=fr-par,secret=AWS_SECRET_ACCESS_KEY"],
  ["s3://b,user=bob,secret=KEY", ",endpoint=http://store,region=fr-par"],
  ["s3://b,region=auto,endpoint=http://other", ",user=ann,secret=AWS_SECRET_ACCESS_KEY"],
  ["s3://b,identity=true", ""],
  ["gs://b", ""],
])("%s gets the same from AWS's variables as an export, a resume and a volume", (typed, added) => {
  const uses = (word: string) => ({ export: word, resumeFrom: word, volume: [`in=${word}`] });
  expect(complete(aws, uses(typed)).flags).toEqual(uses(typed + added));
});

it("a temporary key is refused with the reason, and a public bucket is still read", () => {
  const temporary = { AWS_ACCESS_KEY_ID: "ann", AWS_SESSION_TOKEN: "token" };
  for (const flags of [{ export: "s3://b" }, { volume: ["in=s3://b,user=ann,secret=KEY"] }])
    expect(() => complete(temporary, flags)).toThrow("AWS_SESSION_TOKEN");
  expect(complete(temporary, { export: "s3://b,user=bob,secret=KEY" }).said).toBe("");
  const flags = { volume: ["in=s3://public"] };
  expect(complete(temporary, flags)).toEqual({ flags, said: expect.stringContaining("AWS_SESSION_TOKEN") });
});

it.each([
  ["--export", "s3://b/x,regoin=eu", "regoin"],
  ["--export", "s3://b/lr=1,regoin=eu", "regoin"],
  ["--export", "s3://b/x,options=ro", "options"],
  ["--export", "s3://b/x,endpont=http://store/", "endpont"],
  ["--resume-from", "gs://b,every=1h", "every"],
  ["--volume", "s3://b,endpoint=http://store,readonly=true", "readonly"],
] as const)("%s %s is refused", (option, word, field) => {
  expect(() => parseStorage(word, option)).toThrow(`${option} has no field "${field}"`);
});

it.each([
  ["s3://b/lr=1,seed=2/,region=eu", { url: "s3://b/lr=1,seed=2/", region: "eu" }],
  ["s3://b/lr=1,seed=2", { url: "s3://b/lr=1,seed=2" }],
  ["/runs/lr=1,seed=2", { url: "/runs/lr=1,seed=2" }],
  ["nfs://s/e,options=vers=4.2,nconnect=8", { url: "nfs://s/e", options: "vers=4.2,nconnect=8" }],
])("%s keeps its commas", (word, fields) => {
  expect(parseStorage(word, "--volume")).toEqual(fields);
});
