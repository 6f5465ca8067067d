import { expose } from "comlink";
import { createLevelChecker } from "../src/checkers/index.ts";

/** The web worker that checks a run's history against consistency models. */
expose(createLevelChecker());
