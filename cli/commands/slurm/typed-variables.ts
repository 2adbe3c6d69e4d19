import { Resolver, toSource, toText, Unresolved } from "../../../jobfile/references/resolver.ts";
import type { NamedValue } from "../../../model/job/job.ts";
import type { Cli } from "../../cli.ts";
import { refuse } from "../submit/references.ts";

/** The variables of env files and `--env` for a batch script. Its job has the caller's environment, so the shell resolves all names. */
export function resolveTypedVariables(
  { environment, envFiles }: Cli,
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
    return [...sources].map(([name, source]) => {
      const value = toText(resolver.resolve(source));
      if (value !== null) return { name, value };
      throw new Unresolved(source, "variables that refer to each other", "a fixed value for one of them");
    });
  } catch (error) {
    throw error instanceof Unresolved ? refuse([error.fault]) : error;
  }
}
