import { itChecksMeshes, itTrainsWith } from "./frameworks-suite.ts";

itTrainsWith("MPI");
itChecksMeshes();
