import { describe, expect, it } from "vitest";
import { readBatchScript } from "../batch-script.ts";
import { readStep } from "../step.ts";
import { packSubmitted } from "../submitted.ts";
import { enterScript, enterStep } from "./entry.ts";
import { planContainer } from "./job-container.ts";

const CALLER = { HOME: "/home/ann", TAG: "7", PATH: "/p", LANG: "de_DE", DATAPATH: "/d", CPATH: "/c" };
const SRUN = "srun --container-image=a";

function plan(body: string, ...words: string[]) {
  const script = readBatchScript("s", `#!/bin/bash\n${body}\n`, {});
  script.options.read(words);
  return { ...script, ...planContainer({ ...script, arguments: ["first"] }, CALLER, "/my code") };
}

describe("sbatch", () => {
  it.each([
    ["srun -N 2 \\\n --container-image nvcr.io#nvidia/x:1 true", "nvcr.io/nvidia/x:1"],
    ["srun --container-image='docker://$oauthtoken@r.io:5000#x' true", "r.io:5000/x"],
    ["srun --container-image=x@sha256:0f true", "x@sha256:0f"],
    ["#SBATCH --image=docker:x:1", "x:1"],
    ['#SBATCH --container-image="r.io#x"\nsrun --container-image=./b.sqsh true', "r.io/x"],
    ['A=x; export B="${C:-${A}}:$TAG" # it\'s so\nsrun --container-image="$B" true', "x:7"],
    [': "${I:=x}" "${TAG:=1}"\ndeclare -a ARGS=(\n # why\n --container-image $I:$TAG\n)', "x:7"],
    ['O="-l"\nO+=" --container-image=$1"\nsrun $O true', "first"],
    ["if true; then I=x; srun --container-image=$I true; fi", "x"],
    [`cat <<'E'\nit's ${SRUN}b\nE\nN=$(( (1 + 2) << 1 ))\n${SRUN} true`, "a"],
    ['if [ -n "$I" ]\nthen\n A=(--container-image $I --container-mounts /a:/b)\nfi', undefined],
    [`# ${SRUN}\necho ${SRUN}\nsrun -l python deploy.py --container-image=b`, undefined],
  ])("finds the image of %j", (body, image) => {
    expect(plan(body).container?.image).toBe(image);
  });

  it.each([
    ["srun \\\n--container-image=$(pwd)/a.sqsh", /^s:3: .* not from files: give sbatch --container-image=/],
    [`${SRUN} x\n${SRUN}b x`, /^s:3: .* also names a/],
    ["I=$(cat name)\nsrun --container-image=$I", /^s:3: .* must be known/],
    [". ./settings; srun --container-image=$I", /must be known/],
    ["if x; then I=a; else I=b; fi; srun --container-image=$I", /must be known/],
    ["I=a; x && I=b; srun --container-image=$I", /must be known/],
    ["for I in a b; do srun --container-image=$I; done", /must be known/],
    ["#SBATCH --container-image=r.io#x", /^s:2: the image name contains "#"/],
    ["#SBATCH --image=a\nsrun shifter x", /^s:3: .* remove shifter/],
    [`${SRUN} --container-mounts=/a/$SLURM_JOB_ID`, /mounts must be known/],
    [`${SRUN} --container-mounts=tmpfs:/a`, /give paths/],
    [`${SRUN} --container-mounts=/a:/a:ro+rprivate`, /remove :ro\./],
    [`${SRUN} --container-mounts=/a:/b`, /write \/a in place of \/b/],
    [`${SRUN} --container-mounts=.:/w python /w/train.py`, /in place of \/w/],
  ])("refuses %j", (body, message) => {
    expect(() => plan(body)).toThrow(message);
  });

  it.each(["I=x$I$I\n", "I=${I:-", 'I="$(', "I=`'\\"])("reads 10,000 times %j", (piece) => {
    expect(plan(`${SRUN} x\n${piece.repeat(10_000)}`).container?.image).toBe("a");
  });

  it("adds up repeated mounts, and lets the command line replace them", () => {
    const body = `#SBATCH --container-mounts=/a\n#SBATCH --container-mounts=/b/:/b:rw\n${SRUN}`;
    expect(plan(body).container?.mounts).toMatchObject([{ source: "/a" }, { source: "/b" }]);
    expect(plan(body, "--container-mounts=/c").container?.mounts).toMatchObject([{ source: "/c" }]);
  });

  it("starts the script in the source of its working directory, and says so", () => {
    const { container, warnings } = plan(
      "",
      "--container-image=a",
      "--container-mounts=/my code:/w,/d",
      "--container-workdir=/w/src",
    );
    expect(container && enterScript(container)).toMatchObject({ paths: ["/d"], workdir: "./src" });
    expect(warnings).toEqual([expect.stringContaining("nothing is mounted at /w")]);
  });

  it.each([
    ["", ["TAG", "DATAPATH"]],
    ["--container-env=CPATH --container-mount-home", ["SBATCH_HOME", "TAG", "DATAPATH", "CPATH"]],
  ])("keeps the image's variables with %j", (words, names) => {
    const all = Object.keys(packSubmitted(plan(`${SRUN} ${words}`), CALLER));
    expect(all.filter((name) => !/SCRIPT|SLURM/.test(name))).toEqual(names);
  });
});

describe("srun", () => {
  const body = `${SRUN} --container-mounts="$PWD:/w,/d"`;
  const enter = (words: string, { container } = plan(body)) =>
    enterStep(container, readStep([...words.split(" "), "true"], {}).options, {
      cwd: "/copy",
      folder: "/copy",
      start: "/copy",
    });

  it.each(["--container-mounts=/copy:/w", "-l"])("finds its working directory in a copy with %s", (word) => {
    expect(enter(`${word} --container-image=docker://a --container-workdir=/w/src`)).toEqual({
      paths: ["/d"],
      workdir: "/copy/src",
      warnings: [],
    });
  });

  it.each(["image=b", "mounts=/e", "mounts=/d:/d:ro", "mounts=/copy:/d", "entrypoint", "mount-home"])(
    "refuses an unforeseen --container-%s",
    (option) => {
      expect(() => enter(`--container-${option}`)).toThrow("give the option to sbatch");
    },
  );

  it("refuses an image in a job without one, and names an override", () => {
    expect(() => enter("--container-image=a", plan(body, "--container-image="))).toThrow("has no container");
    expect(enter("--container-image=a", plan(body, "--container-image=b")).warnings).toEqual([
      "--container-image=a: overridden by sbatch --container-image=b",
    ]);
  });
});
