/**
 * The library's type declarations as of release 0.1, excluding the parts that the compatibility
 * promise does not cover (machine contexts, and action and guard names). Data format types are
 * imported from the current code, because `formats.test.ts` checks their compatibility.
 * `still-compiles.ts` compares these declarations with the current ones.
 */
import type { InspectionEvent } from 'xstate';
import type { concerns } from '../../machines/node.ts';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { LampsInput, LampsShowing } from '../../protocol/cabinet/lamp-driver-lines.ts';
import type { SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import type { Fact, Message } from '../../protocol/cluster/event.ts';
import type { facts } from '../../protocol/cluster/local-events.ts';
import type { Command, Entry, State, Voter } from '../../protocol/cluster/log-commands.ts';
import type { Ballot, Proposal } from '../../protocol/cluster/membership-messages.ts';
import type { messages } from '../../protocol/cluster/messages.ts';
import type { ShowLampsRequest } from '../../protocol/cluster/requests.ts';
import type { ContractState } from '../../protocol/cluster/timing-change.ts';
import type { Group, Intersection, Link } from '../../protocol/district/district.ts';
import type { ConfiguredPlan, Plan } from '../../protocol/district/plan.ts';
import type { Discovery, Timing } from '../../protocol/district/timing.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';

export interface Clock {
  now(): number;
  setTimeout(fn: () => void, ms: number): unknown;
  clearTimeout(timer: unknown): void;
}
export type WatchSuspension = (jumped: (byMs: number) => void) => Suspension;
export interface Suspension {
  look(): void;
  stop(): void;
}
export type Lamps = Record<string, Lamp>;
export type MessageType = keyof typeof messages;
export type FactType = keyof typeof facts;
export type Heard<M extends Message = Message> = M & {
  from: string;
  group: string;
  incarnation: number;
  counter?: number;
  bytes: number;
  at: number;
};
export type Stamped<E> = E & {
  at: number;
};
export type Send<M extends Message = Message> = {
  type: 'wire.send';
  to:
    | string
    | {
        host: string;
        port: number;
      };
  message: M;
};
export type Write = {
  type: 'storage.write';
  owner: string;
  ticket: number;
  puts: {
    key: string;
    value: unknown;
  }[];
  removes: {
    from: string;
    until: string;
  }[];
};
export type Reset = {
  type: 'storage.reset';
  owner: string;
  ticket: number;
  puts: {
    key: string;
    value: unknown;
  }[];
};
export type Wake = {
  type: 'clock.wake';
  id: string;
  atMs: number;
};
export type AskHour = {
  type: 'clock.ask';
};
export type Ask = {
  type: 'replica.request';
  owner: string;
  ticket: number;
  command: Command;
};
export type AskRead = {
  type: 'lease.ask';
  owner: string;
  ticket: number;
};
export type LeaveLamps = {
  type: 'lamps.leave';
};
export type Request =
  | Send
  | Write
  | Reset
  | Wake
  | AskHour
  | ShowLampsRequest
  | Ask
  | AskRead
  | LeaveLamps;
export type BusEvent = Heard | Stamped<Fact> | Stamped<Request>;
export type Only<
  E extends {
    type: string;
  },
  Type extends E['type'],
> = Extract<
  E,
  {
    type: Type;
  }
>;
export type HeardAs<K extends MessageType> = Heard<Only<Message, K>>;
export type FactAs<K extends FactType> = Stamped<Only<Fact, K>>;
export type Emitted = Fact | Request;
export interface WitnessInput {
  readonly id: string;
  readonly intersection: Intersection | null;
}
export type WitnessEvents =
  | HeardAs<'phases.ask'>
  | FactAs<'replica.committed' | 'timekeeper.synced' | 'lamps.shown' | 'lamps.lost' | 'clock.due'>;
export interface Problem {
  readonly path: readonly (string | number)[];
  readonly message: string;
}
declare class ConfigError extends Error {
  readonly name = 'ConfigError';
  readonly problems: readonly Problem[];
  constructor(problems: readonly Problem[]);
}
export interface Contract {
  readonly timing: Timing;
  readonly discovery: Discovery;
}
export type CallEvent = FactAs<
  'lamps.input' | 'lamps.lost' | 'replica.committed' | 'replica.restored'
>;
export interface PhasesInput {
  readonly id: string;
  readonly timing: Timing;
  readonly intersection: Intersection | null;
}
export type PhasesEvents =
  | CallEvent
  | HeardAs<'phases.ask'>
  | FactAs<'arrivals.expected' | 'arrivals.lost'>
  | FactAs<'lamps.ready' | 'lamps.refused' | 'lamps.shown' | 'clock.due'>
  | FactAs<'timekeeper.synced' | 'node.stopping' | 'contract.changed'>;
export interface ArrivalsInput {
  readonly id: string;
  readonly intersection: Intersection | null;
  readonly links: readonly Link[];
}
export type ArrivalsEvents =
  | FactAs<'sensors.read' | 'lamps.shown' | 'election.elected' | 'election.lost'>
  | HeardAs<'arrivals.forecast'>;
export interface HolderInput {
  readonly id: string;
  readonly incarnation: number;
  readonly timing: Timing;
  readonly filed: Timing;
  readonly intersection: Intersection | null;
  readonly settled: string | null;
}
export type HolderEvents =
  | FactAs<'genesis.formed' | 'storage.written' | 'election.elected' | 'clock.due'>
  | FactAs<'replica.committed' | 'replica.restored'>
  | FactAs<'timekeeper.synced' | 'timekeeper.voided'>
  | FactAs<'lamps.ready' | 'lamps.lost' | 'lamps.refused' | 'lamps.accepted' | 'node.stopping'>
  | FactAs<'contract.changed'>;
export interface ScheduleInput {
  readonly id: string;
  readonly timing: Timing;
}
export type ScheduleEvents =
  | HeardAs<'demand.tell'>
  | FactAs<'demand.changed'>
  | FactAs<'timekeeper.kept' | 'timekeeper.present' | 'holder.settled'>
  | FactAs<'membership.joined' | 'membership.left'>
  | FactAs<'election.elected' | 'election.lost' | 'clock.jumped' | 'clock.due'>
  | FactAs<'replica.committed' | 'replica.restored' | 'replica.answered'>
  | FactAs<'contract.changed'>;
export interface DemandInput {
  readonly id: string;
  readonly timing: Timing;
  readonly intersection: Intersection | null;
}
export type DemandEvents =
  | FactAs<'lamps.input' | 'lamps.ready' | 'lamps.lost' | 'lamps.refused' | 'lamps.accepted'>
  | FactAs<'lamps.shown' | 'election.elected' | 'replica.committed' | 'replica.answered'>
  | FactAs<'contract.changed'>;
export interface CoordinationInput {
  readonly id: string;
  readonly timing: Timing;
  readonly filed: readonly ConfiguredPlan[];
}
export type CoordinationEvents =
  | FactAs<
      | 'election.elected'
      | 'election.lost'
      | 'replica.committed'
      | 'replica.restored'
      | 'contract.changed'
      | 'clock.told'
      | 'arrivals.counted'
    >
  | HeardAs<'arrivals.tell'>;
export interface TimekeeperInput {
  readonly id: string;
  readonly incarnation: number;
  readonly timing: Timing;
}
export type TimekeeperEvents =
  | HeardAs<'timekeeper.ask' | 'timekeeper.tell'>
  | FactAs<'election.elected' | 'holder.settled' | 'clock.due' | 'clock.jumped'>
  | FactAs<'contract.changed'>;
export interface ElectorateInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
}
export type ElectorateEvents =
  | FactAs<'membership.joined' | 'membership.left' | 'election.elected' | 'election.lost'>
  | FactAs<'replica.committed' | 'replica.restored' | 'replica.configured' | 'clock.due'>
  | FactAs<'contract.changed'>;
