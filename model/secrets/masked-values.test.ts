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
