import { defined, given } from "../model/defined.ts";
import { specBy } from "../model/job/alternatives.ts";
import { INPUT_SECRET } from "../model/job/job-input.ts";
import type { JobSpec } from "../model/job/job.ts";
import { formatJobFile, toJobFile, type Surroundings } from "../model/job/to-job-file.ts";
import type { Secret } from "../model/secrets/secret.ts";
import { durationSeconds, isoDuration } from "../model/text/duration.ts";
import { patchBetween, patched, type Entries } from "./merge-patch.ts";
import { EXPORT_EVERY_DEFAULT } from "./resolve.ts";
import { CHANGEABLE } from "./schema/job-file-schema.ts";
import { writeVolume } from "./to-pool-file.ts";

/** A job file in YAML that submits the same job. It names secrets without their values, and a comment names the uploads and stdin. */
export function printJob(stored: JobSpec, surroundings: Surroundings = {}): string {
  return formatJobFile(specBy(stored, 0), surroundings, writeMore);
}

function writeMore(spec: JobSpec): Entries {
  const { volumes, resumes, resumeBucket, export: exported } = spec;
  const resumed = given(resumes, ({ job, attempt }) => (attempt === undefined ? job : `${job}@${attempt}`));
  return defined({
    ...writeAlternatives(spec),
    moveUpAfter: given(spec.moveUpAfterSeconds, isoDuration),
    secrets: spec.secrets?.filter(({ name }) => name !== INPUT_SECRET).map(writeSecret),
    volumes: volumes && Object.fromEntries(volumes.map((volume) => [volume.path, writeVolume(volume)])),
    export: exported && { ...writeVolume(exported.bucket), every: writeInterval(spec) },
    resumeFrom: resumeBucket === undefined ? resumed : writeVolume(resumeBucket),
    ...writeLogin(spec),
  });
}

function writeSecret(secret: Secret): Entries {
  const { name, expand } = secret;
  return defined({
    name,
    secret: "kept" in secret && secret.kept !== name ? secret.kept : undefined,
    expand,
  });
}

function writeInterval({ export: exported, checkpoint }: JobSpec): string | undefined {
  const seconds = exported?.everySeconds;
  // Without a checkpoint, even the default would get a warning.
  return checkpoint === undefined && seconds === durationSeconds(EXPORT_EVERY_DEFAULT)
    ? undefined
    : given(seconds, isoDuration);
}

function writeLogin(spec: JobSpec): Entries {
  const login = spec.container?.login;
  if (login === undefined) return {};
  const { username, password } = login;
  const credentials = defined({ username, secret: "kept" in password ? password.kept : undefined });
  const containerSettings = patched(toJobFile(spec)["containerSettings"], {
    imageSourceRegistry: { credentials },
  });
  return { containerSettings };
}

function writeAlternatives(spec: JobSpec): Entries {
  // `spot: prefer` has doubled them.
  const count = (spec.alternatives?.length ?? 0) / (spec.prefersSpot ? 2 : 1);
  if (count <= 1) return {};
  const files = Array.from({ length: count }, (_, nth) => withoutDefaults(toJobFile(specBy(spec, nth))));
  const [first = {}, ...others] = files;
  const alternatives = others.map((other) =>
    Object.fromEntries(
      Object.entries(patchBetween(first, other)).filter(([name]) => CHANGEABLE.includes(name)),
    ),
  );
  return { alternatives };
}

function withoutDefaults(file: Entries): Entries {
  return patched({}, JSON.parse(JSON.stringify(file))) as Entries;
}
