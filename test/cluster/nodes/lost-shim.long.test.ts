import { testLostShim } from "./lost-shim-suite.ts";

testLostShim();
