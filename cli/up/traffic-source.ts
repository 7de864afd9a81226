/** Common interface of the traffic simulators for a live district: the queue model and SUMO. */
import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { TrafficSummary } from './terminal-state.ts';

/** Callbacks through which a traffic source reports events. */
export interface TrafficListener {
  readonly onJournalLine: (line: JournalLine) => void;
  /** Called when the traffic simulation has finished or failed, which ends the run. */
  readonly onEnd: (failure?: string) => void;
}

export interface TrafficSource {
  /** Opens the sensor sockets. Nodes may connect at any time afterwards. */
  open(): Promise<void>;
  /** Starts the traffic. Called once the lamp driver is ready. */
  begin(): void;
  /** Applies the lamp states from a `lamps` journal line. Other lines are ignored. */
  handleJournalLine(line: JournalLine): void;
  /** Stops the simulation and removes its temporary files. */
  end(): Promise<void>;
  /** Returns the traffic statistics for the summary of the run. */
  summary(): TrafficSummary;
  /** Sets the demand in vehicles per hour. Undefined if the source does not support this. */
  readonly demand?: (perHour: number) => void;
}
