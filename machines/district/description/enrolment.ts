/**
 * The enrolment of a district's node: `machines/cluster/membership/enrolment.ts`, which here also
 * registers the description of the node's intersection. That is the one that the district has agreed
 * on, as far as the node knows. If the leader has another, the node learns it from the log and restarts
 * (`description.ts`).
 *
 * A node that the agreed description does not name only follows the log, because an operator's change
 * may name it later. So does a node that waits for its district, until the log contains its
 * intersection: a registration would offer its file.
 */

import { assertEvent, assign } from 'xstate';
import type { Only } from '../../../protocol/cluster/event.ts';
import type { Intersection, Link } from '../../../protocol/district/district.ts';
import type { BusEvent, Emitted } from '../../../protocol/district/events/event.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { descriptionOf } from '../../../protocol/district/log/roster.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { retype } from '../../cluster/machine-types.ts';
import {
  type Events as ClusterEvents,
  type EnrolmentInput as ClusterInput,
  createEnrolmentMachine,
} from '../../cluster/membership/enrolment.ts';
import { type StatusInput, withholdsFile } from './startup-status.ts';

export interface EnrolmentInput extends ClusterInput, StatusInput {
  readonly intersection: Intersection | null;
  readonly links: readonly Link[];
}

export interface Context extends EnrolmentInput {
  /** True while the connected lamp driver cannot carry out flash and dark orders. */
  readonly lacksOverrides?: boolean;
}

export type Events = Only<BusEvent, ClusterEvents['type'] | 'lamps.ready'>;

/** Registers the node and its intersection in the replicated state. */
export const enrolmentMachine = retype(
  createEnrolmentMachine({
    describe: ({ intersection, links, features, lacksOverrides }: Context) => ({
      ...(intersection && { intersection }),
      links: [...links],
      ...(features &&
        lacksOverrides && { features: features.filter((feature) => feature !== 'lampOverrides') }),
    }),
    isExcluded: ({ id, intersection, status = 'unverified' }: Context, state?: State) => {
      const agreed = state && intersection && descriptionOf(state, intersection.id);
      return agreed ? !nodesOf(agreed).includes(id) : withholdsFile(status);
    },
    on: {
      'lamps.ready': {
        description: 'Records whether the lamp driver supports overrides.',
        guard: 'hasDriverChanged',
        actions: 'recordDriver',
      },
    },
    onEnrolled: {
      'lamps.ready': {
        description: "The lamp driver's features have changed: registers again.",
        guard: 'hasDriverChanged',
        target: 'asking',
        actions: 'recordDriver',
      },
    },
    guards: {
      hasDriverChanged: ({ context, event }: { context: Context; event: Events }) => {
        assertEvent(event, 'lamps.ready');
        return (event.canOverride === false) !== (context.lacksOverrides === true);
      },
    },
    actions: {
      recordDriver: assign<Context, Events, undefined, Events, never>(({ event }) => {
        assertEvent(event, 'lamps.ready');
        return { lacksOverrides: event.canOverride === false };
      }),
    },
  }),
  {} as { context: Context; events: Events; input: EnrolmentInput; emitted: Emitted },
);
