/** Lets XState's own interpreter step all machines in the tests that begin with this file. */
import '../machines/node.ts';
import { interpretMachines } from '../machines/steps.ts';

interpretMachines();
