import { hash } from "node:crypto";
import { readdir, stat } from "node:fs/promises";
import { join, relative } from "node:path";
import { listHubRepos } from "../../../launch/hub.ts";
import type { HubAddress, HubSnapshot } from "../../../model/data/hub.ts";
import type { JobData, JobSpec } from "../../../model/job/job.ts";

/** A model or data set of the hub as one job sees it. */
export interface PinnedRepo extends Pick<HubSnapshot, "commit" | "key">, Pick<HubAddress, "type" | "repo"> {
  readonly data: JobData;
  /** The branches and tags that mean `commit` in this job. */
  readonly refs: readonly string[];
  /** No pattern has left files out. */
  readonly isWhole: boolean;
  /** The node's copy. */
  readonly folder: string;
}

/** An entry of the hub's `tree` call. */
export interface TreeEntry {
  readonly type: "file" | "directory";
  readonly path: string;
  readonly size: number;
  /** Not git's id, which the node does not know. But it also changes with the content, so it can name a blob in a cache. */
  readonly oid: string;
}

export function listPinnedRepos(
  spec: Pick<JobSpec, "data">,
  findFolder: (data: JobData) => string,
): readonly PinnedRepo[] {
  const repos = listHubRepos(spec);
  return repos.map((pinned) => {
    const { type, repo, revision, commit } = pinned;
    const ofRepo = repos.filter((other) => other.type === type && other.repo === repo);
    // The cache has one folder for a commit.
    const { data, key } = ofRepo.find((other) => other.commit === commit) ?? pinned;
    // A program that names no revision asks for `main`.
    const isDefault = pinned === (ofRepo.find((other) => other.revision === "main") ?? ofRepo[0]);
    const refs = [...new Set([revision, ...(isDefault ? ["main"] : [])])];
    const isWhole = !data.include?.length && !data.exclude?.length;
    return { data, type, repo, commit, key, refs, isWhole, folder: findFolder(data) };
  });
}

/** The files and folders in the node's copy, ordered by path. */
export async function readTree({ folder, key }: PinnedRepo): Promise<ReadonlyMap<string, TreeEntry>> {
  const found = await readdir(folder, { recursive: true, withFileTypes: true });
  const entries = await Promise.all(
    found
      .filter((one) => one.isFile() || one.isDirectory())
      .map(async (one): Promise<TreeEntry> => {
        const path = relative(folder, join(one.parentPath, one.name));
        const oid = hash("sha1", `${key}/${path}`);
        if (one.isDirectory()) return { type: "directory", path, size: 0, oid };
        return { type: "file", path, size: (await stat(join(folder, path))).size, oid };
      }),
  );
  return new Map(entries.toSorted((a, b) => (a.path < b.path ? -1 : 1)).map((entry) => [entry.path, entry]));
}
