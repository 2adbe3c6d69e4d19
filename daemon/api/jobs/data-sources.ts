import { HUB_SCHEME, OWN_ENDPOINT_KEY } from "../../../model/data/hub.ts";
import type { JobData, JobSpec } from "../../../model/job/job.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { authorityKeyOf, storeOf, type ApiContext } from "../api-context.ts";
import { parseHubLogin, pinHubSource, type HubLogin } from "./hub-source.ts";
import { describeSource, withPinnedSource } from "../../../model/data/data-set.ts";
import { findHolder, findPersonalSecret } from "../../../model/secrets/personal.ts";
import { HUB_TOKEN } from "../../../model/secrets/secret.ts";
import { KEPT_OWNER, seal, unsealInMesh } from "../../security/sealing.ts";
import { joinWarnings } from "./warnings.ts";
import { pinJobFolder } from "../data/pin-job-folder.ts";
import { parseJobSource } from "../../../model/data/job-source.ts";

/** The fields of a request that pinning needs. */
export interface SourceRequest {
  readonly requestId: string;
  /** From the submitter's environment: `HF_TOKEN`, `OWN_ENDPOINT_KEY`, and the values of the job's secrets. */
  readonly secrets: Readonly<Record<string, string | undefined>>;
  /** For a rerun: the earlier job's endpoint, and its token if that is the caller's own. */
  readonly earlier?: { readonly endpoint: string | undefined; readonly token: string | undefined };
}

/** Pins the versions of data sets with `from`. It asks once for each source, so all jobs of one call get the same files. */
export class SourcePinner {
  readonly #context: ApiContext;
  readonly #user: Principal;
  readonly #pinned = new Map<string, Promise<JobData>>();
  /** By the `source` of an origin. */
  readonly #warnings = new Map<string, string>();

  constructor(context: ApiContext, user: Principal) {
    this.#context = context;
    this.#user = user;
  }

  /** Throws a CallError for a source that the user cannot read. An entry that has a version keeps it. */
  async pin(asked: JobSpec, request: SourceRequest): Promise<JobSpec> {
    const { requestId } = request;
    const { hubToken: _, ...spec } = asked;
    const sources = spec.data?.filter(({ from }) => from !== undefined) ?? [];
    const store = storeOf(this.#context);
    // A repeated request gets its first answer, whatever has become of its sources.
    if (sources.length === 0 || store.view().madeByRequest(requestId) !== null) return spec;
    const login = sources.some(({ from }) => from?.startsWith(HUB_SCHEME))
      ? this.#chooseLogin(spec, request)
      : undefined;
    const pinned: JobData[] = [];
    for (const one of sources) {
      const after = parseJobSource(one.from) && spec.after;
      const name = JSON.stringify([describeSource(one), spec.pool, spec.workspace, after, login]);
      pinned.push(
        await this.#pinned.getOrInsertComputed(name, () => this.#pinSource(one, spec, requestId, login)),
      );
    }
    const data = (spec.data ?? []).map((one) => withPinnedSource(one, pinned));
    if (login?.token === undefined) return { ...spec, data };
    const sealed = seal(authorityKeyOf(store), { owner: requestId, name: HUB_TOKEN }, login.token);
    return { ...spec, data, hubToken: { sealed } };
  }

  /** Names the files that the job's pinned `job://` sources lack. */
  describeOmissions({ data = [] }: Pick<JobSpec, "data">): string | undefined {
    return joinWarnings(...new Set(data.map(({ origin }) => origin && this.#warnings.get(origin.source))));
  }

  async #pinSource(
    one: JobData,
    spec: JobSpec,
    requestId: string,
    login: HubLogin | undefined,
  ): Promise<JobData> {
    if (login !== undefined && one.from?.startsWith(HUB_SCHEME))
      return pinHubSource(this.#context, one, spec, { ...login, requestId });
    if (one.content !== undefined) return one;
    const { content, origin, warning } = await pinJobFolder(
      this.#context,
      { from: one.from ?? "", requestId, after: spec.after },
      this.#user,
    );
    if (warning !== undefined) this.#warnings.set(origin.source, warning);
    return { ...one, content, origin, isPrivate: true };
  }

  #chooseLogin({ environment }: JobSpec, { secrets, earlier }: SourceRequest): HubLogin {
    const own = parseHubLogin(secrets[OWN_ENDPOINT_KEY], secrets["HF_TOKEN"] ?? this.#findPersonalToken());
    const ofJob =
      secrets["HF_ENDPOINT"] ??
      environment.find(({ name, value }) => name === "HF_ENDPOINT" && !value.includes("$"))?.value;
    const { endpoint } = parseHubLogin(earlier?.endpoint ?? (secrets[OWN_ENDPOINT_KEY] || ofJob), undefined);
    // Another user may have chosen the mirror in a job file, or of a job that runs again.
    const isWithheld = own.token !== undefined && endpoint !== own.endpoint;
    return { endpoint, token: (isWithheld ? undefined : own.token) ?? earlier?.token, isWithheld };
  }

  /** A secret of the whole mesh is nobody's own token. */
  #findPersonalToken(): string | undefined {
    const { mesh } = storeOf(this.#context).view();
    const kept = findPersonalSecret(mesh, findHolder(mesh, this.#user), "HF_TOKEN");
    return (kept && unsealInMesh(mesh, { owner: KEPT_OWNER, name: kept.name }, kept.sealed)) ?? undefined;
  }
}
