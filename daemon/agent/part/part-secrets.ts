import { setTimeout as sleep } from "node:timers/promises";
import type { JobSpec } from "../../../model/job/job.ts";
import { listMaskedValues } from "../../../model/secrets/masked-values.ts";
import { secretsIn } from "../../../model/secrets/secret.ts";
import type { Secrets__Output } from "../../../proto/gen/gpumesh/v1/Secrets.ts";
import type { RegistryLogin } from "../../executor/executor.ts";
import { Mask } from "../../../runtime/mask.ts";

/** How long the exit of an adopted command waits for the leader's first order. */
const ORDER_WAIT_MS_MAX = 10_000;

type Spec = Pick<JobSpec, "environment" | "secrets" | "container" | "volumes">;

/**
 * The values of a job's secrets on this node. They are only in memory: a restarted daemon gets them again with the
 * leader's next order.
 */
export class PartSecrets {
  readonly #username: string | undefined;
  readonly #spec: Spec;
  readonly #ordered = Promise.withResolvers<void>();
  /** Of all orders, because a stored secret may have been replaced between two. */
  readonly #masked = new Set<string>();
  #mask: Mask | null = null;
  #told: Secrets__Output | null = null;

  constructor(spec: Spec) {
    this.#spec = spec;
    this.#username = spec.container?.login?.username;
    if (secretsIn(spec).length === 0) this.tell({ values: {}, fault: "", registryPassword: "", volumes: {} });
  }

  /** Takes the secrets of an order; null if the order has none. */
  tell(secrets: Secrets__Output | null): void {
    this.#told = secrets ?? this.#told;
    this.#ordered.resolve();
    if (secrets === null || secrets.fault) return;
    const { values, registryPassword, volumes } = secrets;
    const { credentials, others } = listMaskedValues(this.#spec, ({ name }) => [values[name] ?? ""]);
    for (const value of [...credentials, ...others, registryPassword, ...Object.values(volumes)])
      this.#masked.add(value);
    this.#mask = new Mask([...this.#masked]);
  }

  /** As `Mask.report`. */
  mask<Report>(report: Report): Report {
    return this.#mask === null ? report : this.#mask.report(report);
  }

  /** Null if the values do not come. Then nothing of the job's output may be quoted. */
  async awaitMask(): Promise<Mask | null> {
    if (this.#mask === null)
      await Promise.race([this.#ordered.promise, sleep(ORDER_WAIT_MS_MAX, undefined, { ref: false })]);
    return this.#mask;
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
