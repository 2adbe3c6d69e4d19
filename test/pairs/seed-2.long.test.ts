import { describeRows } from "./pairs-suite.ts";
import { makeTable } from "./table.ts";

describeRows(makeTable(2));