export interface EnrolmentInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
  readonly intersection: Intersection | null;
  readonly links: readonly Link[];
  readonly isObserver?: boolean;
}
export type EnrolmentEvents = FactAs<
  | 'election.elected'
  | 'replica.committed'
  | 'replica.restored'
  | 'replica.answered'
  | 'contract.changed'
>;
export interface LeaseInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
}
export type LeaseEvents =
  | Stamped<AskRead>
  | HeardAs<'lease.renew' | 'lease.grant'>
  | FactAs<'election.advanced' | 'election.elected' | 'election.lost' | 'node.stopping'>
  | FactAs<'replica.committed' | 'replica.restored' | 'replica.configured' | 'clock.due'>
  | FactAs<'contract.changed'>;
export interface Log {
  readonly offset: number;
  readonly offsetTerm: number;
  readonly entries: readonly Entry[];
}
export interface Base {
  readonly index: number;
  readonly term: number;
  readonly state: State;
}
export interface StoredLog {
  readonly base: Base | null;
  readonly first: number;
  readonly entries: readonly Entry[];
}
export interface Follower {
  readonly store: string;
  readonly match: number;
  readonly beatIndex: number;
}
export interface Replica {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
  readonly term: number;
  readonly leader: string | null;
  readonly base: Base;
  readonly log: Log;
  readonly state: State;
  readonly commit: number;
  readonly matched: number;
  readonly durable: number;
  readonly sent: number;
  readonly ticket: number;
  readonly writes: readonly {
    readonly ticket: number;
    readonly index: number;
  }[];
  readonly followers: Readonly<Record<string, Follower>>;
  readonly asked: readonly {
    readonly sent: number;
    readonly owner: string;
    readonly ticket: number;
  }[];
  readonly nackedAt: number | null;
  readonly serving: {
    readonly index: number;
    readonly term: number;
    readonly text: string;
  } | null;
  readonly fetched: {
    readonly index: number;
    readonly text: string;
  };
}
export interface ReplicaInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
  readonly stored: StoredLog;
}
export type ReplicaEvents =
  | HeardAs<'replica.prepare' | 'replica.ack' | 'replica.nack' | 'replica.fetch' | 'replica.chunk'>
  | HeardAs<'replica.propose' | 'replica.answer' | 'detector.beat'>
  | FactAs<'genesis.formed' | 'election.advanced' | 'election.elected' | 'election.lost'>
  | FactAs<'storage.written' | 'node.stopping' | 'contract.changed'>
  | Stamped<Ask>;
