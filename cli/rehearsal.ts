/**
 * Runs most of the code that starts a district, without a socket or a store. V8 compiles a function
 * at its first call, so only code that has run can be kept (`fill-code-cache.ts`).
 */
import { readDistrict, shippedDistrict } from '../runtime/files/district-file.ts';
import { createCity } from '../simulation/district/city.ts';
import { programFor } from './program.ts';

/** By then the nodes have a leader. In virtual milliseconds. */
const RUN_MS = 1_500;

export const rehearse = async (): Promise<void> => {
  for (const name of ['up', 'lamps', 'node']) await programFor(name);
  const city = createCity({ seed: 1, district: readDistrict(shippedDistrict), journal: () => {} });
  city.start();
  await city.run(RUN_MS);
};
