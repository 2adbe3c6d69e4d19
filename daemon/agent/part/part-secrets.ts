import type { JobSpec } from "../../../model/job/job.ts";
import { secretsIn } from "../../../model/secrets/secret.ts";
import type { Secrets__Output } from "../../../proto/gen/gpumesh/v1/Secrets.ts";
import type { RegistryLogin } from "../../executor/executor.ts";

/**
 * The values of a job's secrets on this node. They are only in memory: a restarted daemon gets them again with the
 * leader's next order.
 */
export class PartSecrets {
  readonly #username: string | undefined;
  #told: Secrets__Output | null;

  constructor(spec: Pick<JobSpec, "secrets" | "container" | "volumes">) {
    this.#username = spec.container?.login?.username;
    const none = { values: {}, fault: "", registryPassword: "", volumes: {} };
    this.#told = secretsIn(spec).length === 0 ? none : null;
  }

  /** Takes the secrets of an order; null if the order has none. */
  tell(secrets: Secrets__Output | null): void {
    this.#told = secrets ?? this.#told;
  }

  get areKnown(): boolean {
    return this.#told !== null;
  }

  /** Why the job cannot have some of its secrets; null if it has all. */
  get fault(): string | null {
    return this.#told?.fault || null;
  }

  /** Login for the registry of the job's image; undefined if the node's own is used. */
  get login(): RegistryLogin | undefined {
    if (this.#username === undefined || this.#told === null) return undefined;
    return { username: this.#username, password: this.#told.registryPassword };
  }

  /** The passwords of the job's volumes, by the folders on which they are mounted. */
  get ofVolumes(): Readonly<Record<string, string>> {
    return this.#told?.volumes ?? {};
  }

  /** The values by the names of their variables. Throws while they are not known. */
  get values(): Readonly<Record<string, string>> {
    if (this.#told !== null) return this.#told.values;
    throw new Error("the leader has not sent the job's secrets to this daemon yet: try again shortly");
  }
}