export interface ElectionInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
  readonly stored: {
    readonly term: number;
    readonly votedFor: string | null;
  };
}
export type ElectionEvents =
  | HeardAs<'election.poll' | 'election.lean' | 'election.claim' | 'election.vote'>
  | HeardAs<'election.handover' | 'detector.beat' | 'replica.prepare'>
  | FactAs<'detector.suspected' | 'membership.left' | 'storage.written' | 'clock.due'>
  | FactAs<'clock.jumped' | 'contract.changed'>
  | FactAs<'replica.appended' | 'replica.configured' | 'replica.drained'>;
export interface DetectorInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
}
export type Sign = HeardAs<
  'detector.beat' | 'detector.pulse' | 'detector.alive' | 'detector.probe' | 'detector.vouch'
>;
export type DetectorEvents =
  | Sign
  | HeardAs<'detector.ask' | 'detector.obituary'>
  | FactAs<'clock.due' | 'wire.lost' | 'genesis.formed' | 'node.stopping' | 'enrolment.refused'>
  | FactAs<'membership.joined' | 'membership.left' | 'membership.doubted'>
  | FactAs<'election.advanced' | 'election.elected' | 'election.lost'>
  | FactAs<'replica.appended' | 'replica.configured' | 'contract.changed'>;
export interface MergeInput {
  readonly id: string;
  readonly district: string;
  readonly timing: Timing;
}
export type MergeEvents =
  | HeardAs<'merge.ask' | 'merge.welcome'>
  | FactAs<'membership.sighted' | 'genesis.formed' | 'election.elected' | 'election.lost'>
  | FactAs<'wire.opened' | 'storage.written' | 'contract.changed'>;
export interface StoredBallot {
  readonly promised: Ballot | null;
  readonly accepted: Proposal | null;
}
export interface GenesisInput {
  readonly id: string;
  readonly store: string;
  readonly district: string;
  readonly timing: Timing;
  readonly expect: number;
  readonly isObserver: boolean;
  readonly stored: {
    readonly group: string;
    readonly voters: readonly Voter[];
  } | null;
  readonly ballot: StoredBallot | null;
}
export type GenesisEvents =
  | HeardAs<'genesis.prepare' | 'genesis.promise' | 'genesis.propose' | 'genesis.accept'>
  | FactAs<'membership.sighted' | 'membership.settled' | 'storage.written'>
  | FactAs<'contract.changed'>;
export interface MembershipInput {
  readonly id: string;
  readonly incarnation: number;
  readonly outbids: number;
  readonly store: string;
  readonly district: string;
  readonly contract: Contract;
  readonly filed: Timing;
  readonly agreed: ContractState | null;
  readonly versions: readonly [number, number];
  readonly isObserver: boolean;
  readonly intersection?: {
    readonly id: string;
    readonly digest: string;
  };
}
export type Announce = HeardAs<'membership.announce'>;
export type MembershipEvents =
  | Announce
  | HeardAs<'membership.goodbye'>
  | HeardAs<'membership.contract'>
  | HeardAs<'membership.life'>
  | HeardAs<'membership.challenge'>
  | HeardAs<'membership.present'>
  | HeardAs<'membership.compare'>
  | HeardAs<'membership.view'>
  | HeardAs<'detector.beat'>
  | HeardAs<'detector.obituary'>
  | FactAs<'wire.opened'>
  | FactAs<'lamps.outlived' | 'holder.outlived'>
  | FactAs<'genesis.formed'>
  | FactAs<'detector.failed'>
  | FactAs<'election.elected'>
  | FactAs<'election.lost'>
  | FactAs<'enrolment.refused'>
  | FactAs<'contract.changed'>
  | FactAs<'node.stopping'>;
export interface ContractInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
  readonly filed: Timing;
  readonly isObserver: boolean;
  readonly agreed: ContractState | null;
}
export type ContractEvents =
  | FactAs<'genesis.formed' | 'storage.written' | 'membership.joined' | 'membership.left'>
  | FactAs<'replica.committed' | 'replica.restored'>
  | FactAs<'election.elected' | 'election.lost' | 'clock.due'>;
