import type { Volume } from "./volume.ts";

/** For an export, a resume or a pool's volume. These are opened apart from any attempt, and so from its variables. */
export function warnOfVariable({ kind, source }: Volume): string | undefined {
  const [, variable] = /\/.*?(\$\{?[A-Za-z_]\w*\}?)/.exec(source) ?? [];
  if (variable === undefined || kind === "command") return undefined;
  return `${variable} stays as written in ${source}, because only a job's own volumes take variables. Write its value, or parameters['NAME'] in a sweep`;
}

/** For a bucket that has failed: its user may count on the variables that only the CLI's options take. */
export function warnOfMissingKey({ kind, user, identity }: Volume): string | undefined {
  if (kind !== "s3" || user !== undefined || identity) return undefined;
  return "no key was given: only the CLI's options take AWS's variables, so a file or Python needs {url, user, secret, endpoint}";
}
