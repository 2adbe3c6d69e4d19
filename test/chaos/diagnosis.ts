import { execFile } from "node:child_process";
import { join } from "node:path";
import { RECENTLY } from "../../scheduler/explain/findings/outcomes.ts";
import { cliProgram } from "../../package/programs.fixture.ts";
import { FAULTS, type Scene } from "./faults.ts";
import { eventually, now, say } from "./time.ts";

const NAMED_SECONDS_MAX = 30;
const HEALED_SECONDS_MAX = 90;
/** These end by themselves within seconds, or end in another fault of the list. */
const BRIEF = ["daemon kill", "short pause", "Docker restart", "spot notice"];
/** `doctor` does not measure disks, and this delay harms no job. */
const UNSEEN = "slow disk";

/** Holds each fault until `doctor` names its node, and then waits until `doctor` finds nothing. Returns the misses. */
export async function checkDoctor(scene: Scene): Promise<readonly string[]> {
  const { site, random } = scene;
  const faults = Object.entries(FAULTS).filter(([kind]) => !BRIEF.includes(kind));
  const [unnamed, unhealed]: [string[], string[]] = [[], []];
  const diagnose = (): Promise<string> => presentFaults(join(site.common, "contexts/owner"));
  for (const [kind, { count = 1, fits = () => true, strike }] of faults) {
    const hosts = random
      .shuffled(site.hosts)
      .filter((host) => fits(host, scene))
      .slice(0, count);
    const [began, names] = [now(), hosts.flatMap(({ name, machine }) => [name, `${machine.address}:`])];
    const watched = eventually(async () => {
      const text = await diagnose();
      return names.some((name) => text.includes(name));
    }, NAMED_SECONDS_MAX).then((isNamed) => (isNamed ? now() - began : Infinity));
    await Promise.all(
      hosts.map((host) => strike(host, { ...scene, hold: async () => void (await watched) }, hosts)),
    );
    const repaired = now();
    if ((await watched) > NAMED_SECONDS_MAX) unnamed.push(kind);
    if (!(await eventually(async () => (await diagnose()) === "", HEALED_SECONDS_MAX)))
      unhealed.push(`${kind}: ${await diagnose()}`);
    say(
      `${kind}: named after ${(await watched).toFixed(0)} s, no finding ${(now() - repaired).toFixed(0)} s after the repair`,
    );
  }
  say(
    `doctor named ${faults.length - unnamed.length} of ${faults.length} faults, and found nothing after ${faults.length - unhealed.length} repairs`,
  );
  return [
    ...unnamed.filter((kind) => kind !== UNSEEN).map((kind) => `doctor missed the ${kind}`),
    ...unhealed.map((text) => `doctor after the ${text}`),
  ];
}

function presentFaults(context: string): Promise<string> {
  const words = [cliProgram, "doctor", "--context", context, "--output", "json"];
  return new Promise((resolve) => {
    execFile(process.execPath, words, { env: { ...process.env, GPUMESH_AGENT: "off" } }, (_, stdout) => {
      const { findings } = JSON.parse(stdout) as { findings: { grade: string; what: string }[] };
      resolve(
        findings
          .flatMap(({ grade, what }) => (grade === "note" || what.startsWith(RECENTLY) ? [] : what))
          .join("\n"),
      );
    });
  });
}
