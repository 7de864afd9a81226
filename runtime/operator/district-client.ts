/**
 * The interface through which operator commands use a running district. It has two
 * implementations: an observer node on the district's network (`observer.ts`), and a client of the
 * district's NATS gateway (`integrations/nats/client/remote-access.ts`). The command line selects
 * one.
 */
import type { Emitted, InboundMessageOf } from '../../protocol/cluster/event.ts';
import type { Command, State } from '../../protocol/cluster/log-commands.ts';
import type { KeyOptions } from '../keys/keyring.ts';

export type LampStatus = InboundMessageOf<'phases.tell'>;

/** The log position and latency of a committed command. */
export interface Committed {
  readonly index: number;
  readonly term: number;
  /** Time in milliseconds from the proposal until this client learned of the commit. */
  readonly ms: number;
}

/** A connection to a running district, independent of the transport. */
export interface DistrictClient {
  /** Returns this client's copy of the replicated state. */
  state(): State;
  /** Returns the current leader, or null if none is known. */
  leader(): string | null;
  /**
   * Proposes a command, and retries until it is committed. Throws an `OperatorError` that lists all
   * problems if the district rejects it.
   */
  commit(command: Command): Promise<Committed>;
  /**
   * Broadcasts one alarm acknowledgement. The arguments are the intersection, sensor or node that
   * the alarms refer to (`about`), and the name of the operator (`by`).
   */
  acknowledge(about: string, by: string): void;
  /**
   * Calls `listener` for each newly committed command, and passes the replicated state as it was
   * before the command was applied.
   */
  onCommit(listener: (command: Command, before: State) => void): void;
  /** Subscribes to the nodes' lamp status reports, and calls `listener` for each report. */
  onLampStatus(listener: (status: LampStatus) => void): void;
  /**
   * Sends one request for the nodes' active overrides and lamp states. The nodes then report
   * changes for `forMs` milliseconds.
   */
  survey(forMs: number): void;
  close(): void;
}

/** The options that both implementations of `DistrictClient` accept. */
export interface ClientOptions extends KeyOptions {
  /** True if the caller proposes no commands, so that the operator key is not required. */
  readonly onlyWatches?: boolean;
  /** Receives every event that the client observes, from the start of the connection. */
  readonly onEvent?: (event: Emitted & { at: number }) => void;
}
