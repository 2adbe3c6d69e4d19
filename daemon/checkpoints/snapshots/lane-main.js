import "../../../package/strip-types.js";

/** The program of a thread of `CaptureLanes`. */
const { serveLane } = await import("./capture-lanes.ts");
await serveLane();
