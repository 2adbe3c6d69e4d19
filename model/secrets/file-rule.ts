import type { MaskedValues } from "./masked-values.ts";

const LOG_NAME = /\.(?:log|err)$|(?:^|\/)(?:std(?:out|err)[^/]*|slurm-[\d_]+\.out)$/;

/**
 * How other users get a file of a job. Stars would corrupt a result, so only a log is masked, and any other file is refused
 * if it holds one of the values. A `.out` file may be a log too.
 */
export function chooseFileRule(
  path: string,
  isOwnLog = false,
): { readonly action: "mask" | "refuse"; readonly of: "all" | "credentials" } {
  if (isOwnLog || LOG_NAME.test(path)) return { action: "mask", of: "all" };
  return { action: "refuse", of: path.endsWith(".out") ? "all" : "credentials" };
}

export function groupValues({ credentials, others }: MaskedValues) {
  return { credentials, all: [...credentials, ...others] };
}
