import { itTrainsWith } from "./frameworks-suite.ts";

itTrainsWith("other launchers");
