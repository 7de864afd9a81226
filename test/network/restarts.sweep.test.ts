/** Repeats the scenarios with the sweep's rounds and districts, which `rounds.ts` lists. */
import './restarts.ci.test.ts';
