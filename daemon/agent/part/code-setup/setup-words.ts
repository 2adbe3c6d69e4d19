import { readFileSync } from "node:fs";
import { hasBashSyntax } from "../../../../model/command-line/bash-syntax.ts";
import { dataVariable } from "../../../../model/data/data-set.ts";
import type { JobId } from "../../../../model/ids.ts";
import type { JobSpec, ReportedExit } from "../../../../model/job/job.ts";
import { parseSetup } from "./parse-setup.ts";

const SCRIPT = readFileSync(new URL("./setup.sh", import.meta.url), "utf8");

/**
 * The command line that sets up what a job's code needs, or finds that its node has the result.
 *
 * @param results the folder where the job's user has all results
 * @param attempt the name of the attempt's folder
 * @param submit the same for the jobs that fetch a branch or a plain URL together; see `nameSubmit`
 * @param request the name of the link that the caller serves with `serveSetup`
 */
export function setupWords(
  {
    imageId = "",
    setup = "",
    detectBash,
    commandShell,
    environment,
    secrets = [],
    data = [],
    copiedFrom = "",
  }: Pick<
    JobSpec,
    "setup" | "detectBash" | "commandShell" | "environment" | "secrets" | "data" | "copiedFrom"
  > & {
    readonly imageId?: string | undefined;
  },
  results: string,
  attempt: string,
  submit: string,
  own: readonly string[],
  request = "",
): readonly string[] {
  const variables = [...environment, ...secrets].map(({ name }) => name).join(" ");
  const { opaque, words, fetches } = parseSetup(setup);
  const versions = data.map(({ name, content, path = "" }) => `${dataVariable(name)} ${content?.id} ${path}`);
  const parsed = [words.join("\n"), opaque ?? "", fetches.map((fetch) => `${fetch}\n`).join("")];
  // What /bin/sh has made of the same text is another result.
  const isForBash = commandShell === "bash" || (detectBash && hasBashSyntax(setup));
  const text = isForBash ? `${setup}\n# bash` : setup;
  const inputs = [submit, imageId, text, ...parsed, variables, versions.join("\n"), copiedFrom];
  return ["/bin/sh", "-c", SCRIPT, "setup", results, attempt, request, ...inputs, ...own];
}

/** Has the attempt's number, because a user may push a fix and then requeue the job. */
export function nameSubmit(
  job: JobId,
  { member, trial }: Pick<JobSpec, "member" | "trial">,
  attemptNumber: number,
): string {
  return `${member?.array ?? trial?.sweep ?? job}.${attemptNumber}`;
}

export function setupFailure(
  job: string,
  { command, code, reason }: ReportedExit,
  inputs: readonly { readonly job: number }[] = [],
): string {
  const earlier = inputs.at(-1)?.job;
  const advice =
    earlier === undefined
      ? ""
      : `. It ran among the files of job ${earlier}: if it makes a path that exists there, make that in $GPUMESH_SETUP_DIR instead, as in git clone URL $GPUMESH_SETUP_DIR/src`;
  const said = reason === null ? "" : `: ${reason}`;
  return `the set-up of the job's code ended with exit code ${code}${said}; full output: gpumesh job logs ${job} --command ${command}${advice}`;
}
