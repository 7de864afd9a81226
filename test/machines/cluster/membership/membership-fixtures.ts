/** Inputs and announcements for tests of `membership.ts`. */

import {
  type MembershipInput,
  membershipMachine,
} from '../../../../machines/cluster/membership/membership.ts';
import type { Only } from '../../../../protocol/cluster/event.ts';
import { contractDigest } from '../../../../protocol/cluster/timing.ts';
import type { Message } from '../../../../protocol/district/events/messages.ts';
import { NODE_FEATURES } from '../../../../protocol/district/log/features.ts';
import { contract, MachineRunner } from '../../machine-runner.ts';

export const address = (k: number) => ({ host: '10.0.0.1', port: 6000 + k });

export const inputOf = (rest: Partial<MembershipInput> = {}): MembershipInput => ({
  id: 'n1',
  incarnation: 1,
  outbids: 0,
  store: 's1',
  district: 'town',
  contract: contract(),
  filed: (rest.contract ?? contract()).timing,
  agreed: null,
  versions: [1, 1],
  isObserver: false,
  ...rest,
});

export const announce = (
  k: number,
  rest: Partial<Only<Message, 'membership.announce'>> = {},
): Only<Message, 'membership.announce'> => ({
  type: 'membership.announce',
  district: 'town',
  ...address(k),
  store: `s${k}`,
  phase: 'member',
  asks: false,
  versions: [1, 1],
  features: [...NODE_FEATURES],
  contract: contractDigest(contract()),
  term: 0,
  ...rest,
});

/** Starts a node that has completed its start-up and joined a cluster. */
export const memberOf = (rest: Partial<MembershipInput> = {}) => {
  const runner = new MachineRunner(membershipMachine, inputOf(rest));
  runner.send({ type: 'wire.opened', ...address(1) });
  runner.pass(500);
  runner.send({ type: 'genesis.formed', group: 'g' });
  runner.pass(50);
  return runner;
};
