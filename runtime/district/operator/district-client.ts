/**
 * The interface through which operator commands use a running district. It has two
 * implementations: an observer node on the district's network (`observer.ts`), and a client of the
 * district's NATS gateway (`gateways/city/client/remote-access.ts`). The command line selects
 * one.
 */

import { type Audit, MAIN_KEY_NAME, readAudit } from '../../../protocol/cluster/audit.ts';
import type { Emitted, InboundMessageOf } from '../../../protocol/district/events/event.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { Keyring } from '../../keys/authentication/keyring.ts';
import type { KeyOptions } from '../../keys/keyring.ts';
import type { DistrictReports } from './district-reports.ts';
import type { Search } from './obstacles.ts';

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
  /** Resolves when the client has the district's state, and rejects if it cannot get it in time. */
  readonly joined: Promise<void>;
  readonly reports: DistrictReports;
  /** Returns the user and the key that the history will name for this client's commands. */
  readonly author: () => Audit;
  /** True if the state and the reports come from a gateway, which relays only changes. */
  readonly isRelayed?: boolean;
  /** Says what the client has found so far, if it joins in the background. */
  describeSearch?(): Search;
  /** Returns this client's copy of the replicated state. */
  state(): State;
  /** Returns the state that results if all known log entries are committed, if the client knows. */
  tentativeState?(): State;
  /** Waits briefly until the client has the leader's uncommitted entries, too. */
  catchUp?(): Promise<void>;
  /** Returns the current leader, or null if none is known. */
  leader(): string | null;
  /**
   * Proposes a command, and retries until it is committed. Throws an `UnknownOutcomeError` if the
   * command may still be committed. Any other `OperatorError` means that it never takes effect.
   */
  commit(command: Command): Promise<Committed>;
  /** Throws an `OperatorError` if the client already knows that the command would be refused. */
  assertAllowed?(command: Command): void;
  /**
   * Broadcasts one alarm acknowledgement. The arguments are the intersection, sensor or node that
   * the alarms refer to (`about`), and the name of the operator (`by`), and optionally the kind of
   * alarm.
   */
  acknowledge(about: string, by: string, alarm?: string): void;
  /**
   * Calls `listener` for each newly committed command, and passes the replicated state as it was
   * before the command was applied.
   */
  onCommit(listener: (command: Command, before: State) => void): void;
  /** Calls `listener` for each lamp status report. `survey` subscribes to them. */
  onLampStatus(listener: (status: LampStatus) => void): void;
  /**
   * Sends one request for the nodes' active overrides and lamp states. The nodes then report
   * changes for `forMs` milliseconds. The node `stateFrom` also supplies its replicated state.
   */
  survey(forMs: number, stateFrom?: string): void;
  /** Sends one request for the alarms that the nodes keep across restarts. */
  surveyAlarmHistory?(): void;
  close(): void;
}

/** The options that both implementations of `DistrictClient` accept. */
export interface ClientOptions extends KeyOptions {
  /** True if the caller proposes no commands, so that the operator key is not required. */
  readonly onlyWatches?: boolean;
  /** True if the caller reads the state's history, which a client may otherwise not fetch. */
  readonly needsHistory?: boolean;
  /** The user who is recorded as the author of commands that have no audit data of their own. */
  readonly user?: string;
  /** Why the commands are given, for the history. */
  readonly reason?: string;
  /** Receives every event that the client observes, from the start of the connection. */
  readonly onEvent?: (event: Emitted & { at: number }) => void;
}

export const identifyAuthor = (user: string | undefined, keyring: Keyring | undefined): Audit => {
  if (!keyring?.isOperator) return readAudit({ user });
  // Only a verification yields the name of every kind of key.
  const signer = keyring.verifySigner('author', keyring.signText('author'), keyring.grant);
  return readAudit({ user, key: signer?.keyName ?? MAIN_KEY_NAME });
};
