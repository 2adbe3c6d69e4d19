import { listMaskedParts } from "../../../jobfile/references/masked-parts.ts";
import { Resolver, toSource, toText, Unresolved } from "../../../jobfile/references/resolver.ts";
import { secretOfVariable } from "../../../model/job/batch-variables.ts";
import type { NamedValue } from "../../../model/job/job.ts";
import { GIVEN_TO_SCRIPT } from "../../../model/secrets/masked-values.ts";
import type { Cli } from "../../cli.ts";
import { refuse } from "../submit/references.ts";

/**
 * The variables of env files and `--env` for a batch script, and those by which its output is masked. Its job has the
 * caller's environment, so the shell resolves all names.
 */
export function resolveTypedVariables(
  { environment, envFiles }: Pick<Cli, "environment" | "envFiles">,
  options: readonly NamedValue[],
): readonly NamedValue[] {
  const sources = new Map(envFiles?.values);
  for (const { name, value, literal } of options) {
    const source = { kind: "secret", name, path: `--env ${name}` } as const;
    sources.set(name, literal ? { ...source, template: [value] } : toSource(value, source));
  }
  const resolver = new Resolver({
    own: (name) => sources.get(name),
    onNode: () => "unseen",
    shell: (name) => (Object.hasOwn(environment, name) ? environment[name] : undefined),
    hasImage: false,
  });
  try {
    const typed = [...sources].map(([name, source]) => {
      const resolved = resolver.resolve(source);
      const value = toText(resolved);
      if (value !== null) return { name, value, isHidden: resolved.isHidden };
      throw new Unresolved(source, "variables that refer to each other", "a fixed value for one of them");
    });
    // Any other job would have these as secrets.
    const hidden = typed
      .filter(({ name, isHidden }) => isHidden || envFiles?.values.has(name) === true)
      .map(({ name, value }) => [name, value] as const);
    // Any other job would have the node's HOME and PATH.
    const fromShell = [...resolver.takenFromShell].filter(([name]) => secretOfVariable(name) === name);
    const parts = listMaskedParts(fromShell, hidden);
    const given = [...hidden, ...parts].map(([name]) => name).join(" ");
    return [
      ...parts.map(([name, value]) => ({ name, value })),
      ...typed.map(({ name, value }) => ({ name, value })),
      ...(given === "" ? [] : [{ name: GIVEN_TO_SCRIPT, value: given }]),
    ];
  } catch (error) {
    throw error instanceof Unresolved ? refuse([error.fault]) : error;
  }
}
