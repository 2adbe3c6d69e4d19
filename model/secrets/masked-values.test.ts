import { expect, it } from "vitest";
import { listMaskedValues } from "./masked-values.ts";

function list(hidden: Readonly<Record<string, string>>) {
  const secrets = Object.entries(hidden).map(([name, sealed]) => ({ name, sealed }));
  const environment = [
    { name: "API_KEY", value: "plain key" },
    { name: "LR", value: "0.0001" },
  ];
  return listMaskedValues({ environment, secrets: [...secrets, { name: "A", kept: "stored" }] }, (secret) => [
    "kept" in secret ? secret.kept : secret.sealed,
  ]);
}

const HIDDEN = { HF_TOKEN: "token", HOME: "/home/ann", DB: "postgres://ann:password@db" };

it("credentials are told by their names, by being stored in the mesh, and by their place in a URL", () => {
  expect(list(HIDDEN)).toEqual({
    credentials: ["token", "stored", "plain key", "password"],
    others: ["/home/ann", HIDDEN.DB],
  });
});

it("of a batch script's variables only the credentials are masked", () => {
  expect(list({ ...HIDDEN, SBATCH_SCRIPT_0: "#!/bin/sh" })).toEqual({ ...list(HIDDEN), others: [] });
});

it("the variables that were given to a batch script are masked as in any job", () => {
  const script = { ...HIDDEN, SBATCH_SCRIPT_0: "#!/bin/sh", SBATCH_SCRIPT_GIVEN: "DB HF_TOKEN" };
  expect(list(script)).toEqual({ ...list(HIDDEN), others: [HIDDEN.DB] });
});

it("a decimal fraction is not masked, but a whole number is", () => {
  expect(list({ LR: "0.000125", EPS: "-1.25e-08", PIN: "20270105", DB_PASSWORD: "12345678" })).toEqual({
    credentials: ["12345678", "stored", "plain key"],
    others: ["20270105"],
  });
});

it("a value of the shell is a credential if its name there is one", () => {
  expect(list({ MASKED_GH_TOKEN: "token", MASKED_USE_AUTH_TOKEN: "switch" })).toEqual({
    credentials: ["token", "stored", "plain key"],
    others: ["switch"],
  });
});

it("the text between the references of a secret is masked", () => {
  const sealed = "https://hook/pa${DOLLAR}word/${GPUMESH_JOB_ID}/more$HOME";
  const secrets = [{ name: "HOOK", sealed, expand: true } as const];
  expect(listMaskedValues({ environment: [], secrets }, () => [sealed]).others).toEqual([
    sealed,
    "https://hook/pa$word/",
    "/more",
  ]);
});

it("a short value of a name that ends in KEY withholds no file, also where a stored job has it as a secret", () => {
  const long = "0123456789abcdef";
  expect(list({ MODEL_KEY: "llama-3-8b", KAGGLE_KEY: long })).toEqual({
    credentials: [long, "stored", "plain key"],
    others: ["llama-3-8b"],
  });
});

it("an assignment in any line of a job is masked as a whole, so its value alone stays readable", () => {
  const toolkit = { kind: "customToolkit", commandLine: "LR=0.1 DATA=/mnt/imagenet train model=resnet50_v2" };
  const sidecars = [{ environment: [], toolkit, setup: "export INDEX=made-up-1; pip install a" }];
  const { credentials, others } = listMaskedValues({ environment: [], toolkit, sidecars } as never, () => []);
  expect(credentials).toEqual([]);
  expect(new Set(others)).toEqual(
    new Set(["DATA=/mnt/imagenet", "DATA='/mnt/imagenet'", "INDEX=made-up-1", "INDEX='made-up-1'"]),
  );
});
