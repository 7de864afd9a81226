/**
 * Exchanges key records with a running district. The session is an observer that does not wait for
 * a leader, because records spread outside the replicated log.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { BusEvent, Emitted } from '../../../../protocol/district/events/event.ts';
import type { State } from '../../../../protocol/district/log/log-commands.ts';
import type { District } from '../../../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../../files/operator-error.ts';
import type { Keyring } from '../../../keys/authentication/keyring.ts';
import type { KeyOptions } from '../../../keys/keyring.ts';
import type { NetworkOptions } from '../../../network-options.ts';
import { type Observer, withObserver } from '../../operator/observer.ts';
import {
  type Confirmation,
  computeConfirmation,
  type KeyReport,
  listDistrictNodes,
} from './confirmation.ts';
import type { RunningNode } from './majority-loss.ts';

const CHECK_INTERVAL_MS = 25;
/** Interval at which the request for reports is repeated, because a request can be lost. */
const ASK_INTERVAL_MS = 500;
/** How long to wait for the replicated state while no leader is known, which covers an election. */
const ELECTION_TIMEOUT_MS = 3_000;
/** How long to wait for what a command cannot do without: a node, or the state of a running leader. */
export const JOIN_TIMEOUT_MS = 15_000;

export interface SessionOptions extends KeyOptions, NetworkOptions {
  /** How long to wait for the reports of all nodes, in seconds. */
  readonly wait: number;
}

/** Collects what a session needs from the events of an observer. */
export class KeyReports {
  /** The latest report of each sender and key. Two processes may claim one node id. */
  readonly #latest = new Map<string, KeyReport>();
  /** The store that each node has announced. */
  readonly stores = new Map<string, string>();
  hasSeenLeader = false;

  record = (emitted: Emitted): void => {
    const event = emitted as BusEvent;
    if (event.type === 'keys.report') this.#latest.set(`${event.from} ${event.key}`, event);
    if (event.type === 'membership.sighted') this.stores.set(event.peer, event.store);
    if (event.type === 'detector.beat' && event.leader === event.from) this.hasSeenLeader = true;
  };

  get all(): KeyReport[] {
    return [...this.#latest.values()];
  }
}

export class KeySession {
  readonly district: District;
  readonly keyring: Keyring;
  readonly #observer: Observer;
  readonly #reports: KeyReports;
  readonly #options: SessionOptions;
  #joinError: Error | undefined;

  constructor(
    district: District,
    keyring: Keyring,
    { observer, reports }: { observer: Observer; reports: KeyReports },
    options: SessionOptions,
  ) {
    this.district = district;
    this.keyring = keyring;
    this.#observer = observer;
    this.#reports = reports;
    this.#options = options;
  }

  get reports(): readonly KeyReport[] {
    return this.#reports.all;
  }

  get nodes(): string[] {
    return listDistrictNodes(this.district, this.#observer.state());
  }

  get runningNodes(): RunningNode[] {
    const { stores } = this.#reports;
    return this.reports.map(({ from, key }) => ({
      node: from,
      store: stores.get(from) ?? '',
      key,
    }));
  }

  get confirmation(): Confirmation {
    return computeConfirmation(this.keyring.registry, this.nodes, this.reports);
  }

  /** Resolves to true as soon as this process and a node have the same records. */
  synchronise(limitMs?: number): Promise<boolean> {
    const { registry } = this.keyring;
    const isSynchronised = ({ from, digest }: KeyReport) =>
      digest === registry.digest &&
      registry.holders.some(({ role, name }) => role === 'board' && name === from);
    return this.waitUntil(() => this.reports.some(isSynchronised), limitMs);
  }

  /** Resolves to the replicated state, or to undefined if the district has no leader. */
  async fetchState(): Promise<State | undefined> {
    const observer = this.#observer;
    const hasState = () => observer.leader() !== null && observer.state().voters.length > 0;
    await this.waitUntil(() => hasState() || this.#reports.hasSeenLeader, ELECTION_TIMEOUT_MS);
    if (this.#reports.hasSeenLeader) await this.waitUntil(hasState, JOIN_TIMEOUT_MS);
    if (!hasState()) return undefined;
    await observer.catchUp?.();
    return observer.state();
  }

  /** Waits until everybody has stored this process's records, or the time is over. */
  async confirm(): Promise<Confirmation> {
    await this.waitUntil(() => this.confirmation.unconfirmed.length === 0);
    return this.confirmation;
  }

  /** Asks for reports until `condition` holds. Resolves to false on timeout. */
  async waitUntil(condition: () => boolean, limitMs = this.#options.wait * 1000): Promise<boolean> {
    const endMs = performance.now() + limitMs;
    let askMs = 0;
    while (!condition()) {
      const nowMs = performance.now();
      if (nowMs >= endMs) return false;
      if (nowMs >= askMs) {
        this.#observer.node.askForKeyReports();
        askMs = nowMs + ASK_INTERVAL_MS;
      }
      await sleep(CHECK_INTERVAL_MS);
    }
    return true;
  }

  noteJoinError(error: Error): void {
    this.#joinError = error;
  }

  /** Creates the error for a district that has not responded. */
  unreachableError(remedy = ''): OperatorError {
    const { district: name, keyRemedy, silenceAdvice } = this.#observer.describeSearch();
    const { text: rejections } = this.#observer.reports.rejections;
    const cause =
      this.#joinError?.message ?? keyRemedy ?? silenceAdvice + rejections.replace('; r', '\nR');
    return new OperatorError(
      `no node of the district ${name} responded within ${JOIN_TIMEOUT_MS / 1000} s, and nothing was changed. ` +
        `${cause}${remedy && `\n${remedy}`}`,
    );
  }
}

/** Joins the district with `keyring`, runs `action`, and leaves even if `action` throws. */
export const withKeySession = <T>(
  district: District,
  keyring: Keyring,
  options: SessionOptions,
  action: (session: KeySession) => Promise<T>,
): Promise<T> => {
  const reports = new KeyReports();
  let session: KeySession | undefined;
  const onJoinError = (error: Error) => session?.noteJoinError(error);
  return withObserver(
    district,
    { ...options, keyring, onlyWatches: true, onEvent: reports.record, onJoinError },
    (observer) => {
      session = new KeySession(district, keyring, { observer, reports }, options);
      return action(session);
    },
  );
};
