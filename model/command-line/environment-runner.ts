import { optionsBefore } from "./launcher-words.ts";

/** The options with a value, from `run --help` of uv 0.12. */
const UV_OPTIONS =
  `--extra --no_extra --group --no_group --only_group --no_editable_package --env_file -w --with
  --with_editable --with_requirements --package --python_platform --index --default_index -i --index_url
  --extra_index_url -f --find_links --index_strategy --keyring_provider -P --upgrade_package
  --upgrade_group --resolution --prerelease --prerelease_package --fork_strategy --exclude_newer
  --exclude_newer_package --no_sources_package --reinstall_package --link_mode -C --config_setting
  --config_settings_package --no_build_isolation_package --no_build_package --no_binary_package
  --cache_dir --refresh_package -p --python --color --allow_insecure_host --directory --project
  --config_file`.split(/\s+/);
/** The same of conda 26.7 and micromamba 2.9. */
const CONDA_OPTIONS =
  "-n --name -p --prefix --cwd -a --attach -e --env --label -r --root_prefix --relocate_prefix".split(" ");
/** And of pixi 0.69 and Poetry 2.5. */
const PIXI_OPTIONS =
  `-e --environment -m --manifest_path -w --workspace --color --auth_file --concurrent_downloads
  --concurrent_solves --pinning_strategy --pypi_keyring_provider --tls_root_certs`.split(/\s+/);
const POETRY_OPTIONS = ["-P", "--project", "-C", "--directory"];
const CONDA_LIVE_OUTPUT = ["-s", "--no_capture_output", "--live_stream"];

const RUNNER = /^(?:env\s+)?(?:\w+=\S*\s+)*(?:\S*\/)?(uv|pixi|poetry|conda|mamba|micromamba)\s+run\s+/;

/**
 * Splits `uv run`, `conda run` or the like, with its options and the space after them, from the command that it
 * runs. `runner` is empty for any other line.
 */
export function splitRunner(line: string): { readonly runner: string; readonly command: string } {
  const [start, tool = ""] = RUNNER.exec(line) ?? [];
  if (start === undefined) return { runner: "", command: line };
  const withValue = { uv: UV_OPTIONS, pixi: PIXI_OPTIONS, poetry: POETRY_OPTIONS }[tool] ?? CONDA_OPTIONS;
  const { options, rest } = optionsBefore(line.slice(start.length), (name) => withValue.includes(name));
  // By default conda prints nothing until the command has ended (conda/cli/main_run.py, `execute`).
  const holdsOutput = tool === "conda" && !options.some(({ name }) => CONDA_LIVE_OUTPUT.includes(name));
  const typed = line.slice(start.length, line.length - rest.length);
  return { runner: `${start}${holdsOutput ? "--no-capture-output " : ""}${typed}`, command: rest };
}
