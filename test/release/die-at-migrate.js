// Kills a daemon of a test mesh, once, when it is about to apply `migrate`: the entry is committed, and no record shows it.
import { existsSync, writeFileSync } from "node:fs";

const mark = `${process.env.GPUMESH_TEST_DAEMON}.died`;
const { parse } = JSON;
JSON.parse = (text, reviver) => {
  if (typeof text === "string" && text.startsWith('{"kind":"migrate"') && !existsSync(mark)) {
    writeFileSync(mark, "");
    process.kill(process.pid, "SIGKILL");
  }
  return parse(text, reviver);
};
