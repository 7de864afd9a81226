/** Repeats seeded simulations on XState's own interpreter. */
import '../scenarios/far-behind.ci.test.ts';
import '../scenarios/run-seed.ci.test.ts';
import '../scenarios/run-seed.sweep.test.ts';
import '../scenarios/shared-seeds.ci.test.ts';
