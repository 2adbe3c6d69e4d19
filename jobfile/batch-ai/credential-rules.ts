import { citing } from "./batch-ai-rule.ts";
import type { DocumentView, Report } from "../text/document-view.ts";

/**
 * Checks that no secret is given both as a value and as the name of a secret elsewhere. Secrets of volumes, and all
 * secrets in Batch AI's form, must be given in one of the two ways. In the native form a secret may have neither:
 * then it is the submitting user's or the mesh's.
 */
export function credentialRules(job: DocumentView, isBatchAi: boolean, report: Report): void {
  const check = (block: DocumentView | null | undefined, path: string, names: Names, rule: string): void => {
    if (isBatchAi) eitherOf(block, path, names, rule, report);
    else atMostOne(block, path, [...names, "secret"], report);
  };
  for (const [index, secret] of job.list("secrets").entries()) {
    check(secret, `secrets[${index}]`, ["value", "valueSecretReference"], "must be provided");
  }
  const volumes = job.object("mountVolumes");
  for (const kind of ["azureFileShares", "azureBlobFileSystems"]) {
    for (const [index, volume] of (volumes?.list(kind) ?? []).entries()) {
      const path = `mountVolumes.${kind}[${index}].credentials`;
      const names: Names = ["accountKey", "accountKeySecretReference"];
      const credentials = volume?.object("credentials");
      // The service never answered with keys, so saved jobs have none. They need the same secret as a recipe.
      if (names.some((name) => credentials?.has(name)))
        eitherOf(credentials, path, names, "must be specified", report);
    }
  }
  check(
    job.object("containerSettings")?.object("imageSourceRegistry")?.object("credentials"),
    "containerSettings.imageSourceRegistry.credentials",
    ["password", "passwordSecretReference"],
    "must be specified",
  );
}

type Names = readonly [string, string];

function atMostOne(
  block: DocumentView | null | undefined,
  path: string,
  names: readonly string[],
  report: Report,
): void {
  const found = names.filter((name) => block?.has(name));
  if (found.length > 1) report(path, found.join(" and "), "at most one of them");
}

/** @param rule the end of Batch AI's rule */
function eitherOf(
  block: DocumentView | null | undefined,
  path: string,
  [first, second]: Names,
  rule: string,
  report: Report,
): void {
  if (block === null || block === undefined || block.has(first) !== block.has(second)) return;
  const allowed = citing(`one of ${first} and ${second}`, `One of ${first} or ${second} ${rule}`);
  report(path, block.has(first) ? "both" : "neither", allowed);
}
