/** Common interface of the traffic simulators for a live district: the queue model and SUMO. */
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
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
  /**
   * Passes the lamp states from a journal line to the traffic simulation. Ignores lines that
   * contain no lamp states.
   */
  handleJournalLine(line: JournalLine): void;
  /** Stops the simulation and removes its temporary files. */
  end(): Promise<void>;
  /** Returns the traffic statistics for the summary of the run. */
  summary(): TrafficSummary;
  /**
   * Sets the traffic demand in vehicles per hour. This method is absent if the traffic simulator
   * cannot change the demand.
   */
  readonly demand?: (perHour: number) => void;
}