export interface Stored {
  readonly group: {
    readonly group: string;
    readonly voters: readonly Voter[];
  } | null;
  readonly ballot: StoredBallot | null;
  readonly settled: {
    readonly group: string;
  } | null;
  readonly contract: {
    readonly group: string;
    readonly contract: ContractState;
  } | null;
  readonly vote: {
    readonly term: number;
    readonly votedFor: string | null;
  };
  readonly log: StoredLog;
}
export interface NodeInput {
  readonly id: string;
  readonly incarnation: number;
  readonly outbids: number;
  readonly store: string;
  readonly district: string;
  readonly contract: Contract;
  readonly filed: Timing;
  readonly versions: readonly [number, number];
  readonly expect: number;
  readonly isObserver: boolean;
  readonly intersection: Intersection | null;
  readonly links: readonly Link[];
  readonly filedPlans: readonly ConfiguredPlan[];
  readonly stored: Stored;
}
export type OnBus = {
  readonly type: string;
  readonly at: number;
};
export interface Stopwatch {
  begin(event: OnBus): void;
  end(event: OnBus): void;
}
export interface LampHandlers {
  ready(known: { boundMs: number }): void;
  lost(reason: string): void;
  shown(lamps: Lamps): void;
  input(input: Omit<Only<Fact, 'lamps.input'>, 'type'>): void;
  refused(reason: string): void;
  accepted(ticket: number): void;
  outlived(by: number): void;
}
export interface LampPort {
  show(sequence: Omit<ShowLampsRequest, 'type'>): void;
  leave(): void;
  close(): void;
}
export type OpenLamps = (
  who: {
    node: string;
    intersection: string;
    incarnation: number;
    digest: string;
  },
  handlers: LampHandlers,
) => LampPort;
export interface District {
  readonly name: string;
  readonly expect?: number;
  readonly intersections: readonly Intersection[];
  readonly links: readonly Link[];
  readonly plans: readonly ConfiguredPlan[];
  readonly timing: Timing;
  readonly discovery: Discovery;
}
export type Decoded =
  | {
      readonly message: Omit<Heard, 'at'>;
      readonly counter: number;
      readonly life: string;
    }
  | Malformed;
export type Fault = 'not JSON' | 'too deep' | 'prototype' | 'header' | 'type' | 'payload';
export interface Malformed {
  readonly fault: Fault;
  readonly refused: string;
}
export type Author = 'node' | 'operator';
export type SealFault = 'unsealed' | 'unknown key' | 'forged';
export type Opened =
  | {
      readonly by: Author;
    }
  | {
      readonly fault: SealFault;
    };
export interface Seal {
  readonly hasOperators: boolean;
  readonly isOperator: boolean;
  seal(bytes: Uint8Array, as: Author): Uint8Array;
  open(bytes: Uint8Array): Opened;
  nonce(): string;
}
export interface Address {
  readonly host: string;
  readonly port: number;
}
export interface Origin {
  readonly via: 'all' | 'one';
  readonly host: string;
}
export type ConnectionLoss = 'reset' | 'refused' | 'unreachable' | 'overflow';
export interface Handlers {
  heard(bytes: Uint8Array, origin: Origin): void;
  lost(to: Address, why: ConnectionLoss): void;
  troubled(message: string): void;
}
export interface Transport {
  open(handlers: Handlers): Promise<Port>;
}
export interface Port {
  readonly address: Address;
  sendAll(bytes: Uint8Array, isSpare?: boolean): void;
  sendOne(to: Address, bytes: Uint8Array, isSpare?: boolean): void;
  close(): Promise<void>;
}
export type Answer = Pick<Only<Fact, 'replica.answered'>, 'index' | 'problems' | 'transient'>;
export type HearSensors = (read: SensorFrame) => void;
export interface SensorPort {
  close(): void;
}
export type OpenSensors = (
  who: {
    readonly node: string;
    readonly intersection: string;
  },
  hear: HearSensors,
) => SensorPort;
export interface Batch {
  readonly puts: readonly {
    readonly key: string;
    readonly value: unknown;
  }[];
  readonly removes: readonly {
    readonly from: string;
    readonly until: string;
  }[];
}
export interface Store {
  readonly id: string;
  readonly incarnation: number;
  readonly recovered: Stored;
  write(batch: Batch, done: () => void): void;
  reset(puts: (id: string) => Batch['puts'], done: () => void): void;
  close(): Promise<void>;
}
export interface NodeOptions {
  readonly id: string;
  readonly district: District;
  readonly transport: Transport;
  readonly store: Store;
  readonly lamps: OpenLamps;
  readonly sensors?: OpenSensors;
  readonly clock?: Clock;
  readonly suspension?: WatchSuspension;
  readonly wall?: () => number;
  readonly minute?: () => number;
  readonly journal?: (line: JournalLine) => void;
  readonly hasContents?: boolean;
  readonly inspect?: (event: InspectionEvent) => void;
  readonly stopwatch?: Stopwatch | undefined;
  readonly failed?: (reason: string) => void;
  readonly decode?: Values['decode'];
  readonly seal?: Seal | undefined;
  readonly yielded?: (group: string) => void;
  readonly outlived?: (by: number) => void;
  readonly outbids?: number;
  readonly isObserver?: boolean;
}
export type Watch = (
  event: Emitted & {
    at: number;
  },
  by?: string,
) => void;
export interface GreenwaveNode {
  readonly id: string;
  start(): void;
  stop(): Promise<void>;
  kill(): void;
  stateOf(concern: keyof typeof concerns):
    | {
        value: unknown;
        context: unknown;
      }
    | undefined;
  propose(command: Command): Promise<Answer>;
  read(): Promise<Reading>;
  survey(forMs: number): void;
  watch(heard: Watch): void;
}
export type Reading =
  | {
      readonly state: State;
      readonly index: number;
    }
  | Pick<Answer, 'problems' | 'transient'>;
