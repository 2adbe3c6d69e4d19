export const HUB_SCHEME = "hf://";
export const HUB_ENDPOINT = "https://huggingface.co";

/** A repository of the Hugging Face hub, as `hf://[datasets/]ORG/NAME[@REVISION]` names it. */
export interface HubAddress {
  readonly type: "model" | "dataset";
  /** `ORG/NAME`, or only the name of an old repository such as `gpt2`. */
  readonly repo: string;
  readonly revision: string;
}

/** The chosen files of one commit. */
export interface HubSnapshot {
  /** The hub or its mirror, without a slash at the end. */
  readonly endpoint: string;
  readonly commit: string;
  /** A digest of the endpoint, the repository, and the files' names and checksums. Jobs with one key share a download. */
  readonly key: string;
  readonly files: number;
  readonly bytes: number;
}

const NAME = String.raw`\w(?:[\w.-]{0,94}\w)?`;
const ADDRESS = new RegExp(
  String.raw`^hf://(?:(datasets|models)/)?(${NAME}(?:/${NAME})?)/?(?:@([^\s:~^?*[\\]+))?$`,
);

/** Undefined for any other text. The hub allows neither `--` nor `..` in a name, and its cache relies on that. */
export function parseHubAddress(from: string | undefined): HubAddress | undefined {
  const [, type, repo, revision = "main"] = ADDRESS.exec(from ?? "") ?? [];
  if (repo === undefined || repo.includes("--") || /\.\.|(?:^|\/)\.|\/\/|\/$/.test(`${repo}/${revision}`))
    return undefined;
  return { type: type === "datasets" ? "dataset" : "model", repo, revision };
}
