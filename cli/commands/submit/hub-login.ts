import { homedir } from "node:os";
import { join } from "node:path";
import { restoreHubVariables } from "../../../model/data/hub-variables.ts";
import { defined } from "../../../model/defined.ts";
import { readIfThere } from "../../../runtime/read-if-there.ts";
import { OWN_ENDPOINT_KEY } from "../../../model/data/hub.ts";

/** The caller's token for the hub and its mirror, from where `huggingface_hub` takes them (constants.py, utils/_auth.py). */
export function readHubLogin(
  environment: Readonly<Record<string, string | undefined>>,
): Readonly<Record<string, string>> {
  const {
    HOME = homedir(),
    HF_ENDPOINT,
    HF_TOKEN,
    HUGGING_FACE_HUB_TOKEN,
    HF_TOKEN_PATH,
    HF_HOME,
    XDG_CACHE_HOME,
  } = restoreHubVariables(environment);
  const file = HF_TOKEN_PATH || join(HF_HOME || join(XDG_CACHE_HOME || "~/.cache", "huggingface"), "token");
  const token = HF_TOKEN || HUGGING_FACE_HUB_TOKEN || readIfThere(file.replace(/^~(?=\/)/, () => HOME));
  return defined({ [OWN_ENDPOINT_KEY]: HF_ENDPOINT || undefined, HF_TOKEN: token?.trim() || undefined });
}
