import type { JobSpec } from "../model/job/job.ts";
import { isUnderMpirun } from "../model/job/ranks.ts";
import type { LaunchInput } from "./launch-input.ts";
import { CODE_FOLDER_NAME } from "./layout.ts";
import { quoteWord } from "./shell.ts";

type Variables = Readonly<Record<string, string>>;

/** Settings for Python, which the user's own variables override. */
export function pythonSettings({ spec, paths }: LaunchInput): Variables {
  return {
    ...(!usesMpirun(spec) && { PYTHONUNBUFFERED: "1" }),
    ...activeVariables(spec, paths.path),
    ...uvVariables(spec),
  };
}

/** In a project, `uv run` ignores VIRTUAL_ENV, and would build another environment in the job's copy (uv 0.12). */
function uvVariables({ pythonEnvironment, uploadedEnvironment }: JobSpec): Variables {
  return pythonEnvironment && uploadedEnvironment
    ? { UV_PROJECT_ENVIRONMENT: pythonEnvironment.prefix, UV_NO_SYNC: "1" }
    : {};
}

/**
 * Without a buffer Python writes a line in pieces, and mpirun would mix the pieces of all ranks. Open MPI gives each rank
 * a terminal, to which Python writes whole lines at once anyway.
 */
function usesMpirun(spec: JobSpec): boolean {
  const line = "commandLine" in spec.toolkit ? spec.toolkit.commandLine : "";
  return isUnderMpirun(spec) || /\bmpi(?:run|exec)\b/.test(line);
}

/** As a venv's `bin/activate` and conda set them (conda/activate.py, `_add_prefix_to_path` and `_default_env`). */
function activeVariables({ pythonEnvironment }: JobSpec, path: string): Variables {
  if (pythonEnvironment === undefined) return {};
  const { kind, prefix } = pythonEnvironment;
  if (kind === "venv") return { PATH: `${prefix}/bin:${path}`, VIRTUAL_ENV: prefix };
  const [, root, name = prefix] = /^(.*)\/envs\/([^/]+)$/.exec(prefix) ?? [];
  const folders = [`${prefix}/bin`, ...(root === undefined ? [] : [`${root}/condabin`]), path];
  return { PATH: folders.join(":"), CONDA_PREFIX: prefix, CONDA_DEFAULT_ENV: name, CONDA_SHLVL: "1" };
}

/**
 * Makes `import gpumesh` work, and the editable installs of an uploaded environment that are in the job's code. The
 * folders of the user's PYTHONPATH, or else those of the image's, come first.
 */
export function pythonPath({ spec, paths }: LaunchInput, user: Variables): Variables {
  if (paths.pythonModules === undefined) return {};
  const first = user["PYTHONPATH"] ?? (spec.container === undefined ? "" : "$PYTHONPATH");
  const code = `${paths.attemptDir}/${CODE_FOLDER_NAME}`;
  const editable = spec.uploadedEnvironment?.importPaths.map((path) => `${code}/${path}`) ?? [];
  return { PYTHONPATH: [...(first === "" ? [] : [first]), ...editable, paths.pythonModules].join(":") };
}

/** A shell line that fails on a node without the job's environment; null for a job that has none. */
export function environmentCheck({ pythonEnvironment, uploadedEnvironment }: JobSpec): string | null {
  if (pythonEnvironment === undefined) return null;
  const { kind, prefix } = pythonEnvironment;
  if (uploadedEnvironment !== undefined && kind === "venv") return interpreterCheck(prefix);
  // A venv's Python is a link to the one that made it, which a node may lack.
  const [name, proof] = kind === "venv" ? ["venv", "bin/python"] : ["conda environment", "conda-meta"];
  const cure =
    "Create it on this node, send it with --upload-env, or let the job install its packages with --setup";
  const reason = `the ${name} ${prefix} is missing, or the job's user cannot use its ${proof}. ${cure}`;
  return failUnless(`[ -x ${quoteWord(`${prefix}/${proof}`)} ]`, reason);
}

/** A system's Python does not travel with its venv, and one of another version would find no packages there. */
function interpreterCheck(prefix: string): string {
  const findsPackages = "import os, site, sys; sys.exit(not os.path.isdir(site.getsitepackages()[0]))";
  return failUnless(
    `${quoteWord(`${prefix}/bin/python`)} -I -c ${quoteWord(findsPackages)} 2>/dev/null`,
    `this node lacks the Python that made the venv ${prefix} (see its pyvenv.cfg). Install that version, or use --setup`,
  );
}

function failUnless(test: string, reason: string): string {
  return `${test} || { printf '%s\\n' ${quoteWord(reason)} >&2; exit 1; }`;
}

/** The words in front of a command that do the part of the activation which depends on the node's files. */
export function activationWords({ pythonEnvironment }: JobSpec): readonly string[] {
  if (pythonEnvironment?.kind !== "conda") return [];
  // Packages write their scripts for bash.
  const shell = 'exec "$(command -v bash || echo /bin/sh)" -c "$@"';
  return ["/bin/sh", "-c", shell, "sh", CONDA_ACTIVATION, "activate"];
}

/**
 * Prints the variables of packages and of `conda env config vars` (conda/activate.py, `_get_environment_env_vars`).
 * The job's own stay as they are: one of them names its GPUs.
 */
const CONDA_VARIABLES = `import glob, json, os, shlex
os.chdir(os.environ["CONDA_PREFIX"])
found = {}
for path in sorted(glob.glob("etc/conda/env_vars.d/*")): found.update(json.load(open(path)))
for path in glob.glob("conda-meta/state"): found.update(json.load(open(path)).get("env_vars", {}))
for name, value in found.items():
    if name not in os.environ and value != "***unset***": print("export", shlex.quote("%s=%s" % (name, value)))`;

/** In a function, so that a script neither sees nor changes the words of the command. */
const CONDA_ACTIVATION = `activate() {
  if [ -s "$CONDA_PREFIX/conda-meta/state" ] || [ -d "$CONDA_PREFIX/etc/conda/env_vars.d" ]; then
    eval "$(python3 -I -S -c ${quoteWord(CONDA_VARIABLES)})"
  fi
  for _script in "$CONDA_PREFIX"/etc/conda/activate.d/*.sh; do [ ! -f "$_script" ] || . "$_script"; done
}
activate >&2
exec "$@"`;
