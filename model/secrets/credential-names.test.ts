import { expect, test } from "vitest";
import { looksLikeCredential } from "./credential-names.ts";

test("a name that ends in a credential's word looks like one", () => {
  const names = `HF_TOKEN WANDB_API_KEY DB_PASSWORD AWS_SECRET_ACCESS_KEY GPUMESH_TOKEN TOKEN hf_token apiKey PGPASSWORD
    AZURE_CLIENT_SECRET KAGGLE_KEY OPENAI_API_KEY_2 HF_TOKEN_WRITE SECRET_KEY_BASE GITHUB_PAT OPENAI_APIKEY
    DB_PASS SMTP_PASS AZURE_STORAGE_CONNECTION_STRING`;
  expect(names.split(/\s+/).filter((name) => !looksLikeCredential(name))).toEqual([]);
});

test("counts, paths, switches, parameters and a model's tokens do not", () => {
  const names = `MAX_TOKENS TOKENIZERS_PARALLELISM PARAM_TOKEN PARAM_API_KEY HF_TOKEN_PATH PASSWORD_FILE EOS_TOKEN PATH
    PAD_TOKEN_ID USE_AUTH_TOKEN SORT_KEY MONKEY KEY_DIM GOOGLE_APPLICATION_CREDENTIALS HF_HUB_DISABLE_IMPLICIT_TOKEN _
    NUM_PASS FORWARD_PASS SECOND_PASS LOW_PASS PASS FORMAT_STRING`;
  expect(names.split(/\s+/).filter((name) => looksLikeCredential(name))).toEqual([]);
});

test("the keys of an API are credentials, however short their values are", () => {
  const names = `API_KEY ACCESS_KEY SECRET_KEY WANDB_API_KEY AWS_SECRET_ACCESS_KEY apiKey OPENAI_APIKEY OPENAI_API_KEY_2
    SECRET_KEY_BASE MINIO_ACCESS_KEY HF_TOKEN DB_PASSWORD`;
  expect(names.split(/\s+/).filter((name) => !looksLikeCredential(name, "abc"))).toEqual([]);
});

test("any other name that ends in KEY needs a value of 16 bytes", () => {
  for (const name of ["KEY", "MODEL_KEY", "KAGGLE_KEY", "AZURE_KEY_2"]) {
    expect(looksLikeCredential(name, "x".repeat(16))).toBe(true);
    expect(looksLikeCredential(name, "ä".repeat(8))).toBe(true);
    expect(looksLikeCredential(name, "x".repeat(15))).toBe(false);
  }
});
