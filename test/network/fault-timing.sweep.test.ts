/** Repeats the scenarios with the sweep's rounds and districts, which `rounds.ts` lists. */
import './fault-timing.ci.test.ts';
