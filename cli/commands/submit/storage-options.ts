import { defined } from "../../../model/defined.ts";
import { findMisspelt } from "../../../model/text/spelling.ts";
import { note, type Cli } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";

const BUCKET_FIELDS = ["user", "secret", "identity", "endpoint", "region", "encryption", "addressing"];
const FIELDS = {
  "--export": [...BUCKET_FIELDS, "every"],
  "--resume-from": BUCKET_FIELDS,
  "--volume": [...BUCKET_FIELDS, "password", "readOnly", "options"],
};
type StorageOption = keyof typeof FIELDS;

/** Takes `URL`, and further fields as a job file has them: `,user=ann,secret=KEY`. */
export function parseStorage(
  word: string,
  option: StorageOption = "--export",
): Readonly<Record<string, string>> {
  const known = FIELDS[option];
  const [url = "", ...pairs] = word.split(new RegExp(`,(?=(?:${known.join("|")})=)`));
  const storage = {
    url,
    ...Object.fromEntries(pairs.map((pair) => pair.split(/=(.*)/s) as [string, string])),
  };
  for (const [name, value] of Object.entries(storage)) {
    const [, unknown] = /,\s*([\w-]+)=/.exec(value) ?? [];
    if (unknown === undefined || mayContainPairs(name, value)) continue;
    const hint = name === "url" ? ". If it is part of a folder's name, end the URL with a slash" : "";
    throw new CliError(`${option} has no field "${unknown}": use ${known.join(", ")}${hint}`, EXIT.usage);
  }
  return storage;
}

/** A folder may be named `lr=1,seed=2`. Outside a bucket, a mistyped one does not exist, and so does not go unnoticed. */
function mayContainPairs(field: string, value: string): boolean {
  if (field !== "url") return field === "options" || field === "password";
  const isBucket = /^(?:s3|gs|azblob|https):/.test(value);
  if (!isBucket) return true;
  if (/=https?:/.test(value)) return false;
  const beginsWithPair = /^[^,]*=[^,/]*,/.test(value);
  const names = value.matchAll(/,\s*([\w-]+)=/g).map(([, name = ""]) => name);
  const resemblesField = names.some((name) => findMisspelt(name, Object.values(FIELDS).flat()) !== undefined);
  return value.endsWith("/") || (beginsWithPair && !resemblesField);
}

export function parseVolumes(
  words: readonly string[] | undefined,
): Readonly<Record<string, object>> | undefined {
  const volumes = words
    ?.map(splitVolume)
    .map(([name, storage]) => [name, parseStorage(storage, "--volume")] as const);
  return volumes && Object.fromEntries(volumes);
}

function splitVolume(word: string): readonly [name: string, storage: string] {
  const [, name, storage = ""] = /^([^=:]*)=(.*)$/s.exec(word) ?? [];
  if (name !== undefined) return [name, storage];
  throw new CliError(
    `--volume ${JSON.stringify(word)}: give NAME=URL, such as in=s3://bucket/images`,
    EXIT.usage,
  );
}

/** Adds what an S3 URL leaves open from AWS's usual variables. A machine's identity takes nothing from this shell. */
export function withAwsVariables(cli: Cli, word: string, option: StorageOption = "--export"): string {
  const storage = option === "--volume" ? splitVolume(word)[1] : word;
  if (!storage.startsWith("s3://")) return word;
  const typed = parseStorage(storage, option);
  if (typed["identity"] === "true") return word;
  const { environment } = cli;
  const firstSet = (...names: readonly string[]) => names.find((name) => environment[name]);
  const variables = defined({
    user: takesAwsKey(cli, option, typed) ? "AWS_ACCESS_KEY_ID" : undefined,
    endpoint: firstSet("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"),
    region: firstSet("AWS_REGION", "AWS_DEFAULT_REGION"),
  });
  const taken = Object.entries(variables).filter(([field]) => !(field in typed));
  if (taken.length === 0) return word;
  note(cli, `${typed["url"]} uses your ${taken.map(([, variable]) => variable).join(", ")}`);
  const fields = taken.map(([field, variable]) => `${field}=${environment[variable]}`);
  if ("user" in variables) fields.push("secret=AWS_SECRET_ACCESS_KEY");
  return [word, ...fields].join(",");
}

const TEMPORARY =
  "your AWS credentials are temporary (AWS_SESSION_TOKEN), and may expire before the job ends. Add ,user=ACCESS_KEY_ID,secret=NAME with a permanent key, or ,identity=true";

/** Throws if the storage depends on a temporary key. What is only read may be public, or have its pool's credentials. */
function takesAwsKey(cli: Cli, option: StorageOption, typed: Readonly<Record<string, string>>): boolean {
  const { AWS_ACCESS_KEY_ID: key, AWS_SESSION_TOKEN: token } = cli.environment;
  if (!key) return false;
  const lacksKey = !["user", "secret", "password", "identity"].some((field) => field in typed);
  if (!token) return lacksKey;
  if (typed["user"] === key || (lacksKey && option === "--export"))
    throw new CliError(`${option} ${typed["url"]}: ${TEMPORARY}`, EXIT.usage);
  if (lacksKey) note(cli, `warning: ${typed["url"]} gets no credentials from your shell: ${TEMPORARY}`);
  return false;
}
