/**
 * Asks a lamp driver that has another description of the intersection to load the node's. The
 * request is repeated, because the driver's file may be copied later. Loading ends all greens, which
 * a duplicate of a running node must not cause, so nothing is sent before the duplicate id check.
 */
import { assertEvent, emit, not, setup } from 'xstate';
import type { Emitted, FactOf } from '../../../protocol/district/events/event.ts';

export type Events = FactOf<'membership.settled' | 'lamps.compared'>;

const RETRY_INTERVAL_MS = 2_000;

/** Emits `reload.requested` periodically while the lamp driver has another description. */
export const reloadMachine = setup({
  types: {} as { events: Events; emitted: Emitted },
  delays: { retry: RETRY_INTERVAL_MS },
  guards: {
    needsReload: ({ event }) => {
      assertEvent(event, 'lamps.compared');
      return event.needsReload;
    },
    needsNoReload: not('needsReload'),
  },
  actions: { requestReload: emit({ type: 'reload.requested' as const }) },
}).createMachine({
  id: 'reload',
  description: "Asks the lamp driver to load the node's intersection description.",
  initial: 'unsettled',
  states: {
    unsettled: {
      description: 'The duplicate id check is running.',
      on: {
        'lamps.compared': {
          description: 'The driver has another description.',
          guard: 'needsReload',
          target: 'deferred',
        },
        // A custom `LampPort` that never reports `lamps.compared` relies on this one request.
        'membership.settled': {
          description: 'The duplicate id check has passed.',
          target: 'idle',
          actions: 'requestReload',
        },
      },
    },
    deferred: {
      description: 'The driver has another description, but this node may be a duplicate.',
      on: {
        'lamps.compared': {
          description: 'The driver no longer needs to load the description.',
          guard: 'needsNoReload',
          target: 'unsettled',
        },
        'membership.settled': {
          description: 'The duplicate id check has passed.',
          target: 'asking',
        },
      },
    },
    idle: {
      description: 'No connected driver needs to load a description.',
      on: {
        'lamps.compared': {
          description: 'The driver has another description.',
          guard: 'needsReload',
          target: 'asking',
        },
      },
    },
    asking: {
      description: 'The driver closes the connection once it has loaded the description.',
      entry: 'requestReload',
      after: {
        retry: {
          description: 'Retry interval: repeats the request.',
          target: 'asking',
          reenter: true,
        },
      },
      on: {
        'lamps.compared': {
          description: 'The driver no longer needs to load the description.',
          guard: 'needsNoReload',
          target: 'idle',
        },
      },
    },
  },
});
