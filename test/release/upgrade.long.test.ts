// Needs: mpi, release
import { releases } from "./release.ts";
import { itUpgradesFrom } from "./upgrade-suite.ts";

itUpgradesFrom(releases.slice(0, -1));
