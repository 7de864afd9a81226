/**
 * Delays a starting node's first lamp command until it knows its district's overrides and the agreed
 * description of its intersection. It knows both once it has applied everything that the leader had
 * committed. `description.ts` has seen the same entries by then, and blocks a wrong description.
 *
 * What it waits for depends on the status of its store (`startup-status.ts`), which is constant. The
 * status that it reports follows from that and from the state of this machine (`statusOf`).
 *
 * - A `verified` node waits for at most `ORDER_CHECK_MS` and then relies on its store.
 * - Any other node may be a replacement board with a wrong file, so it first listens for a cluster.
 *   One that it has bootstrapped itself does not count. If it finds one, it waits for the log. If
 *   the log does not arrive, because there is no leader or the clusters cannot merge, it asks its
 *   peers for the description and the overrides, until every cluster that it has seen has answered.
 *   The answers bind it until its own log has overtaken them (`peer-answers.ts`).
 * - A node that needs a supplier waits for a peer that already has its intersection. A cluster that
 *   does not know the intersection is not its district, whoever leads it. Its own log proves nothing,
 *   because it may come from a bench, and neither does a newcomer that has copied that log. Once the
 *   node is supplied and its own log has confirmed it, it stores that and never waits again.
 * - A locked-out board may be part of a new district, which nobody can supply. Its wait also ends if
 *   a roll call shows that no peer has anything to supply (`roll-call.ts`).
 * - A store is *unused* from its creation until its node is released with a lamp driver. If real lamps
 *   have run before such a store, an earlier one was lost, and the node needs a supplier. At other
 *   real lamps, it may be a replacement board, so it waits until another node of its file answers.
 * - A store that is older than the orders that its lamps have obeyed also counts as lost.
 * - Any other node that reaches nobody follows its file, and asks at first contact. At a shared
 *   intersection it starts at once, because it needs the log for every green.
 *
 * **A cabinet that knows that it may have lost an order shows no green.** `description.ts` blocks
 * greens under such a status, and this machine ends those that it has already released. Only the
 * status `emptyStore` reacts to a rejected key, so an unauthenticated message stops no other cabinet.
 *
 * Terms: a node is *held* while it may send no lamp command, and *settled* after the duplicate id
 * check. A peer *supplies* it. A log *confirms* its description, which the statuses `verified` and
 * `unverified` report. Otherwise, only signatures are *verified*.
 *
 * The machine reads announcements instead of `membership.sighted`, because a wrong file may also
 * have a cluster configuration for which membership rejects every peer.
 */
import { matchesState, type StateValue } from 'xstate';
import type { StartupStatus } from '../../../protocol/district/status/startup-status.ts';
import { startupSetup } from './startup-setup.ts';
import { type Context, createContext } from './startup-state.ts';
import {
  computeStatus,
  computeStoreStatus,
  type Progress,
  type StoreStatus,
} from './startup-status.ts';

const reportStatus = (progress: Progress) =>
  ({ type: 'reportStatus', params: { progress } }) as const;

const LOCK_OUT = [
  reportStatus('restarting'),
  { type: 'storeLoss', params: { loss: 'lockedOut' } },
] as const;

const END_WAIT = { type: 'storeLoss', params: { loss: 'accepted' } } as const;

const ON_LOST_STORE = {
  description: 'The store is empty although the lamps have run, or older than their orders.',
  guard: 'hasLostStore',
  target: '#startup.restartingAfterLoss',
  actions: [reportStatus('lost'), { type: 'storeLoss', params: { loss: 'damagedStore' } }],
} as const;

const AWAIT_PEER = {
  description: 'The lamps are real, the store is unused, and no node of the file has answered.',
  guard: 'lacksPeer',
  target: 'awaitingPeer',
} as const;

const onVerification = (progress: Progress) =>
  ({
    description: 'Records whether a flash or dark override cannot be verified.',
    actions: ['recordVerification', reportStatus(progress)],
  }) as const;

const ON_UNVERIFIED_ORDER = {
  description: 'A flash or dark override cannot be verified: ends the greens.',
  guard: 'isOrderUnverified',
  actions: ['recordVerification', reportStatus('released'), 'endGreens'],
} as const;

