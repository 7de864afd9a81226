/** Repeats model checks on XState's own interpreter. */
import '../model-checker/election.ci.test.ts';
import '../model-checker/electorate.ci.test.ts';
import '../model-checker/genesis.sweep.test.ts';
import '../model-checker/lease.ci.test.ts';
import '../model-checker/replica.sweep.test.ts';
import '../model-checker/small-bounds.ci.test.ts';
import '../model-checker/voters.sweep.test.ts';
