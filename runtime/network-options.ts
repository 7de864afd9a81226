/** The network settings of every process that joins or listens to a district. */
import { parseSeeds } from '../transport/seed-peers/seed-peers.ts';
import { OperatorError } from './files/operator-error.ts';

export interface NetworkOptions {
  /** The address of the local network interface to use. */
  readonly interface: string;
  /** Seed peers, by address or DNS name. If there are any, unicast replaces multicast. */
  readonly peers?: readonly string[] | undefined;
}

/** Throws an `OperatorError` if a seed peer is invalid. */
export const assertSeeds = (peers: NetworkOptions['peers'] = []): void => {
  try {
    parseSeeds(peers);
  } catch (error) {
    throw new OperatorError(`peers: ${(error as Error).message}`);
  }
};
