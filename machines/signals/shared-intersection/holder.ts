/**
 * Drives the lamps of a node that controls part of a shared intersection. A signal group shows
 * green only during a right-of-way lease granted by the leader, and red otherwise. A node that
 * controls a whole intersection uses `phases.ts` instead.
 *
 * - *Waiting after joining* (`settling`): an earlier incarnation of the node may have counted
 *   towards a majority in another cluster, whose leases may still be valid. After joining a
 *   cluster, the node therefore waits until any such lease has expired. During the wait, it shows
 *   no green and does not count towards a majority. It then persists that the wait is over, and
 *   skips the wait after a restart in the same cluster.
 * - *Registering* (`entering`): after a restart, the node may not know which leases it released
 *   early, so it registers its incarnation in the log. Once it has applied its own registration, it
 *   has applied every earlier entry, and delayed messages from earlier incarnations have no effect.
 *   If the node has lost its disk, the log may contain a newer incarnation. The node can then never
 *   register, so it reports this and must restart with a higher incarnation number.
 * - *Following the log*: the node uses its leases from the log, except those that it has released
 *   locally. Leases are irrevocable: only this node can shorten them. The node can therefore rely
 *   on its leases even if it has missed messages, and it needs neither a leader nor a majority to
 *   use them.
 * - *Flashing*: while an operator override requests flashing or dark lamps, the node sends no
 *   greens to its lamp driver (`flash-override.ts`). Once the driver has left normal signal
 *   operation, the node confirms this in the log.
 *
 * To release a lease early, the node first updates its lamps. It proposes `right.release` only
 * after the lamp driver has accepted a sequence without that green. The proposal contains the time
 * at which the red clearance ends. Until the proposal is committed, the signal group does not show
 * green or amber beyond that time.
 *
 * Rejected alternatives:
 * - Recording early releases on the node's disk. The disk may be lost, and the record would not
 *   account for messages that are still in flight.
 * - A lock that is held until released. A node that hangs would never release it.
 * - Requesting each green when it is due. Every lamp change would have to wait for a majority.
 *
 * The delays, guards and actions are in `holder-setup.ts`.
 */
import { assign } from 'xstate';
import { initialState } from '../../district/replicated-state/apply-command.ts';
import { holderSetup } from './holder-setup.ts';

export type { Context } from './holder-setup.ts';

/**
 * Controls a node's lamps at a shared intersection. Emits `lamps.show` with green during the node's
 * committed right-of-way leases and red otherwise. Before that, the node waits until all leases
 * from any previous cluster have expired, and registers itself in the log. Cancels greens that
 * conflict with a preemption. Does nothing unless the node's intersection is shared.
 *
 * @example
 * ```ts
 * const input = { id: 'n1', incarnation: 1, timing, filed: timing, intersection, settled: null };
 * const [start] = initialTransition(holderMachine, input);
 * ```
 */
