import { expect, it } from "vitest";
import { publicName } from "./default-name.ts";

const show = (name: string, commandLine: string) =>
  publicName({ name, toolkit: { kind: "customToolkit", commandLine } });

it.each([
  ["train", "HF_TOKEN=hf_madeup1 sh train.sh"],
  ["llama-3-8b", "MODEL=meta/llama-3-8b python train.py"],
  ["model-resnet50_v2", "python train.py model=resnet50_v2"],
  ["CUDA_VISIBLE_DEVICES-0", "CUDA_VISIBLE_DEVICES=0 python train.py"],
  ["BERT-large-uncased", "python train.py"],
])("others see the name %s of %j", (name, line) => {
  expect(show(name, line)).toBe(name);
});

it.each([
  ["URI-madeup-12", "cd '/home/ann' 2>/dev/null; URI=madeup.12 python3 train.py", "python3"],
  ["ann-madeup-host", "URI=https://ann:madeup@host python3 train.py", "python3"],
  ["madeup", "AWS_SECRET_ACCESS_KEY=abcdefgh/madeup ./train.sh", "train-sh"],
  ["A-made", "A='made up value' sh train.sh", "sh"],
  ["A-made-up-1", "'A=made!up!1' sh train.sh", "sh"],
  ["-A-madeup-12", "(A=madeup.12 sh train.sh)", "sh"],
  ["HF_TOKEN-hf_madeup1", "", "HF_TOKEN"],
])("others do not see the stored name %s of %j", (name, line, shown) => {
  expect(show(name, line)).toBe(shown);
});
