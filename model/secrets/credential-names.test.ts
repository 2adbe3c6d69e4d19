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
  expect(names.split(/\s+/).filter(looksLikeCredential)).toEqual([]);
});
