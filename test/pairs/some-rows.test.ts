import { describeRows } from "./pairs-suite.ts";
import { makeTable } from "./table.ts";

describeRows(makeTable(1).filter(({ event }) => event === "power cut"));
