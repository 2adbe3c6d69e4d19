import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ProviderPrograms, ProviderTask } from "../../model/pool/provider.ts";
import { repositoryRoot } from "../machine.ts";
import type { Hosts } from "./hosts.ts";

/**
 * The programs of a provider in examples/providers as users use them, except for these texts. Wherever they are started, they
 * run beside the hosts and make their machines on the bridge there.
 */
export function examplePrograms(
  example: string,
  hosts: Hosts,
  changes: Readonly<Record<string, string>>,
): ProviderPrograms["programs"] {
  const places = { "10.99.0.": "10.77.0.", '"master", "gpumesh0"': '"master", "br0"', ...changes };
  const programOf = (task: ProviderTask): string => {
    let text = readFileSync(join(repositoryRoot, "examples/providers", example, task), "utf8");
    for (const [from, to] of Object.entries(places)) text = text.replaceAll(from, to);
    const words = [...hosts.outside, "python3", "-c", text];
    return `#!/usr/bin/env python3\nimport os\nos.execvp("nsenter", ${JSON.stringify(words)})\n`;
  };
  return { create: programOf("create"), delete: programOf("delete"), list: programOf("list") };
}
