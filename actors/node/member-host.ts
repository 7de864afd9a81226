/**
 * Lets a simulation replace the host of an application's members. XState passes the `clock` of a
 * root actor to all its descendants, so the simulation attaches the host to that clock. Unlike a
 * table in a module, this also works across the package's bundles.
 */
import type { AnyActorRef } from 'xstate';
import type { Clock } from '../bus/clock.ts';
import type { Store, StoreOrigin } from '../io/storage.ts';
import type { PreviousIncarnation } from './incarnations.ts';
import type { MemberNode, MemberOptions } from './member.ts';

/** The clocks, the disk and the network of one member. */
export interface MemberHost {
  readonly clock: Clock;
  readonly wall: () => number;
  readonly openStore: (previous?: PreviousIncarnation) => Promise<Store>;
  readonly openOrigin: () => StoreOrigin;
  readonly createNode: (options: MemberOptions) => MemberNode;
}

/** The options of a member that a simulation reads. */
export interface HostedOptions {
  readonly cluster: string;
  readonly data?: string;
  readonly onError?: (message: string) => void;
}

interface Placement<Options> {
  readonly options: Options;
  /** Empty on a real host. */
  readonly host: Partial<MemberHost>;
}

/** The clock of a simulated process. */
export interface HostingClock extends Clock {
  placeMember<Options extends HostedOptions>(options: Options): Placement<Options>;
}

const isHosting = (clock: unknown): clock is HostingClock =>
  typeof clock === 'object' && clock !== null && 'placeMember' in clock;

/** Returns the host of the member that the actor `self` runs, and its options on that host. */
export const placeMember = <Options extends HostedOptions>(
  self: AnyActorRef,
  options: Options,
): Placement<Options> =>
  'clock' in self && isHosting(self.clock)
    ? self.clock.placeMember(options)
    : { options, host: {} };
