/** Repeats the scenarios with the sweep's rounds and districts, which `rounds.ts` lists. */
import './faults.ci.test.ts';
