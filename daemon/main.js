import "../package/strip-types.js";
import "./main/runtime.js";

/** gpumeshd: the daemon's program. `gpumesh` starts it for what needs a daemon's own code. */
await import("./commands/program.ts");