export type Tell = (message: string) => void;
declare class OperatorError extends Error {
  readonly name = 'OperatorError';
}
export interface SharedKeys {
  readonly current: {
    readonly identity: string;
    readonly psk: Uint8Array;
  };
  of(identity: string): Uint8Array | undefined;
}
export interface KeyOptions {
  readonly keyFile?: string;
  readonly insecure?: true;
}
export interface RunNodeOptions extends KeyOptions {
  readonly district: District;
  readonly id: string;
  readonly interface?: string;
  readonly ttl?: number;
  readonly tcpPort?: number;
  readonly data?: string;
  readonly lamps?: OpenLamps;
  readonly sensors?: OpenSensors;
  readonly journal?: (line: JournalLine) => void;
  readonly hasContents?: boolean;
  readonly began?: (node: GreenwaveNode) => void;
  readonly ended: (end: End) => void;
  readonly clock?: Clock;
  readonly through?: (transport: Transport) => Transport;
  readonly inspect?: string;
}
export interface End {
  readonly why: 'failed' | 'duplicate' | 'refused';
  readonly reason: string;
}
export interface RunningNode {
  now(): GreenwaveNode;
  stop(): Promise<void>;
}
export type Door =
  | {
      readonly path: string;
    }
  | {
      readonly host: string;
      readonly port: number;
    };
