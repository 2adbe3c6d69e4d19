import { note, type Cli } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";

/** Takes `URL`, and further fields as a job file has them: `,user=ann,secret=KEY`. */
export function parseStorage(word: string): Readonly<Record<string, string>> {
  const [url = "", ...fields] = word.split(
    /,(?=(?:user|secret|password|endpoint|identity|readOnly|options|every)=)/,
  );
  return { url, ...Object.fromEntries(fields.map((pair) => pair.split(/=(.*)/s) as [string, string])) };
}

export function parseVolumes(
  words: readonly string[] | undefined,
): Readonly<Record<string, object>> | undefined {
  const volumes = words?.map((word) => {
    const [, name, storage = ""] = /^([^=:]*)=(.*)$/s.exec(word) ?? [];
    if (name !== undefined) return [name, parseStorage(storage)] as const;
    throw new CliError(
      `--volume ${JSON.stringify(word)}: give NAME=URL, such as in=s3://bucket/images`,
      EXIT.usage,
    );
  });
  return volumes && Object.fromEntries(volumes);
}

/** An S3 URL that names no credentials gets those of AWS's usual variables. Temporary ones would end before the job. */
export function withAwsVariables<Word>(cli: Cli, word: Word): Word | string {
  const {
    AWS_ACCESS_KEY_ID: user,
    AWS_SESSION_TOKEN,
    AWS_ENDPOINT_URL,
    AWS_ENDPOINT_URL_S3: endpoint = AWS_ENDPOINT_URL,
  } = cli.environment;
  if (
    typeof word !== "string" ||
    !word.startsWith("s3://") ||
    /,(?:user|secret|identity)=/.test(word) ||
    !user ||
    AWS_SESSION_TOKEN
  )
    return word;
  note(
    cli,
    `${parseStorage(word)["url"]} gets the credentials of AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY`,
  );
  return `${word},user=${user},secret=AWS_SECRET_ACCESS_KEY${endpoint && !word.includes(",endpoint=") ? `,endpoint=${endpoint}` : ""}`;
}
