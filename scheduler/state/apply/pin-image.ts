/**
 * Only nodes can resolve a tag: they have the images, the credentials and the route to the registry. So each reports
 * its image when it is prepared, and the first prepared gang pins one for its job, and for its array or sweep.
 */
import type { JobRecord, Outcome } from "../../model/job/job.ts";
import { isSameImage, type ResolvedImage } from "../../model/job/resolved-image.ts";
import { terminating, type ActiveState } from "../finish.ts";
import type { State } from "../state.ts";

const NODES_NAMED_MAX = 5;

/** The image that the job's next attempt must use; undefined while its nodes may choose. */
export function findPinnedImage(state: State, { spec, image }: JobRecord): ResolvedImage | undefined {
  const group = spec.member
    ? state.array(spec.member.array)
    : spec.trial && state.sweeps.get(spec.trial.sweep);
  return [image, ...(group?.images ?? [])].find((one) => one?.name === spec.container?.image);
}

/**
 * Pins the image once all parts have reported theirs. If some have another one, the gang is prepared again, or gets a
 * warning if they cannot pull it.
 */
export function pinImage(
  state: State,
  job: JobRecord,
  current: ActiveState,
): JobRecord & { readonly state: ActiveState } {
  const { attempt } = current;
  const reported = attempt.parts.flatMap(({ image }) => image ?? []);
  if (current.kind !== "starting" || reported.length < attempt.parts.length)
    return { ...job, state: current };

  const image = findPinnedImage(state, job) ?? pinNewest(state, job, reported);
  const pinned = { ...job, image, state: current };
  const others = attempt.parts.filter((part) => part.image && !isSameImage(part.image, image));
  if (others.length === 0) return pinned;

  const named = others.slice(0, NODES_NAMED_MAX).map(({ node }) => node);
  const more = others.length > named.length ? ` and ${others.length - named.length} more` : "";
  const difference = `image ${image.name} on ${named.join(", ")}${more} differs from the job's`;
  if (image.digest === undefined || attempt.image !== undefined) {
    const cure = "push the image to a registry, and submit with --pull always";
    return { ...pinned, imageWarning: `${difference}, which cannot be pulled; ${cure}` };
  }
  const reason = `${difference}, so all nodes now use ${image.digest}`;
  const again: Outcome = { kind: "retry", cause: { kind: "move" }, reason };
  return { ...pinned, state: terminating(current, attempt, again) };
}

function pinNewest(state: State, { spec }: JobRecord, reported: readonly ResolvedImage[]): ResolvedImage {
  const newest = reported.reduce((a, b) => (b.createdAt > a.createdAt ? b : a));
  const image = reported.find(({ id, digest }) => id === newest.id && digest !== undefined) ?? newest;
  const array = spec.member && state.array(spec.member.array);
  if (array) state.putArray({ ...array, images: [...(array.images ?? []), image] });
  const sweep = spec.trial && state.sweeps.get(spec.trial.sweep);
  if (sweep) state.putSweep({ ...sweep, images: [...(sweep.images ?? []), image] });
  return image;
}
