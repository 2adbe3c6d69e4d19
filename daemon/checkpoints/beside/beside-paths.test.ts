import { expect, it } from "vitest";
import { mayBeResult } from "./beside-paths.ts";

it.each(["cfg.yaml", "hyperparams.json", "run-config.json", "config_resolved.yaml", "train_opt.txt"])(
  "%s is no result",
  (name) => expect(mayBeResult({ path: `runs/1/${name}` })).toBe(false),
);

it.each(["7.yaml", "params.npz", "best_params.json"])("%s may be one", (name) =>
  expect(mayBeResult({ path: `runs/1/${name}` })).toBe(true),
);