/**
 * Emits `orders.checked` once, when the node may send its first lamp command, and `startup.changed`
 * with each status.
 */
export const startupMachine = startupSetup.createMachine({
  id: 'startup',
  description: 'Delays the first lamp command until overrides and description are known.',
  context: ({ input }) => createContext(input),
  initial: 'holding',
  entry: ['markUnused', reportStatus('holding')],
  on: {
    'orders.changed': {
      description: 'Records whether a flash or dark override is active.',
      actions: 'recordOrders',
    },
    'storage.written': {
      description: 'The store has recorded a loss, or the end of a wait: requests the restart.',
      guard: 'isLossStored',
      actions: 'requestRestart',
    },
  },
  states: {
    holding: {
      description: 'The node sends no lamp command.',
      initial: 'unsettled',
      on: {
        'membership.announce': {
          description: 'Records the cluster that a peer belongs to.',
          guard: 'isFromMember',
          actions: 'recordAnnouncement',
        },
        'genesis.formed': {
          description: 'Records the cluster, and whether this node bootstrapped it.',
          actions: 'recordCluster',
        },
        'detector.beat': {
          description: 'Leader heartbeat: records the commit index to catch up to.',
          guard: 'isFromLeader',
          actions: 'recordTarget',
        },
        'election.elected': {
          description: 'Elected: must commit an entry of its own term.',
          guard: 'isSelfElected',
          actions: 'recordTarget',
        },
        'replica.committed': {
          description: 'Records whether the applied log confirms the description.',
          actions: 'recordState',
        },
        'replica.restored': {
          description: 'Records whether the applied log confirms the description.',
          actions: 'recordState',
        },
        'startup.answer': {
          description: 'Records what a peer’s log has for the intersection.',
          guard: 'isOwnAnswer',
          actions: 'recordAnswer',
        },
        'lamps.shown': {
          description: 'The first green: a rejected key no longer stops the cabinet.',
          guard: 'isFirstGreen',
          actions: ['recordGreen', reportStatus('holding')],
        },
        'wire.keyRejected': {
          description: 'The store is empty, and a peer has a key that this node cannot accept.',
          guard: 'hasEmptyStore',
          target: 'restarting',
          actions: LOCK_OUT,
        },
        'verifier.changed': onVerification('holding'),
        'lamps.identified': [
          ON_LOST_STORE,
          { description: 'Records whether the lamps are real.', actions: 'recordLamps' },
        ],
        'node.lossAccepted': {
          description: 'A technician accepts that an order may be lost.',
          guard: 'hasStoredLoss',
          target: 'restarting',
          actions: END_WAIT,
        },
      },
      states: {
        unsettled: {
          description: 'The duplicate id check is running, or the node waits for its address.',
          always: {
            description: 'The node controls no intersection.',
            guard: 'hasNoIntersection',
            target: '#startup.idle',
          },
          on: {
            'membership.settled': [
              {
                description: 'At a shared intersection, every green needs the log anyway.',
                guard: 'reliesOnLeases',
                target: '#startup.released',
              },
              {
                description: 'The stored description is confirmed.',
                guard: 'hasConfirmedStore',
                target: 'syncing',
              },
              {
                description: 'The board is locked out.',
                guard: 'isLockedOut',
                target: 'callingRoll',
              },
              { description: 'The description is unconfirmed.', target: 'listening' },
            ],
            'node.lossAccepted': {
              description: 'A technician lets the node start without listening for its district.',
              guard: 'followsFileIfAlone',
              target: '#startup.restartingCutOff',
              actions: END_WAIT,
            },
          },
        },
        callingRoll: {
          description: 'Asks every node of the file whether it knows of the intersection.',
          entry: ['beginRound', 'callRoll'],
          always: [
            { description: 'A peer can supply the board.', guard: 'mayStart', target: 'listening' },
            {
              description: 'No peer has an order that the board lacks.',
              guard: 'isClearedByAll',
              target: '#startup.restarting',
              actions: END_WAIT,
            },
          ],
          on: {
            'startup.answer': {
              description: 'Records what a peer’s log has, and whether the peer clears the board.',
              guard: 'isOwnAnswer',
              actions: ['recordAnswer', 'recordReply'],
            },
          },
          after: {
            ask: {
              description: 'Request timeout: reports the wait and begins the next round.',
              target: 'callingRoll',
              reenter: true,
              actions: 'reportHeld',
            },
          },
        },
        listening: {
          description: 'The description is unconfirmed, and the district may be in reach.',
          always: [
            {
              description: 'An existing cluster can confirm the description.',
              guard: 'canBeConfirmed',
              target: 'contacted',
            },
            {
              description: 'The district is new, so the file applies.',
              guard: 'isNewDistrict',
              target: '#startup.released.founding',
            },
          ],
          after: {
            districtWait: [
              {
                description: 'Discovery timeout: reports that the node must keep waiting.',
                guard: 'needsSupplier',
                actions: 'reportHeld',
              },
              { description: 'Discovery timeout: continues with the file.', target: 'syncing' },
            ],
          },
        },
        awaitingPeer: {
          description: 'The node may be a replacement board, and its district is out of reach.',
          entry: reportStatus('awaitingPeer'),
          always: {
            description: 'A node of the file has answered.',
            guard: 'hasPeer',
            target: 'listening',
            actions: reportStatus('holding'),
          },
          on: {
            'lamps.shown': { description: 'The green is not one that this node has commanded.' },
            'verifier.changed': onVerification('awaitingPeer'),
            'node.lossAccepted': {
              description: 'A technician lets the node start without a peer.',
              target: '#startup.restartingWithoutPeer',
              actions: END_WAIT,
            },
          },
        },
        syncing: {
          description: 'Waits a limited time for the current overrides.',
          always: [
            AWAIT_PEER,
            {
              description: 'An existing cluster can confirm the description.',
              guard: 'canBeConfirmed',
              target: 'contacted',
            },
            {
              description: 'There is neither a stored log nor a cluster in reach.',
              guard: 'expectsNoLog',
              target: '#startup.released',
            },
            {
              description: 'The node has applied all that the leader committed.',
              guard: 'isCurrent',
              target: '#startup.released',
            },
            {
              description: 'A stored flash or dark override outlasts the wait.',
              guard: 'hasLastingOrder',
              target: '#startup.released',
            },
          ],
          after: {
            logWait: {
              description: 'Catch-up timeout: relies on the store.',
              target: '#startup.released',
            },
          },
        },
        contacted: {
          description:
            'The district is in reach, so the file must be compared with its description.',
          initial: 'fetching',
          always: [
            AWAIT_PEER,
            {
              description: 'The node has applied all that the leader committed.',
              guard: 'isCurrentInOnlyCluster',
              target: '#startup.released',
            },
          ],
          states: {
            fetching: {
              description: "Waits for the leader's log.",
              after: {
                logWait: {
                  description: 'Catch-up timeout: asks the peers.',
                  target: 'asking',
                },
              },
            },
            asking: {
              description: 'Asks the peers for the description and the overrides.',
              entry: ['askPeers', 'countRequest'],
              after: {
                ask: [
                  {
                    description: 'Request timeout: every cluster in reach has answered.',
                    guard: 'isAnsweredByAll',
                    target: '#startup.released',
                  },
                  {
                    description: 'Request timeout: the peer that the node needs has fallen silent.',
                    guard: 'hasLostPeer',
                    target: '#startup.holding.awaitingPeer',
                    actions: 'forgetPeers',
                  },
                  {
                    description: 'Request timeout: the district is no longer in reach.',
                    guard: 'mayGiveUp',
                    target: '#startup.released',
                    actions: 'forgetPeers',
                  },
                  {
                    description: 'Request timeout: reports the wait and asks again.',
                    target: 'asking',
                    reenter: true,
                    actions: 'reportHeld',
                  },
                ],
              },
            },
          },
        },
      },
    },
    released: {
      description: 'The node may command its lamps.',
      entry: [
        { type: 'reportProgress', params: { from: 'holding', to: 'released' } },
        'markUsed',
        'reportChecked',
      ],
      initial: 'unchecked',
      on: {
        'wire.keyRejected': {
          description: 'Locked out before the first green: ends the sequence that leads to it.',
          guard: 'hasEmptyStore',
          target: 'restarting',
          actions: [...LOCK_OUT, 'endGreens'],
        },
        'lamps.shown': {
          description: 'The first green: a rejected key no longer stops the cabinet.',
          guard: 'isFirstGreen',
          actions: ['recordGreen', reportStatus('released')],
        },
        'verifier.changed': [ON_UNVERIFIED_ORDER, onVerification('released')],
        'lamps.identified': [
          ON_LOST_STORE,
          {
            description: 'The driver was late, and its lamps are real: the next incarnation waits.',
            guard: 'startedWithoutPeer',
            target: 'restartingWithoutPeer',
            actions: [reportStatus('awaitingPeer'), 'requestRestart'],
          },
          { description: 'The store is in use from now on.', actions: ['recordLamps', 'markUsed'] },
        ],
        'replica.committed': {
          description: 'Records whether the applied log confirms the description.',
          guard: 'awaitsConfirmation',
          actions: 'recordState',
        },
        'replica.restored': {
          description: 'Records whether the applied log confirms the description.',
          guard: 'awaitsConfirmation',
          actions: 'recordState',
        },
      },
      states: {
        unchecked: {
          description: 'The node asks its peers until its own log has confirmed the description.',
          initial: 'alone',
          always: {
            description: 'The node’s own log has confirmed the description.',
            guard: 'isConfirmedByLog',
            target: 'checked',
          },
          on: {
            'startup.answer': {
              description: 'Records what a peer’s log has for the intersection.',
              guard: 'isOwnAnswer',
              actions: 'recordAnswer',
            },
            'genesis.formed': {
              description: 'Records the cluster, and whether this node bootstrapped it.',
              actions: 'recordCluster',
            },
          },
          states: {
            alone: {
              description: 'Waits for an announcement from a cluster.',
              on: {
                'membership.announce': {
                  description: 'A cluster member is in reach.',
                  guard: 'isFromCluster',
                  target: 'fetching',
                },
              },
            },
            fetching: {
              description: "Waits for the leader's log.",
              after: {
                ask: {
                  description: 'Catch-up timeout: asks the peers.',
                  target: 'alone',
                  actions: 'askPeers',
                },
              },
            },
          },
        },
        founding: {
          description: 'The district is new, so no peer has anything to supply.',
          always: {
            description: 'The node’s own log has confirmed the description.',
            guard: 'isConfirmedByLog',
            target: 'checked',
          },
        },
        checked: {
          description: 'The start-up check is complete.',
          entry: [
            'storeSupply',
            { type: 'reportProgress', params: { from: 'released', to: 'checked' } },
          ],
          on: {
            'lamps.shown': { description: 'A green no longer changes the status.' },
            'wire.keyRejected': { description: 'A rejected key no longer stops the cabinet.' },
            'verifier.changed': [ON_UNVERIFIED_ORDER, onVerification('checked')],
          },
        },
      },
    },
    restarting: {
      description:
        'A loss was found, or its wait has ended. The next incarnation reads it from the store.',
    },
    restartingAfterLoss: { description: 'The next incarnation needs a supplier.' },
    restartingWithoutPeer: {
      description: 'The next incarnation waits for a peer, unless a technician has ended the wait.',
    },
    restartingCutOff: {
      description: 'The next incarnation does not wait for its address.',
    },
    idle: { description: 'The node has no lamps.' },
  },
});

export interface StartupSnapshot {
  readonly value: StateValue;
  readonly context: Context;
}

const progressOf = ({ value }: StartupSnapshot): Progress => {
  if (matchesState('released.checked', value)) return 'checked';
  if (matchesState('released', value)) return 'released';
  if (matchesState('restartingAfterLoss', value)) return 'lost';
  if (matchesState('holding.awaitingPeer', value) || matchesState('restartingWithoutPeer', value))
    return 'awaitingPeer';
  return matchesState('restarting', value) ? 'restarting' : 'holding';
};

/** Returns the status without regard to the verifier. */
export const storeStatusOf = (snapshot: StartupSnapshot): StoreStatus =>
  computeStoreStatus(snapshot.context, progressOf(snapshot));

/** Returns the status that operators see. */
export const statusOf = (snapshot: StartupSnapshot): StartupStatus =>
  computeStatus(snapshot.context, progressOf(snapshot));
