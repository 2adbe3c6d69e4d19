import type { JobId } from "../ids.ts";
import type { Code, JobData, JobSpec } from "../job/job.ts";

export const HUB_SCHEME = "hf://";
export const HUB_ENDPOINT = "https://huggingface.co";
/** The key of the submitter's own `HF_ENDPOINT` among a request's secrets. No variable has this name, so no job file can choose it. */
export const OWN_ENDPOINT_KEY = "hub.endpoint";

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

/** Names the repository of a pinned data set among those of all hubs. */
export function nameRepository({ from, hub }: JobData): string {
  const { type, repo } = parseHubAddress(from) ?? {};
  return `${hub?.endpoint} ${type} ${repo}`;
}

export function isDownloading({ hub, content }: JobData): boolean {
  return hub !== undefined && content === undefined;
}

export function describeDownload({ from }: JobData): string {
  return `waits for the download of ${from}`;
}

/** Such a job is not placed, so it holds no GPU and orders no machine. */
export function awaitsDownload({ data }: Pick<JobSpec, "data">): boolean {
  return data?.some(isDownloading) === true;
}

/** A node has stored the files of this key. With null, no node can send them any more. */
export interface NoteDownload {
  readonly kind: "noteDownload";
  readonly at: number;
  readonly key: string;
  readonly content: Code | null;
}

/** The hub has refused the files for which this job or array waits. */
export interface FailDownload {
  readonly kind: "failDownload";
  readonly at: number;
  readonly job: JobId;
  readonly reason: string;
}
