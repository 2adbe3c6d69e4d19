import { appendFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { chooseSeeds } from "../../harness/seeds.ts";
import { chooseRelease } from "../../release/release.ts";
import { findDifference } from "./compare.ts";
import { followAdvice } from "./next-step.ts";
import { StoryRun } from "./story-run.ts";
import { StorySite } from "./story-site.ts";
import { composeStory, listJobs, type Story } from "./story.ts";
import { isAmbiguous, leaveUndisturbed, varyStory } from "./variations.ts";

/** docs/internals/testing.md describes these. */
const { STORIES_SEEDS, STORIES_RESULTS } = process.env;
const REFUSALS_MAX = 2;
/** Fewer seeds of the user's choice are no sample. */
const SAMPLE_MIN = 50;

interface Verdict {
  /** `agrees`, `refused`, or a kind of difference. */
  readonly kind: string;
  readonly detail: string;
}

/** Runs the stories of the seeds on one mesh, several at a time. Each seed is a test. */
export function describeStories(usual: string, hasContainers: boolean): void {
  const stories = chooseSeeds("STORIES_SEEDS", usual).map((seed) =>
    varyStory(composeStory(seed, hasContainers)),
  );
  const refused: number[] = [];
  let site: StorySite;
  beforeAll(async () => {
    const needsDocker = stories.flatMap(listJobs).some(({ inContainer }) => inContainer);
    site = await StorySite.start(chooseRelease("STORIES_RELEASE"), needsDocker);
  });
  afterAll(() => site?.remove());

  describe.concurrent("a story ends as its undisturbed run", () => {
    for (const story of stories)
      it(`seed ${story.seed}`, async () => {
        const { kind, detail } = await checkStory(site, story, REFUSALS_MAX);
        if (STORIES_RESULTS !== undefined)
          appendFileSync(STORIES_RESULTS, `${story.seed}\t${kind}\t${detail.split("\n")[0]}\n`);
        if (kind === "refused" && !isAmbiguous(story)) refused.push(story.seed);
        if (kind !== "refused" && kind !== "agrees")
          expect.fail(
            `${kind}: ${detail}\nSTORIES_SEEDS=${story.seed} runs this story again: ${JSON.stringify(story)}`,
          );
      });
  });

  if (STORIES_SEEDS === undefined || stories.length >= SAMPLE_MIN)
    it("at most one story in ten is refused without being ambiguous", () => {
      expect(refused.length, `seeds ${refused.join(", ")}`).toBeLessThanOrEqual(stories.length / 10);
    });
}

/** A job that fails only without the disk counts as refused too, if its user is told a next step that works. */
async function checkStory(site: StorySite, story: Story, refusalsLeft: number): Promise<Verdict> {
  const run = new StoryRun(site, story, "by default");
  const [onDisk, byDefault] = await Promise.all([
    new StoryRun(site, leaveUndisturbed(story), "on the shared disk").play(),
    run.play(),
  ]);
  for (const job of listJobs(story)) {
    const [disk, outcome] = [onDisk.get(job.name), byDefault.get(job.name)];
    // Two runs that both break would agree on nothing.
    if (
      outcome === undefined ||
      disk === undefined ||
      !disk.seen.has("after.0.0") ||
      disk.transcript.includes("runs on a copy")
    )
      return {
        kind: "broken",
        detail: `job ${job.name} has not worked on the shared disk\n${disk?.transcript}`,
      };
    const difference = findDifference(job, disk, outcome);
    if (difference === undefined) continue;
    const transcript = [...byDefault.values()].map((one) => one.transcript).join("");
    const detail = `job ${job.name}, folder ${story.folder}: ${difference.lines.join("\n")}\n${transcript}`;
    const isRefusal =
      difference.kind === "ending" && !outcome.ending.startsWith("succeeded") && refusalsLeft > 0;
    const next = isRefusal ? followAdvice(story, job.name, outcome.message, run.ids) : undefined;
    if (next === undefined) return { kind: difference.kind, detail };
    const again = await checkStory(site, next, refusalsLeft - 1);
    return ["agrees", "refused"].includes(again.kind)
      ? { kind: "refused", detail }
      : { kind: "advice", detail: `${again.detail}\nThat came of following the advice for ${detail}` };
  }
  return { kind: "agrees", detail: "" };
}
