/** The access to a node's bus and machines that its listeners need. `NodeWiring` provides it. */
import type { GetSnapshot } from '../../machines/node.ts';
import type { Emitted } from '../../protocol/district/events/event.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { Clock } from '../bus/clock.ts';

/** Receives every event on a node's bus, with the name of the actor that emitted it. */
export type BusListener = (event: Emitted & { at: number }, by?: string) => void;

/** Publishes a local event on the bus. */
export type Deliver = (event: Emitted) => void;

export interface NodeBus {
  watch(listener: BusListener): void;
  /** Registers a function that releases a resource when the node is stopped or killed. */
  onStop(listener: () => void): void;
  readonly stateOf: GetSnapshot;
  writeJournal(line: JournalLine): void;
}

/** The options of a node that its listeners read. */
export interface NodeEnvironment {
  readonly id: string;
  readonly district: District;
  readonly clock: Clock;
  /** Returns the time in milliseconds since the Unix epoch. */
  readonly wall: () => number;
}
