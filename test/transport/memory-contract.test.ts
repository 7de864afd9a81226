/** Runs the transport contract tests against the simulated network. */
import { MemoryNetwork } from '../../transport/simulated/memory.ts';
import { transportContract } from './contract.ts';
import { seeded } from './seeded-random.ts';

transportContract('the in-memory network', () => {
  const network = new MemoryNetwork({ random: seeded(1), later: setTimeout });
  let count = 0;
  return {
    join: () => {
      count += 1;
      return network.transport(`node ${count}`);
    },
  };
});
