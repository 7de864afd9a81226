/**
 * Spreads grants and revocations between all nodes and observers of a district, by anti-entropy
 * (Demers and others, 1987). It needs no leader and no cluster, so a revocation also reaches a
 * minority. The records themselves stay in the network actor, which verifies them.
 *
 * A process multicasts the digest of its records. Whoever has another digest fetches from it, after
 * which both have the union. As in Trickle (RFC 6206), an equal digest postpones a process's own
 * report, so a district at rest sends one report per interval, whatever its size.
 *
 * With seed peers, even that report costs a copy for each peer. Records are never removed, so a
 * process that has reported the same digest needs no repetition. A report is therefore repeated
 * only to the others that have announced themselves, which respond, and a district at rest sends
 * none. A longer interval would instead delay a revocation after an outage.
 */
import { assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/cluster/event.ts';
import type { KeyStatus } from '../../../protocol/cluster/key-records.ts';
import { ALL } from '../../../protocol/cluster/requests.ts';
import { digestOf } from '../../../protocol/digest.ts';

/** A process that has missed a record gets it within this interval and the spread below. */
const REPORT_INTERVAL_MS = 1_500;
const REPORT_SPREAD_MS = 500;
const FETCH_PERIOD_MS = 500;
/** Limits the fetches of one period. Each goes to another key, so that no liar can use them all. */
const FETCHES_MAX = 3;
/** Maximum number of processes whose last report is remembered. */
const REPORTS_MAX = 512;

export interface KeysInput {
  readonly id: string;
  readonly district: string;
  readonly isObserver?: boolean;
}

interface Address {
  readonly host: string;
  readonly port: number;
}

export interface Context extends KeysInput {
  readonly address: Address | null;
  readonly isUnicast: boolean;
  /** With seed peers: the digest that the process at each address has last reported, if any. */
  readonly reported: readonly (Address & { readonly process: string; readonly digest: string })[];
  /** Null in a district without keys. */
  readonly status: KeyStatus | null;
  /** The digest of the records that the lamp driver has stored, if it has reported one. */
  readonly driver: string | null;
  /** The keys from whose holders this process has fetched in the current period. */
  readonly sources: readonly string[];
}

export type Events =
  | InboundMessageOf<'keys.report' | 'keys.ask' | 'membership.announce'>
  | FactOf<'wire.opened' | 'wire.keysChanged' | 'lamps.keysStored'>;

const sourceOf = ({ key, from }: InboundMessageOf<'keys.report'>): string => key ?? from;

const withoutAddress = ({ reported }: Context, { host, port }: Address) =>
  reported.filter((one) => one.host !== host || one.port !== port);

type Sender = InboundMessageOf<'keys.report' | 'membership.announce'>;

const processOf = ({ from, incarnation, host, port }: Sender): string =>
  `${from} ${incarnation} ${host}:${port}`;

const withReport = (context: Context, sender: Sender, digest: string) => [
  ...withoutAddress(context, sender).slice(1 - REPORTS_MAX),
  { host: sender.host, port: sender.port, process: processOf(sender), digest },
];

const buildReport = ({ district, address, status, driver }: Context) => {
  if (!address || !status) return undefined;
  const { stored, root, key, name, claim } = status;
  return {
    type: 'keys.report' as const,
    district,
    ...address,
    ...(root && { root }),
    ...(key && { key }),
    ...(name !== undefined && { name }),
    ...(claim && { claim }),
    ...(driver !== null && { driver }),
    digest: stored,
  };
};

/**
 * Keeps the key records of all processes equal. Sends `keys.report`, and `keys.fetch` to a process
 * whose report differs. It is silent in a district that has no root.
 */
export const keysMachine = setup({
  types: {} as { input: KeysInput; context: Context; events: Events; emitted: Emitted },
  delays: {
    reportInterval: ({ context }) =>
      REPORT_INTERVAL_MS + (Number.parseInt(digestOf(context.id).slice(-4), 16) % REPORT_SPREAD_MS),
    fetchPeriod: FETCH_PERIOD_MS,
  },
  guards: {
    hasRoot: ({ context }) => context.status?.root !== undefined,
    isUnicast: ({ context }) => context.isUnicast,
    isEqualReport: ({ context, event }) => {
      assertEvent(event, 'keys.report');
      return event.digest === context.status?.digest;
    },
    isWorthFetching: ({ context: { status, sources }, event }) => {
      assertEvent(event, 'keys.report');
      const isOurRoot = event.root !== undefined && event.root === (status?.root ?? event.root);
      const hasRoom = sources.length < FETCHES_MAX && !sources.includes(sourceOf(event));
      return status !== null && isOurRoot && event.digest !== status.digest && hasRoom;
    },
  },
  actions: {
    recordAddress: assign(({ event }) => {
      assertEvent(event, 'wire.opened');
      return {
        address: { host: event.host, port: event.port },
        isUnicast: event.isUnicast === true,
      };
    }),
    recordStatus: assign(({ event }) => {
      assertEvent(event, 'wire.keysChanged');
      return { status: event.status };
    }),
    recordDriver: assign(({ event }) => {
      assertEvent(event, 'lamps.keysStored');
      return { driver: event.digest };
    }),
    report: enqueueActions(({ context, enqueue }) => {
      const message = buildReport(context);
      if (message) enqueue.emit({ type: 'wire.send', to: ALL, message });
    }),
    repeatReport: enqueueActions(({ context, enqueue }) => {
      const report = buildReport(context);
      if (!report) return;
      const { isUnicast, isObserver, reported, status } = context;
      if (!isUnicast) return enqueue.emit({ type: 'wire.send', to: ALL, message: report });
      const differing = reported.filter(({ digest }) => digest !== status?.digest);
      if (differing.length === 0) return;
      // The nodes agree among themselves, so an observer asks one at a time.
      const asked = isObserver ? differing.slice(0, 1) : differing;
      enqueue.assign({ reported: [...reported.filter((one) => !asked.includes(one)), ...asked] });
      const neededBy = asked.map(({ host, port }) => ({ host, port }));
      const message = { ...report, asks: true };
      enqueue.emit({ type: 'wire.send', to: ALL, message, neededBy });
    }),
    handleReport: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'keys.report');
      const { host, port, digest, asks } = event;
      enqueue.assign({ reported: withReport(context, event, digest) });
      const message = asks && buildReport(context);
      if (message)
        enqueue.emit({ type: 'wire.send', to: ALL, message, neededBy: [{ host, port }] });
    }),
    recordProcess: assign(({ context, event }) => {
      assertEvent(event, 'membership.announce');
      const isKnown = context.reported.some(({ process }) => process === processOf(event));
      if (isKnown) return {};
      // A new observer reports by itself. Most are commands, whose link may be narrow.
      const isNewObserver = event.asks && event.phase === 'observer';
      return {
        reported: isNewObserver ? withoutAddress(context, event) : withReport(context, event, ''),
      };
    }),
    recordSource: assign(({ context, event }) => {
      assertEvent(event, 'keys.report');
      return { sources: [...context.sources, sourceOf(event)] };
    }),
    fetch: emit(({ event }) => {
      assertEvent(event, 'keys.report');
      return { type: 'keys.differ' as const, host: event.host, port: event.port };
    }),
    forgetSources: assign({ sources: [] }),
  },
}).createMachine({
  id: 'keys',
  description: 'Spreads grants and revocations, without a leader.',
  context: ({ input }) => ({
    ...input,
    address: null,
    isUnicast: false,
    reported: [],
    status: null,
    driver: null,
    sources: [],
  }),
  type: 'parallel',
  states: {
    reporting: {
      description: 'Tells the district which records this process has stored.',
      initial: 'silent',
      on: {
        'wire.opened': { description: 'Records the own address.', actions: 'recordAddress' },
        'keys.ask': { description: 'Reports at once, for an operator.', actions: 'report' },
      },
      states: {
        silent: {
          description: 'No root is known, so peers may run a release without these messages.',
          always: { description: 'A root is known.', guard: 'hasRoot', target: 'periodic' },
          on: {
            'wire.keysChanged': { description: 'Records the new status.', actions: 'recordStatus' },
            'lamps.keysStored': {
              description: 'Records the driver’s digest.',
              actions: 'recordDriver',
            },
          },
        },
        periodic: {
          description:
            'Reports every change, and whenever no equal report has arrived for a while.',
          after: {
            reportInterval: {
              description: 'No equal report has arrived.',
              target: 'periodic',
              reenter: true,
              actions: 'repeatReport',
            },
          },
          on: {
            'wire.keysChanged': {
              description: 'Reports the new status.',
              actions: ['recordStatus', 'report'],
            },
            'lamps.keysStored': {
              description: 'Reports the driver’s digest.',
              actions: ['recordDriver', 'report'],
            },
            'keys.report': {
              description: 'An equal report postpones the own one.',
              guard: 'isEqualReport',
              target: 'periodic',
              reenter: true,
            },
          },
        },
      },
    },
    tracking: {
      description: 'With seed peers, remembers which processes need no repeated report.',
      on: {
        'keys.report': {
          description: 'Records the sender’s digest, and responds if it asks.',
          guard: 'isUnicast',
          actions: 'handleReport',
        },
        'membership.announce': {
          description: 'Records a process that may need a report.',
          guard: 'isUnicast',
          actions: 'recordProcess',
        },
      },
    },
    fetching: {
      description: 'Exchanges records with processes that have others.',
      initial: 'idle',
      states: {
        idle: {
          description: 'No recent report has differed.',
          on: {
            'keys.report': {
              description: 'Fetches from the sender.',
              guard: 'isWorthFetching',
              target: 'busy',
              actions: ['recordSource', 'fetch'],
            },
          },
        },
        busy: {
          description: 'Fetches from a few further senders, once from each.',
          after: {
            fetchPeriod: {
              description: 'The period has ended.',
              target: 'idle',
              actions: 'forgetSources',
            },
          },
          on: {
            'keys.report': {
              description: 'Fetches from the sender.',
              guard: 'isWorthFetching',
              actions: ['recordSource', 'fetch'],
            },
          },
        },
      },
    },
  },
});
