import { expect, it } from "vitest";
import { mayBeSave } from "./save-names.ts";
import { suggestMark } from "./suggest-mark.ts";

/** Each file is written a second after the one before it, and a dash stands for a minute. */
it.each([
  ["ckpt.pt train.log", "ckpt.pt"],
  ["run/last.pt run/best.pt run/results.csv run/plot.png", "**/last.pt"],
  ["epoch=8-step=90.ckpt - epoch=9-step=100.ckpt metrics.json", "epoch=*-step=*.ckpt"],
  ["20270104-1200/epoch_9.pth - 20270104-1200/epoch_10.pth", "**/epoch_*.pth"],
  ["checkpoint-5/model.safetensors checkpoint-5/rng_state.pth", "**/checkpoint-*/rng_state.pth"],
  ["step-5/random_1.pkl - step-5/model.bin step-5/random_0.pkl", "**/step-*/random_0.pkl"],
  ["step-5/random_0.pkl step-5/random_1.pkl", "**/step-*/random_1.pkl"],
  ["p3l4gs2x/checkpoints/model[a].h5", "**/model?a?.h5"],
  ["model_4999.pth inference/predictions.pth eval/050.pth", "model_*.pth"],
  ["sample_run/.ckpt/last.pt", "sample_run/.ckpt/last.pt"],
  ["checkpoints/0010000.pt", "**/checkpoints/*.pt"],
  ["args.pkl train_cache.pt step-5.msgpack val_predictions.npy", "step-*.msgpack"],
  ["args.pkl upsampler_100.pt", "upsampler_*.pt"],
  ["link_prediction_epoch3.pt", "link_prediction_epoch*.pt"],
  ["config.json best.pt", undefined],
])("after %s, suggests %s", (writes, pattern) => {
  let changedAtMs = 0;
  const files = writes
    .split(" ")
    .map((path) => ({ path, size: 10, changedAtMs: (changedAtMs += path === "-" ? 60_000 : 1_000) }));
  expect(suggestMark(files)).toBe(pattern);
});

it("suggests no file of settings beside a save, even a small one", () => {
  const sizes = { "cache.pt": 1e9, "step-5.pt": 1e5, "args.pkl": 300 };
  const files = Object.entries(sizes).map(([path, size], nth) => ({ path, size, changedAtMs: nth }));
  expect(suggestMark(files)).toBe("step-*.pt");
});

it("takes rows in a folder of logs for no save, unlike other files there", () => {
  const paths = ["structured_logs/rank_0.jsonl", "lightning_logs/0/state.json", "results/rows.jsonl"];
  expect(paths.map((path) => mayBeSave(path))).toEqual([false, true, true]);
});