export const holderMachine = holderSetup.createMachine({
  id: 'holder',
  description: 'Shows green at a shared intersection only during right-of-way leases.',
  context: ({ input }) => ({
    ...input,
    cluster: '',
    state: initialState([]),
    estimates: [],
    lampBoundMs: 0,
    pendingReleases: [],
    ticket: 0,
    preemptionsReceivedAt: {},
    sentTimelines: null,
    acceptedTimelines: null,
    flash: null,
    litUntilMs: 0,
  }),
  initial: 'inactive',
  on: {
    'contract.changed': {
      description: 'Applies new timing parameters.',
      actions: assign({ timing: ({ event }) => event.timing }),
    },
  },
  states: {
    inactive: {
      description: 'The intersection is not shared, or this node controls no intersection.',
      always: {
        description: 'Several nodes share the intersection.',
        guard: 'isShared',
        target: 'active',
      },
    },
    active: {
      description: "Controls this node's signal groups of the shared intersection.",
      type: 'parallel',
      states: {
        knowledge: {
          description: "Tracks the leases and the leaders' clocks.",
          on: {
            'replica.committed': {
              description: 'Applies a committed entry.',
              actions: 'applyEntry',
            },
            'replica.restored': {
              description: 'Restores the state from a snapshot.',
              actions: 'applyEntry',
            },
            'calls.started': { description: 'Records the age of a call.', actions: 'startCall' },
            'timekeeper.synced': {
              description: 'Records a clock offset and its error bound.',
              actions: 'recordClockEstimate',
            },
            'timekeeper.voided': {
              description: 'A clock jumped: discards all clock estimates.',
              actions: assign({ estimates: [] }),
            },
          },
        },
        standing: {
          description: 'Whether this incarnation may use leases.',
          initial: 'outside',
          states: {
            outside: {
              description: 'The node has no cluster yet.',
              on: {
                'genesis.formed': {
                  description: 'The node has joined a cluster.',
                  target: 'joining',
                  actions: [assign({ cluster: ({ event }) => event.group }), 'startSettlingTimer'],
                },
              },
            },
            joining: {
              description: "Checks whether another cluster's leases may be valid.",
              always: [
                {
                  description: 'The node has already waited in this cluster.',
                  guard: 'hasSettledInCluster',
                  target: 'settled',
                },
                { description: 'The node has not yet waited in this cluster.', target: 'settling' },
              ],
            },
            settling: {
              description: 'Waits for the leases of any previous cluster to expire.',
              entry: { type: 'reportMode', params: { mode: 'settling' } },
              on: {
                'clock.due': {
                  description: 'All earlier leases have expired.',
                  guard: 'isSettlingTimer',
                  target: 'writing',
                },
              },
            },
            writing: {
              description: 'Persists that the wait is over.',
              entry: 'persistSettled',
              on: {
                'storage.written': {
                  description: 'The record is on disk.',
                  guard: 'isSettledPersisted',
                  target: 'settled',
                },
              },
            },
            settled: {
              description: 'Notifies the other machines that the wait is over.',
              entry: 'reportSettled',
              always: { description: 'Continues with the registration.', target: 'entering' },
            },
            entering: {
              description: 'Registers this incarnation in the log.',
              entry: ['requestRegistration', { type: 'reportMode', params: { mode: 'entering' } }],
              always: {
                description: 'The registration is committed.',
                guard: 'isRegistered',
                target: 'following',
              },
              after: {
                retry: {
                  description: 'Retry interval: repeats the proposal.',
                  target: 'entering',
                  reenter: true,
                },
              },
            },
            following: {
              description: 'Uses the leases in the log.',
              entry: { type: 'reportMode', params: { mode: 'following' } },
              always: [
                {
                  description: 'The log no longer registers this incarnation.',
                  guard: 'isUnregistered',
                  target: 'entering',
                },
              ],
            },
          },
        },
        driver: {
          description: 'The connection to the lamp driver.',
          initial: 'absent',
          states: {
            absent: {
              description: 'No lamp driver is connected.',
              on: {
                'lamps.ready': {
                  description: 'The lamp driver has connected.',
                  target: 'present',
                  actions: 'recordLampClockBound',
                },
              },
            },
            present: {
              description: 'The lamp driver is connected.',
              on: {
                'lamps.lost': {
                  description: 'The lamp driver has disconnected.',
                  target: 'absent',
                },
                // The maximum error of the lamp driver's clock has changed, so the lamp sequence
                // must be resent.
                'lamps.ready': {
                  description: "Records the new error bound of the driver's clock.",
                  actions: ['recordLampClockBound', 'clearSentSequence'],
                },
                'lamps.refused': {
                  description: 'The driver has rejected a sequence: schedules a retry.',
                  actions: ['clearSentSequence', 'startRetryTimer'],
                },
              },
            },
          },
        },
        lamps: {
          description: 'Converts the leases into lamp sequences.',
          initial: 'silent',
          on: {
            'node.stopping': {
              description: 'The node is stopping.',
              target: '.left',
              actions: 'leaveLampDriver',
            },
          },
          states: {
            silent: {
              description: 'Sends no lamp sequences.',
              always: {
                description: 'The node is registered and the driver is connected.',
                guard: 'mayCommandLamps',
                target: 'speaking',
              },
            },
            speaking: {
              description: 'Sends a new sequence whenever the permitted greens change.',
              entry: ['releaseForPreemption', 'sendLampSequence'],
              exit: 'assumeSentAccepted',
              always: {
                description: 'The registration or the driver was lost.',
                guard: 'mayNotCommandLamps',
                target: 'silent',
              },
              on: {
                'replica.committed': {
                  description: 'Updates the sequence for leases and preemptions.',
                  actions: ['releaseForPreemption', 'sendLampSequence'],
                },
                'replica.restored': {
                  description: 'Updates the sequence for leases and preemptions.',
                  actions: ['releaseForPreemption', 'sendLampSequence'],
                },
                'calls.started': {
                  description: 'Updates the sequence for a preemption.',
                  actions: ['releaseForPreemption', 'sendLampSequence'],
                },
                'timekeeper.synced': {
                  description: 'Updates the sequence for the new clock estimate.',
                  actions: 'sendLampSequence',
                },
                'timekeeper.voided': {
                  description: 'Updates the sequence without a clock estimate.',
                  actions: 'sendLampSequence',
                },
                'lamps.ready': {
                  description: 'Resends the sequence with the new error bound.',
                  actions: 'sendLampSequence',
                },
                'lamps.accepted': {
                  description: 'Sequence accepted: releases leases or confirms flash.',
                  actions: ['recordAcceptedSequence', 'requestReleases', 'reportReady'],
                },
                'clock.due': [
                  {
                    description: 'Sends the sequence or the flash command again.',
                    guard: 'isRetryTimer',
                    actions: ['clearSentSequence', 'sendLampSequence'],
                  },
                  {
                    description: 'A preemption starts or ends: updates the sequence.',
                    guard: 'isPreemptionTimer',
                    actions: ['releaseForPreemption', 'sendLampSequence'],
                  },
                ],
              },
            },
            left: { description: 'The lamp driver runs the last sequence to its end.' },
          },
        },
      },
    },
  },
});
