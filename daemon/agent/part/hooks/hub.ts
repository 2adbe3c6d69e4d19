import { join } from "node:path";
import { placeOfData } from "../../../../launch/data-places.ts";
import { HUB_CACHE_NAME } from "../../../../launch/hub.ts";
import { OWN_ENDPOINT_VARIABLE } from "../../../../model/data/hub-variables.ts";
import { errorMessage } from "../../../../runtime/errors.ts";
import { deriveEndpointUrl } from "../../hub/endpoint-url.ts";
import { HubEndpoint } from "../../hub/hub-endpoint.ts";
import { listPinnedRepos, type PinnedRepo } from "../../hub/pinned-repos.ts";
import type { AssignedEntry } from "../../ledger.ts";
import { isCallerOfJob } from "../../tunnel/port-owner.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import type { PartSecrets } from "../part-secrets.ts";
import { type PreparationHook, READY, type Readiness, readyUnless } from "./hook.ts";
import { readScript } from "./run-script.ts";

/** $1 is the repository's folder in the cache, $2 the commit, $3 its files, and the rest are its refs, which must not end with a newline. */
const ADD_TO_CACHE = `set -e
mkdir -p "$1/snapshots" "$1/trees"
cd "$1"
commit=$2 files=$3
shift 3
[ -L "snapshots/$commit" ] || { cat >"trees/$commit.json" && ln -s "$files" "snapshots/$commit"; }
for ref; do
  mkdir -p "$(dirname "refs/$ref")"
  [ -s "refs/$ref" ] || printf %s "$commit" >"refs/$ref"
done`;

/** Puts the job's repositories of the hub into the attempt's `HF_HUB_CACHE`, and serves its `HF_ENDPOINT`. */
export class HubHook implements PreparationHook {
  readonly #context: Pick<PartContext, "executor" | "paths" | "log">;
  readonly #plan: PartPlan;
  readonly #secrets: PartSecrets;
  #serving: { readonly endpoint: HubEndpoint; readonly repos: readonly PinnedRepo[] } | null = null;

  constructor(
    context: Pick<PartContext, "executor" | "paths" | "log">,
    plan: PartPlan,
    secrets: PartSecrets,
  ) {
    this.#context = context;
    this.#plan = plan;
    this.#secrets = secrets;
  }

  readonly begin = async (entry: AssignedEntry, signal: AbortSignal): Promise<Readiness> => {
    const serving = this.#open(entry);
    if (serving === null) return READY;
    try {
      await serving.endpoint.listen();
      for (const pinned of serving.repos) await this.#addToCache(serving.endpoint, pinned, signal);
      return READY;
    } catch (error) {
      signal.throwIfAborted();
      return readyUnless(
        `cannot offer the job's repositories to the Hugging Face libraries: ${errorMessage(error)}`,
      );
    }
  };

  /** The commands of an earlier daemon may ask at any moment, so this waits neither for a lease nor for the secrets. */
  adopt(entry: AssignedEntry): void {
    this.#open(entry)
      ?.endpoint.listen()
      .catch((error: unknown) =>
        this.#context.log(
          `cannot serve HF_ENDPOINT to attempt ${this.#plan.handle.id} again: ${errorMessage(error)}`,
          "error",
        ),
      );
  }

  readonly release = async (): Promise<void> => this.#serving?.endpoint.close();

  #open(entry: AssignedEntry) {
    const { executor, paths } = this.#context;
    const { handle, owner } = this.#plan;
    const url = deriveEndpointUrl(entry);
    if (this.#serving !== null || url === undefined) return this.#serving;
    const repos = listPinnedRepos(
      entry.spec,
      (data) => placeOfData(data, { ...paths, attemptDir: handle.dir }).source,
    );
    const endpoint = new HubEndpoint({
      url,
      repos,
      upstream: () => this.#findUpstream(),
      isOfJob: (socket) => isCallerOfJob(socket, { uid: owner, pids: () => executor.pids(handle) }),
    });
    return (this.#serving = { endpoint, repos });
  }

  #findUpstream(): string {
    const { jobLaunch } = this.#plan.withSecrets(this.#secrets.values);
    if (jobLaunch.kind === "refused") throw new Error(jobLaunch.reason);
    return (jobLaunch.environment[OWN_ENDPOINT_VARIABLE] ?? "").replace(/\/+$/, "");
  }

  async #addToCache(endpoint: HubEndpoint, pinned: PinnedRepo, signal: AbortSignal): Promise<void> {
    const { handle, tmpName, dataPaths, setup } = this.#plan;
    const { type, repo, commit, data, refs } = pinned;
    const folder = join(handle.dir, tmpName, HUB_CACHE_NAME, `${type}s--${repo.replace("/", "--")}`);
    const files = (await endpoint.tree(pinned))
      .values()
      .filter(({ type }) => type === "file")
      .map(({ path, size, oid }) => [path, { size, blob_id: oid }] as const);
    // With this listing, `snapshot_download` of a commit works offline (huggingface_hub/_tree_cache.py).
    const listing = JSON.stringify({ format_version: 1, files: Object.fromEntries(files) });
    const args = [folder, commit, placeOfData(data, dataPaths).target, ...refs];
    const { fault } = await readScript(ADD_TO_CACHE, args, setup.user, signal, listing);
    if (fault !== null) throw new Error(fault);
  }
}