declare class CabinetError extends Error {
  readonly name = 'CabinetError';
}
export interface Named {
  readonly name: string;
  readonly discovery: Discovery;
}
export interface LampDoor {
  readonly door: Door;
  readonly shown?: (line: LampsShowing) => void;
  readonly now?: () => number;
}
export type Bulb = 'red' | 'amber' | 'green';
export type Bulbs = Readonly<Record<string, readonly Bulb[]>>;
export interface Switch {
  readonly group: string;
  readonly bulb: Bulb;
  readonly isOn: boolean;
  readonly isGo: boolean;
}
export interface Hardware {
  light(wanted: Bulbs): void;
  sense(): Bulbs;
}
export interface DriverClock {
  now(): number;
  setTimeout(fire: () => void, ms: number): unknown;
  clearTimeout(timer: unknown): void;
}
export interface LastWord {
  readonly incarnation: number;
  readonly counter: number;
}
export interface Report {
  readonly kind: 'error' | 'refused';
  readonly intersection?: string;
  readonly message: string;
}
export type Shown = Omit<LampsShowing, 'type'>;
export interface LampsOptions {
  readonly district: District;
  readonly intersections?: readonly Intersection[];
  readonly hardwareOf?: (intersection: Intersection) => Hardware | undefined;
  readonly socket?: string;
  readonly latch?: string;
  readonly keyFile?: string;
  readonly shown?: (shown: Shown) => void;
  readonly report: (report: Report) => void;
}
export interface RunningLamps {
  isNeeded(): boolean;
  fail(reason: string): void;
  end(): Promise<void>;
}
export interface LampsSeen {
  readonly t: number;
  readonly intersection: string;
  readonly lamps: Lamps;
}
export interface Unsafe {
  readonly t: number;
  readonly intersection: string;
  readonly message: string;
}
export interface Verdict {
  readonly unsafe: readonly Unsafe[];
  readonly unlisted: number;
  readonly lines: number;
}
export interface Judge {
  see(seen: LampsSeen): void;
  verdict(): Verdict;
}
export interface GroupRecord {
  readonly name: string;
  readonly leaders: Map<number, string>;
  readonly votes: Map<string, string>;
  readonly committed: Map<
    number,
    {
      term: number;
      inTerm: number;
      command: string;
    }
  >;
  lastCommitted: number;
  readonly entries: Map<
    number,
    {
      command: string;
      prevTerm: number;
    }
  >;
  readonly states: Map<number, string>;
  readTo: number;
  reads: number;
  readonly configurations: Map<
    string,
    {
      index: number;
      voters: readonly Voter[];
    }
  >;
}
declare const streetInvariants: {
  readonly 'never two greens': 'conflicting groups of one intersection are never lit together, nor one before the other is cleared, whose lamps they may be';
  readonly 'greens have a right': 'a group of a shared intersection is lit inside a committed right of way, give or take the clock bound';
  readonly 'greens are kept': 'a green lasts as long as its holder knows that it was granted, whoever dies meanwhile';
};
export type StreetInvariant = keyof typeof streetInvariants;
export interface StreetCounts {
  grants: number;
  releases: number;
  greens: number;
}
export type Violate = (invariant: StreetInvariant, node: string, message: string) => void;
export interface StreetWatch {
  readonly counts: StreetCounts;
  started(id: string): void;
  slept(id: string): void;
  heard(node: Observed, group: string, event: Emitted): void;
  lamps(id: string, lamps: Lamps, node: string): void;
}
declare const invariants: {
  readonly 'never two greens': 'conflicting groups of one intersection are never lit together, nor one before the other is cleared, whose lamps they may be';
  readonly 'greens have a right': 'a group of a shared intersection is lit inside a committed right of way, give or take the clock bound';
  readonly 'greens are kept': 'a green lasts as long as its holder knows that it was granted, whoever dies meanwhile';
  readonly 'one leader a term': 'at most one node leads a group in one term';
  readonly 'one vote a term': 'a voter gives at most one vote in a term, and it is on disk before it is cast';
  readonly 'acknowledged is durable': 'what a node acknowledges is on its disk';
  readonly 'committed is final': 'a committed entry is the same on every node, for ever';
  readonly 'leaders are complete': 'a leader holds every entry that was committed in an earlier term';
  readonly 'logs match': 'entries of one index and term are equal, and so is the term before them';
  readonly 'states agree': 'nodes that have applied as many entries have the same state';
  readonly 'leased reads never go back': 'a read under a lease sees at least what every such read before it saw, whoever answers';
  readonly 'lamps are safe': 'no conflicting signal groups are lit, and every change takes its time';
  readonly 'nodes do not fail': 'no part of a node ever throws';
  readonly 'nodes come to rest': 'a node waits between what it does: its timers do not ring on and on';
  readonly 'it settles': 'after the last fault there is soon one view, one leader and progress';
};
/** The released names, and those of the invariants that were added since. */
export type InvariantName =
  | keyof typeof invariants
  | 'refused is final'
  | 'orders last'
  | 'commands survive'
  | 'orders survive merges'
  | 'boards are checked'
  | 'the roster is kept'
  | 'calls end on time'
  | 'calls are served'
  | 'orders hold'
  | 'settings follow the rule'
  | 'conflicts raise an alarm'
  | 'files are not commands'
  | 'unsigned commands are held back'
  | 'retired nodes show no green'
  | 'commands are confirmed'
  | 'lost orders hold'
  | 'intact cabinets start'
  | 'ended orders are skipped'
  | 'retired nodes accept no commands'
  | 'revoked keys are refused'
  | 'revocations spread';
