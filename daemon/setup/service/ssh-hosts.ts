import { SetupError } from "../data-folder.ts";

/** A machine that the user reaches with ssh, and the options of its node, such as `--pool h100`. */
export interface SshHost {
  /** What follows `ssh`: `host`, `user@host` or a name of the user's ssh configuration. */
  readonly target: string;
  readonly options: readonly string[];
}

/**
 * Reads a list of machines: one a line, with the options of its node behind it. Empty lines and what follows a `#` do not
 * count. Throws a SetupError for a list that cannot be used.
 */
export function parseHosts(text: string, path: string): readonly SshHost[] {
  const hosts: SshHost[] = [];
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    const [target, ...options] = line.replace(/#.*/, "").trim().split(/\s+/);
    if (target === undefined || target === "") continue;
    const where = `${path}, line ${index + 1}`;
    if (!/^[\w[]\S*$/.test(target)) throw new SetupError(`${where}: ${target} is not a valid SSH host`);
    if (hosts.some((host) => host.target === target))
      throw new SetupError(`${where}: ${target} is listed twice`);
    if (options[0]?.startsWith("-") === false)
      throw new SetupError(
        `${where}: after the machine's name, give only options such as --pool h100, not ${options[0]}`,
      );
    hosts.push({ target, options });
  }
  if (hosts.length === 0)
    throw new SetupError(`${path} lists no hosts. Write one host per line, as you would pass it to ssh`);
  return hosts;
}
