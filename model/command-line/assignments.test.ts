import { expect, it } from "vitest";
import { maskAssignments, maskUnparsed } from "./assignments.ts";

it.each([
  "python train.py model=resnet50_v2 +trainer.logger=tensorboard --data=/mnt/imagenet",
  "CUDA_VISIBLE_DEVICES=0,1,2,3 python train.py",
  "LR=0.00001234 EPS=1.25e-08 SEED=1234567890 python train.py",
  `A="1234567" B= python train.py`,
  "make install PREFIX=/usr/local/tool",
  "dd if=/dev/urandom of=/tmp/random.bin",
  "timeout 1h python train.py data=imagenet-21k",
  "env A=1 python train.py data=imagenet-21k",
  `python -c 'name="a long text"; print(name)'`,
  "python - <<E\nname='a long text'\nE",
  `bash -c "python train.py data=imagenet-21k"`,
  "curl 'https://data.invalid/get?name=imagenet-21k'",
])("leaves %j as it is", (line) => {
  expect(maskAssignments(line)).toBe(line);
});

const LEAKS = [
  ["A=made-up-1 sh t.sh", "A=* sh t.sh"],
  [`a='made up 1' B="made"-up-2 sh t.sh`, "a=* B=* sh t.sh"],
  ["A=made-up-1; cd x\nB+=made-up-2 && t", "A=*; cd x\nB+=* && t"],
  [`export A=made-up-1 "B=made up 2" C=1; t`, "export A=* B=* C=1; t"],
  ["declare -x A=(made up one); t", "declare -x A=*; t"],
  ["(A=$(B=made-up-1 t) u)", "(A=* u)"],
  ["echo $(B=made-up-1 t) `C=made-up-2 u`", "echo $(B=* t) `C=* u`"],
  ["mpirun -n 2 /usr/bin/env -u X A=made-up-1 t", "mpirun -n 2 /usr/bin/env -u X A=* t"],
  ["sudo -E A=made-up-1 python t.py", "sudo -E A=* python t.py"],
  ["time A=made-up-1 t", "time A=* t"],
  ["'A=made!up!1' sh t.sh", "A=* sh t.sh"],
  [`srun bash -lc "cd x; A=made-up-1 t"`, "srun bash -lc 'cd x; A=* t'"],
  ["bash <<E\nA=made-up-1 t\nE", "bash <<E\nA=* t\nE"],
  ["A=made\\ up\\ 1 t", "A=* t"],
  ["A=ääää t", "A=* t"],
  ["if t; ) fi; A=made-up-1 t", "if t; ) fi; A=* t"],
  [`A="made up 1`, "A=*"],
] as const;

it.each(LEAKS)("masks %j", (line, masked) => {
  expect(maskAssignments(line)).toBe(masked.replaceAll("*", "********"));
});

it("masks a line that has lost its line breaks and its end, wherever it was cut", () => {
  for (const [line] of LEAKS)
    for (let end = 0; end <= line.length; end++)
      expect(maskUnparsed(line.slice(0, end).replaceAll("\n", " "))).not.toMatch(/made|up|ä/);
});
