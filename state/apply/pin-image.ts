/**
 * Only nodes can resolve a tag: they have the images, the credentials and the route to the registry. So each reports
 * its image when it is prepared, and the first prepared gang pins one for its job, and for its array or sweep.
 */
import type { JobArray } from "../../model/job/job-array.ts";
import type { JobRecord, Part } from "../../model/job/job.ts";
import { isSameImage, type ResolvedImage } from "../../model/job/resolved-image.ts";
import { terminating, type ActiveState } from "../finish.ts";
import { INFRASTRUCTURE_EXIT_CODE } from "../interruption.ts";
import type { StateView } from "../state-view.ts";
import type { State } from "../state.ts";

const NODES_NAMED_MAX = 5;
const PULL_ALWAYS = "submit with --pull always (in a job file: pull: always)";

/** The image that the job's next attempt must use; undefined while its nodes may choose. */
export function findPinnedImage(state: Groups, job: JobRecord): ResolvedImage | undefined {
  const pins = [job.image, ...(findGroup(state, job)?.images ?? [])];
  return pins.find((one) => one?.name === job.spec.container?.image);
}

/** Lets an ended job, and the rest of its array, resolve the tag again: the user may have rebuilt the image. */
export function unpinImage(state: State, job: JobRecord): JobRecord {
  if (findGroup(state, job)?.images !== undefined) updateGroup(state, job, { images: [] });
  const { image: _, imageWarning: _warning, refreshImage: _refresh, ...unpinned } = job;
  return unpinned;
}

/**
 * Pins the image once all parts have reported theirs. If some have another one, the gang is prepared again. If they
 * cannot pull it, a gang that would begin on different builds fails. Any other job gets a warning.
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

  const prepareAgain = (reason: string) =>
    terminating(current, attempt, { kind: "retry", cause: { kind: "move" }, reason });
  const group = findGroup(state, job);
  const known = attempt.image ?? findPinnedImage(state, job);
  const newest = findNewest(reported);
  const image = known ?? newest;
  const others = attempt.parts.filter((part) => part.image && !isSameImage(part.image, image));
  const isMixed = others.length > 0 && reported.some((one) => !isSameImage(one, newest));
  // A tag can be rolled back, so the newest build need not be the right one.
  if (isMixed && !known && !job.refreshImage && reported.every(({ digest }) => digest !== undefined)) {
    const reason = `image ${image.name} differs between the nodes, so they now ask its registry`;
    return { ...job, refreshImage: true, state: prepareAgain(reason) };
  }
  const mayPull = image.digest !== undefined && attempt.image === undefined;
  const isRestart =
    known && job.history.findLast(({ startedAt }) => startedAt !== null)?.outcome.kind === "retry";
  if (isMixed && !mayPull && !isRestart && !job.spec.container?.allowsOwnBuilds) {
    const reason = `${describeDifference(image, others)}, which cannot be pulled; push the right build to a registry, or give --pull missing to run each node's own`;
    const outcome = { kind: "fail", exitCode: INFRASTRUCTURE_EXIT_CODE, reason, blame: "image" } as const;
    return { ...job, state: terminating(current, attempt, outcome) };
  }
  if (!known) updateGroup(state, job, { images: [...(group?.images ?? []), image] });

  // The registry has not spoken for a local build, so its user is warned if it is passed over.
  const { refreshImage: _, ...unrefreshed } = job;
  const hasLocalBuild = others.some((part) => part.image?.digest === undefined);
  const pinned = { ...(hasLocalBuild ? unrefreshed : job), image, state: current };
  if (others.length > 0) {
    const difference = describeDifference(image, others);
    if (mayPull)
      return { ...pinned, state: prepareAgain(`${difference}, so all nodes now use ${image.digest}`) };
    const imageWarning = `${difference}, which cannot be pulled; push the image to a registry, and ${PULL_ALWAYS}`;
    updateGroup(state, job, { imageWarning });
    return { ...pinned, imageWarning };
  }

  const overridden = attempt.parts.filter((part) => part.image?.overridesTag);
  const { pull, checksTag } = job.spec.container ?? {};
  // The first task of an array has asked the registry for the others.
  const isChecked = checksTag && job.image === undefined && image.digest !== undefined;
  if (overridden.length === 0 || job.refreshImage || pull === "always" || isChecked) return pinned;
  const imageWarning = `${describeDifference(image, overridden)}, which is used instead and may be stale; for the registry's current image, ${PULL_ALWAYS}`;
  if (group?.imageWarning === undefined) updateGroup(state, job, { imageWarning });
  return { imageWarning, ...pinned };
}

function describeDifference({ name }: ResolvedImage, parts: readonly Part[]): string {
  const named = parts.slice(0, NODES_NAMED_MAX).map(({ node }) => node);
  const more = parts.length > named.length ? ` and ${parts.length - named.length} more` : "";
  return `image ${name} on ${named.join(", ")}${more} differs from the job's`;
}

function findNewest(reported: readonly ResolvedImage[]): ResolvedImage {
  const newest = reported.reduce((a, b) => (b.createdAt > a.createdAt ? b : a));
  return reported.find(({ id, digest }) => id === newest.id && digest !== undefined) ?? newest;
}

/** The image fields of an array or a sweep. */
type Group = Pick<JobArray, "images" | "imageWarning">;
type Groups = Pick<StateView, "array" | "sweeps">;

function findGroup(state: Groups, { spec }: JobRecord): Group | undefined {
  return spec.member ? state.array(spec.member.array) : spec.trial && state.sweeps.get(spec.trial.sweep);
}

function updateGroup(state: State, { spec }: JobRecord, change: Group): void {
  const array = spec.member && state.array(spec.member.array);
  if (array) state.putArray({ ...array, ...change });
  const sweep = spec.trial && state.sweeps.get(spec.trial.sweep);
  if (sweep) state.putSweep({ ...sweep, ...change });
}
