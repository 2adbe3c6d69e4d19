import { existsSync, globSync, lstatSync, readFileSync, readlinkSync, realpathSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { CliError, EXIT } from "../../../exit-code.ts";

/**
 * The prefix of the Python that made a venv, by each path through which the venv reaches it: uv names it by a link.
 * Empty for the system's Python, whose folders no upload can replace.
 *
 * @throws CliError if the venv could not reach it on a node
 */
export function findBaseInterpreter(venv: string): readonly string[] {
  const [python, config] = [join(venv, "bin/python"), join(venv, "pyvenv.cfg")];
  // PEP 405: `home` is the folder of the base interpreter's program.
  const home = existsSync(config) ? /^home\s*=\s*(.*\S)/m.exec(readFileSync(config, "utf8"))?.[1] : undefined;
  if (home === undefined || !existsSync(home) || !existsSync(python))
    throw new CliError(
      `--upload-env: the venv ${venv} has no working Python: create it again, or use --setup`,
      EXIT.failed,
    );
  const prefixes = [home, ...followLinks(python).map((path) => dirname(path))]
    .map((bin) => dirname(bin))
    .filter(
      (prefix) => !/^\/(?:usr\/local|usr|etc)?$/.test(prefix) && realpathSync(prefix) !== realpathSync(venv),
    );
  const detour = prefixes.find((prefix) => globSync("lib*/py*/os.py", { cwd: prefix }).length === 0);
  if (detour === undefined) return prefixes;
  throw new CliError(
    `--upload-env: the venv ${venv} reaches its Python through a link in ${detour}, which cannot be uploaded: create it again with ${realpathSync(python)} -m venv, or use --setup`,
    EXIT.failed,
  );
}

/** The targets on the way from a link to its file. */
function followLinks(path: string): readonly string[] {
  if (!lstatSync(path).isSymbolicLink()) return [];
  const target = resolve(realpathSync(dirname(path)), readlinkSync(path));
  return [target, ...followLinks(target)];
}
