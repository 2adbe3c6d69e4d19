import { mainId } from "../../model/job/components.ts";
import { activeAttempt, type JobRecord } from "../../model/job/job.ts";
import { listVersions } from "../../model/secrets/former-secrets.ts";
import { listMaskedValues, type MaskedValues } from "../../model/secrets/masked-values.ts";
import type { StateView } from "../../state/state-view.ts";
import { Mask } from "../../runtime/mask.ts";
import { KEPT_OWNER, ownerOfJob, unsealInMesh } from "../security/sealing.ts";

/** For the texts that the job's nodes report. A node may lack a value after its restart. */
export function maskOfJob(view: StateView, job: JobRecord | undefined): Mask {
  const { credentials = [], others = [] } = job
    ? openMaskedValues(view, view.liveJob(mainId(job)) ?? job)
    : {};
  return new Mask([...credentials, ...others]);
}

/** All values that the job's attempts may have got, as far as they are known. `lost` names a secret of which one is not. */
export function openMaskedValues(
  { mesh }: StateView,
  job: JobRecord,
): MaskedValues & { readonly lost: string | undefined } {
  const { spec, state, older = [], history, formerSecrets = [] } = job;
  const from = (older[0] ?? history[0] ?? activeAttempt(job))?.placedAt ?? Infinity;
  const to = "endedAt" in state ? state.endedAt : Infinity;
  let lost: string | undefined;
  const values = listMaskedValues(
    { ...spec, secrets: [...(spec.secrets ?? []), ...formerSecrets] },
    (secret) => {
      if (from === Infinity) return [];
      const [label, versions] =
        "kept" in secret
          ? [{ owner: KEPT_OWNER, name: secret.kept }, mesh && listVersions(mesh, secret.kept, from, to)]
          : [{ owner: ownerOfJob(job.requestId), name: secret.name }, [secret.sealed]];
      const opened = versions?.flatMap((sealed) => unsealInMesh(mesh, label, sealed) ?? []) ?? [];
      if (opened.length !== versions?.length) lost = label.name;
      return opened;
    },
  );
  return { ...values, lost };
}
