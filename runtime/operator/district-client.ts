/**
 * The interface through which operator commands use a running district. It has two
 * implementations: an observer node on the district's network (`observer.ts`), and a client of the
 * district's NATS gateway (`integrations/nats/client/remote-access.ts`). The command line selects
 * one.
 */
import type { Emitted, HeardAs } from '../../protocol/cluster/event.ts';
import type { Command, State } from '../../protocol/cluster/log-commands.ts';
import type { KeyOptions } from '../keys/keyring.ts';

export type LampStatus = HeardAs<'phases.tell'>;

/** A command that was agreed on. */
export interface Committed {
  readonly index: number;
  readonly term: number;
  /** From the proposal until this observer knew of the commit. In milliseconds. */
  readonly ms: number;
}

/** A connection to a running district, independent of the transport. */
export interface DistrictClient {
  /** The replicated state, as far as it is known here. */
  state(): State;
  /** The leader, if one is known. */
  leader(): string | null;
  /**
   * Proposes a command until it is committed. Throws an `OperatorError` with every problem if the
   * district rejects it.
   */
  commit(command: Command): Promise<Committed>;
  /** Tells every node once that somebody sees to what is wrong there. */
  acknowledge(about: string, by: string): void;
  /** Calls `listener` for each command that is committed from now on, with the state before it. */
  onCommit(listener: (command: Command, before: State) => void): void;
  /** Asks the nodes to report their lamps from now on, and calls `listener` for each report. */
  onLampStatus(listener: (tell: LampStatus) => void): void;
  /** Asks the nodes once for their orders and lamps, and to report changes for a while. */
  survey(forMs: number): void;
  close(): void;
}

/** The options that both implementations of `DistrictClient` accept. */
export interface ClientOptions extends KeyOptions {
  /** The caller proposes no commands, so the operator key is not required. */
  readonly onlyWatches?: boolean;
  /** Receives every event that the client observes, from the start of the connection. */
  readonly onEvent?: (event: Emitted & { at: number }) => void;
}
