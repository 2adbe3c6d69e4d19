import { type HubAddress, type HubSnapshot, parseHubAddress } from "../model/data/hub.ts";
import { OWN_CACHE_VARIABLE, OWN_ENDPOINT_VARIABLE } from "../model/data/hub-variables.ts";
import type { JobData, JobSpec } from "../model/job/job.ts";
import type { LaunchInput } from "./launch-input.ts";
import { layoutOf } from "./layout.ts";

// `from_pretrained` and `load_dataset` find a job's repositories in two ways. The attempt has an `HF_HUB_CACHE` of its own, with links
// to the node's copies. Online, the library also asks which commit `main` is, so `HF_ENDPOINT` names the node. See docs/reference/hub.md.

type Variables = Readonly<Record<string, string>>;

/** It is in TMPDIR, which is deleted with the attempt. The dot saves it from `rm -r $TMPDIR/*`. */
export const HUB_CACHE_NAME = ".hf-hub";

/** The job's models and data sets of the hub, in its own order. */
export function listHubRepos({
  data = [],
}: Pick<JobSpec, "data">): readonly (HubAddress & HubSnapshot & { readonly data: JobData })[] {
  return data.flatMap((one) => {
    const address = parseHubAddress(one.from);
    return one.hub && address !== undefined ? [{ ...address, ...one.hub, data: one }] : [];
  });
}

/** They replace the user's variables, whose values stay under other names. */
export function hubVariables(input: LaunchInput, user: Variables): Variables {
  const { spec, paths } = input;
  const [first] = listHubRepos(spec);
  if (first === undefined || paths.hubEndpoint === undefined) return {};
  return {
    HF_ENDPOINT: paths.hubEndpoint,
    HF_HUB_CACHE: `${layoutOf(input).tmp}/${HUB_CACHE_NAME}`,
    // That store would leave links to this attempt's folder in the repositories of the user's own cache.
    HF_HUB_DISABLE_SHARED_BLOBS: "1",
    [OWN_ENDPOINT_VARIABLE]: user["HF_ENDPOINT"] || first.endpoint,
    [OWN_CACHE_VARIABLE]: user["HF_HUB_CACHE"] ?? (spec.container === undefined ? "" : "$HF_HUB_CACHE"),
  };
}

/** The words in front of a command that depend on its own files and variables, which an image may set. */
export function hubWords({ spec, paths }: LaunchInput): readonly string[] {
  const versions = listHubRepos(spec).flatMap(({ type, key, data: { name, path = name } }) =>
    type === "dataset" ? `${path.replaceAll(/\W/g, "_").slice(-32)}-${key.slice(0, 16)}` : [],
  );
  return [
    ...(versions.length === 0 ? [] : ["/bin/sh", "-c", SEPARATE_TABLES, versions.join("/")]),
    ...(paths.hubEndpoint === undefined ? [] : ["/bin/sh", "-c", LINK_OWN_CACHE + AVOID_PROXY, "sh"]),
  ];
}

/** `load_dataset` of a path finds its cached tables by that path, not by the files' content (seen with datasets 5.0.1). So each version, $0, gets its own cache. */
const SEPARATE_TABLES = `export HF_DATASETS_CACHE="\${HF_DATASETS_CACHE:-\${HF_HOME:-\${XDG_CACHE_HOME:-$HOME/.cache}/huggingface}/datasets}/gpumesh/$0"
exec "$@"`;

/**
 * Links the repositories of the cache that the job would have had (huggingface_hub/constants.py). `ln` replaces nothing, so the pinned
 * ones stay. An image without the variable leaves its name.
 */
const LINK_OWN_CACHE = `(
  own=$${OWN_CACHE_VARIABLE}
  case $own in '' | '$HF_HUB_CACHE' | "$HF_HUB_CACHE")
    own=\${HUGGINGFACE_HUB_CACHE:-\${HF_HOME:-\${XDG_CACHE_HOME:-~/.cache}/huggingface}/hub}
  esac
  case $own in /*) ;; '~/'*) own=$HOME\${own#?} ;; *) own=$PWD/$own ;; esac
  [ ! -w "$own/.locks" ] || ln -s "$own/.locks" "$HF_HUB_CACHE/"
  set -- "$own"/*--*
  [ ! -e "$1" ] || ln -s "$@" "$HF_HUB_CACHE/"
) 2>/dev/null
`;

/**
 * Python prefers the name in lower case, so a new one would hide a later `export NO_PROXY`. `load_dataset` also sends the job's token to a
 * subdomain of the endpoint, in plain HTTP, and goes on if that name does not resolve (datasets/utils/_dataset_viewer.py).
 */
const AVOID_PROXY = `gm_host=\${HF_ENDPOINT#*//} && gm_host=\${gm_host%%:*} && gm_host=$gm_host,datasets-server.$gm_host
case ,$NO_PROXY, in ',*,' | *",$gm_host,"*) ;; *) export NO_PROXY="\${NO_PROXY:+$NO_PROXY,}$gm_host" ;; esac
case ,$no_proxy, in ,, | ',*,' | *",$gm_host,"*) ;; *) export no_proxy="$no_proxy,$gm_host" ;; esac
exec "$@"`;
