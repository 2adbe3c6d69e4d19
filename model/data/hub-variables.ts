type Environment = Readonly<Record<string, string | undefined>>;

/** In a job with a repository of the hub, `HF_ENDPOINT` and `HF_HUB_CACHE` are the attempt's. These have the values that they replace. */
export const OWN_ENDPOINT_VARIABLE = "GPUMESH_HF_ENDPOINT";
export const OWN_CACHE_VARIABLE = "GPUMESH_HF_HUB_CACHE";

/** The variables that a submit may take from its caller. The values of an attempt would not outlast it. */
export function restoreHubVariables(caller: Environment): Environment {
  const { [OWN_ENDPOINT_VARIABLE]: endpoint, [OWN_CACHE_VARIABLE]: cache } = caller;
  if (endpoint === undefined) return caller;
  // An image without the variable leaves its name.
  return {
    ...caller,
    HF_ENDPOINT: endpoint,
    HF_HUB_CACHE: cache && cache !== "$HF_HUB_CACHE" ? cache : undefined,
  };
}
