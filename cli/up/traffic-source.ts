/** The interface of simulated traffic beside a live district: the queue model's, or SUMO's. */
import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { TrafficSummary } from './terminal-state.ts';

/** Receives what traffic reports. */
export interface TrafficListener {
  readonly tell: (line: JournalLine) => void;
  /** Traffic has ended, or has failed: the run is over. */
  readonly over: (failure?: string) => void;
}

export interface TrafficSource {
  /** Opens the sensors' sockets. Nodes may connect at any time. */
  open(): Promise<void>;
  /** The lamp driver is ready: vehicles may drive. */
  begin(): void;
  /** Reads what the lamps show. Other lines are ignored. */
  hear(line: JournalLine): void;
  /** Ends the simulation and removes its files. */
  end(): Promise<void>;
  /** The result for the summary. */
  summary(): TrafficSummary;
  /** Changes the vehicles an hour, where that is possible. */
  readonly demand?: (perHour: number) => void;
}