export interface Violation {
  readonly invariant: InvariantName;
  readonly t: number;
  readonly node: string;
  readonly message: string;
}
export interface Observed {
  readonly id: string;
  readonly store: string;
  readonly incarnation: number;
  readonly disk: {
    read(key: string): unknown;
    lastIndex(): number;
  };
  replica(): Replica | undefined;
  now(): number;
}
export interface Invariants {
  readonly groups: Map<string, GroupRecord>;
  readonly violations: Violation[];
  readonly streets: StreetWatch;
  started({ id }: Pick<Observed, 'id'>): void;
  heard(node: Observed, event: Emitted): void;
  lamps(seen: LampsSeen, node: string, byHardware?: boolean): void;
  violate(invariant: InvariantName, node: string, message: string): void;
}
export interface Faults {
  latencyMsMin: number;
  latencyMsMax: number;
  lossRatio: number;
  duplicationRatio: number;
  reorderRatio: number;
  reorderMs: number;
  retransmitMs: number;
  unreachableMs: number;
}
export interface MemoryOptions {
  random(): number;
  later(fn: () => void, ms: number): unknown;
  readonly faults?: Partial<Faults>;
}
export interface MemoryNetwork {
  readonly faults: Faults;
  transport(name: string): Transport;
  crash(name: string): void;
  cut(from: string, to: string): void;
  delay(from: string, to: string, ms: number): void;
  mend(from: string, to: string): void;
  isolate(name: string): void;
  partition(groups: readonly (readonly string[])[]): void;
  heal(): void;
}
export interface Counts {
  events: number;
  starts: number;
  crashes: number;
  wipes: number;
  stops: number;
  yields: number;
  outbids: number;
  partitions: number;
  cuts: number;
  stalls: number;
  suspensions: number;
}
export interface Timer {
  readonly atMs: number;
  readonly order: number;
  readonly fire: () => void;
  isCleared: boolean;
}
export interface VirtualClock {
  now: () => number;
  setTimeout: (fire: () => void, ms: number) => Timer;
  clearTimeout: (timer: Timer | undefined) => void;
  nextMs(): number | undefined;
  run(untilMs: number): void;
  step(untilMs: number): boolean;
  stall(ms: number): void;
}
export interface Random {
  next(): number;
  below(count: number): number;
  between(least: number, most: number): number;
  chance(ratio: number): boolean;
  pick<T>(list: readonly T[]): T;
  shuffle<T>(list: readonly T[]): T[];
}
export interface DiskOptions {
  readonly clock: VirtualClock;
  readonly random: Random;
}
export interface Loss {
  readonly lost?: number;
  readonly wipe?: boolean;
}
export interface Circumstances {
  readonly wallMs: number;
  readonly known?: number | undefined;
}
export interface Disk {
  slowness: number;
  readonly storeId: string;
  read(key: string): unknown;
  lastIndex(): number;
  open(
    arrive: (done: () => void) => void,
    closed: () => void,
    { wallMs, known }?: Circumstances,
  ): Store;
  crash(): void;
  settle({ lost, wipe }: Loss): void;
  lie(keys: readonly string[]): void;
}
export interface Alarm {
  readonly fire: () => void;
  readonly dueMs: number;
  timer: ReturnType<VirtualClock['setTimeout']> | undefined;
  isCleared: boolean;
}
export interface HostClock {
  now: () => number;
  readonly isSuspended: boolean;
  suspend(): void;
  resume(first: (byMs: number) => void): void;
  onResume(wake: () => void): () => void;
  watch(loop: Clock, jumped: (byMs: number) => void): Suspension;
  drift(ppm: number): void;
  setTimeout: (fire: () => void, ms: number) => Alarm;
  clearTimeout: (alarm: unknown) => void;
}
export interface CabinetOptions {
  readonly intersection: Intersection;
  readonly clock: HostClock;
  readonly shown: (lamps: Lamps, byHardware: boolean) => void;
  readonly report: (message: string) => void;
}
export interface Cabinet {
  input(input: Omit<LampsInput, 'type' | 'intersection'>): void;
  openFor: (arrive: (hear: () => void) => void) => OpenLamps;
  lastWordOf(node: string): LastWord | undefined;
  flash(): void;
  wake(byMs: number): void;
}
export interface PlaceOptions {
  readonly id: string;
  readonly district: District;
  readonly clock: HostClock;
  readonly disk: Disk;
  readonly cabinet: Cabinet | undefined;
  readonly transport: Transport;
  readonly wall: () => number;
  readonly journal?: ((line: JournalLine) => void) | undefined;
  readonly hasContents: boolean;
  readonly stopwatch?: Stopwatch | undefined;
  readonly seal?: Seal | undefined;
  readonly heard: (node: Observed, event: Emitted) => void;
  readonly failed: (reason: string) => void;
  readonly spins: (message: string) => void;
  readonly yielded: () => void;
  readonly outlived: (by: number) => void;
}
export type Standing = 'running' | 'stopping' | 'down';
export interface Place {
  readonly id: string;
  readonly disk: Disk;
  readonly clock: HostClock;
  observed: Observed;
  wallAheadMs: number;
  wakesMs: number;
  readonly standing: Standing;
  stateOf: GreenwaveNode['stateOf'];
  start(loss?: Loss, known?: number): void;
  kill(): void;
  stop(): void;
  stall(): () => void;
  sense(read: SensorFrame): void;
  readonly cabinet: Cabinet | undefined;
  suspend(untilMs: number): void;
  flash(): void;
  wake(): void;
  propose(command: Command): void;
  read(): void;
}
export interface Clocks {
  readonly offsetMsMax: number;
  readonly driftPpmMax: number;
}
export interface CityOptions {
  readonly seed: number;
  readonly district: District | number;
  readonly network?: Partial<Faults>;
  readonly clocks?: Clocks;
  readonly journal?: (line: JournalLine) => void;
  readonly hasContents?: boolean;
  readonly stopwatch?: Stopwatch | undefined;
  readonly seal?: Seal | undefined;
  readonly shown?: (seen: LampsSeen) => void;
}
export interface City {
  readonly district: District;
  readonly invariants: Invariants;
  readonly network: MemoryNetwork;
  readonly counts: Counts;
  now: () => number;
  readonly ids: readonly string[];
  readonly violations: Violation[];
  random(name: string): Random;
  place(id: string): Place;
  running(): string[];
  at(atMs: number, act: () => void): void;
  start(ids?: readonly string[]): void;
  run(untilMs: number): Promise<void>;
  sense(intersection: string, read: SensorFrame): void;
  kill(
    id: string,
    {
      silent,
    }?: {
      silent?: boolean | undefined;
    },
  ): void;
  whenAwake(id: string, act: () => void): void;
  restart(id: string, loss?: Loss, known?: number): void;
  stop(id: string): void;
  cut(from: string, to: string): void;
  mend(from: string, to: string): void;
  delay(from: string, to: string, ms: number): void;
  partition(sides: readonly (readonly string[])[]): void;
  reunite(sides: readonly (readonly string[])[]): void;
  heal(): void;
  stall(id: string, ms: number): void;
  suspend(id: string, ms: number): void;
  drift(id: string, ppm: number): void;
  setWall(id: string, aheadMs: number): void;
  slow(id: string, times: number): void;
  weather(faults: Partial<Faults>): void;
}
declare const faultLevels: readonly ['none', 'light', 'heavy'];
export type FaultLevel = (typeof faultLevels)[number];
declare const sharersKnown: readonly [2, 3, 4];
export type Sharers = (typeof sharersKnown)[number];
export interface SimulateOptions {
  readonly seed: number;
  readonly nodes: number;
  readonly district?: District;
  readonly durationMs: number;
  readonly faults: FaultLevel;
  readonly shared?: boolean | Sharers;
  readonly apart?: boolean;
  readonly only?: readonly number[];
  readonly journal?: (line: JournalLine) => void;
  readonly progress?: (nowMs: number, untilMs: number) => void;
}
export interface Outcome {
  readonly kind: 'summary';
  readonly seed: number;
  readonly nodes: number;
  readonly virtualSeconds: number;
  readonly faults: number;
  readonly leaderChanges: number;
  readonly crashes: number;
  readonly wipes: number;
  readonly partitions: number;
  readonly cuts: number;
  readonly stalls: number;
  readonly suspensions: number;
  readonly commits: number;
  readonly reads: number;
  readonly groups: number;
  readonly yields: number;
  readonly outbids: number;
  readonly intersectionHours: number;
  readonly grants: number;
  readonly releases: number;
  readonly greens: number;
  readonly settledSeconds: number | null;
  readonly events: number;
  readonly violations: readonly Violation[];
}
export interface TownOptions {
  readonly shape?: 'grid' | 'line';
  readonly name?: string;
}
export interface UdpTcpOptions {
  readonly discovery: Discovery;
  readonly interface?: string;
  readonly ttl?: number;
  readonly tcpPort?: number;
  readonly keys?: SharedKeys | undefined;
}
/** The functions and values of the library. */
export interface Values {
  readonly realClock: Clock;
  readonly intersectionOf: (
    {
      intersections,
    }: {
      readonly intersections: readonly Intersection[];
    },
    node: string,
  ) => Intersection | undefined;
  readonly discoveryDefault: Discovery;
  readonly lan: () => Timing;
  readonly checkDistrict: (value: unknown) =>
    | {
        district: District;
      }
    | {
        problems: readonly Problem[];
      };
  readonly checkPlan: (plan: Plan, intersections: readonly Intersection[]) => Problem[];
  readonly decode: (bytes: Uint8Array) => Decoded;
  readonly volatileStore: (
    identity: {
      id: string;
      incarnation: number;
    },
    recovered?: Stored,
  ) => Store;
  readonly createNode: (options: NodeOptions) => GreenwaveNode;
  readonly newStoreId: () => string;
  readonly newIncarnation: (known?: number, stored?: number) => number;
  readonly openLevelStore: (directory: string, trouble: Tell, known?: number) => Promise<Store>;
  readonly readDistrict: (file: string) => District;
  readonly runNode: (options: RunNodeOptions) => Promise<RunningNode>;
  readonly cabinetSocket: (district: Named, intersection: string) => string;
  readonly sensorSocket: (district: Named, intersection: string) => string;
  readonly lampsAt: ({ door, shown, now }: LampDoor) => OpenLamps;
  readonly bulbsOfHead: ({ kind }: Pick<Group, 'kind'>) => readonly Bulb[];
  readonly switchesFor: (heads: readonly Group[], wanted: Bulbs) => readonly Switch[];
  readonly memoryHardware: ({ groups }: Intersection) => Hardware;
  readonly runLamps: (options: LampsOptions) => Promise<RunningLamps>;
  readonly fileHardware: (folder: string, intersection: Intersection) => Hardware;
  readonly checkHardware: (
    { groups }: Pick<Intersection, 'groups'>,
    hardware: Hardware,
    clock?: DriverClock,
  ) => Promise<readonly string[]>;
  readonly createJudge: (intersections: readonly Intersection[]) => Judge;
  readonly createCity: (options: CityOptions) => City;
  readonly simulate: (options: SimulateOptions) => Promise<Outcome>;
  readonly town: (count: number, { shape, name }?: TownOptions) => District;
  readonly udpTcp: (options: UdpTcpOptions) => Transport;
}
