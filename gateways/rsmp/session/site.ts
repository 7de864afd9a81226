/**
 * An RSMP site, which represents one intersection to one supervisor. It responds to requests,
 * reports changes, and buffers messages while the connection is down. The machine in `session.ts`
 * controls when messages may be sent. With several supervisors, each has its own `Site`, and only
 * the primary supervisor receives alarms (RSMP core, "Multiple supervisors").
 *
 * The socket and the clock are injected, so that tests can run a site in virtual time. All state
 * that a supervisor can cause the site to hold is bounded.
 */
import { createActor } from 'xstate';
import { findAlarmRow, listAlarmCodes } from '../exchange-list/alarms.ts';
import { formatTimestamp } from '../exchange-list/values.ts';
import {
  CORE_VERSIONS,
  type CoreVersion,
  isCoreAtLeast,
  isSameVersion,
  negotiateCoreVersion,
  type SxlVersion,
} from '../exchange-list/versions.ts';
import {
  type MessageOf,
  parseSupervisorMessage,
  type SupervisorMessage,
} from '../messages/messages.ts';
import { encodeForCore, type Message } from '../messages/outgoing-messages.ts';
import { computeStateBits } from './aggregated-status.ts';
import { CommandProcessor } from './command-processor.ts';
import type { Component, Equipment, SiteNames } from './equipment.ts';
import { Outbox } from './outbox.ts';
import type { PersistedSiteState } from './persisted-state.ts';
import { type SessionTiming, sessionMachine } from './session.ts';
import { type AlarmAction, type AlarmReport, SiteAlarms } from './site-alarms.ts';
import { StatusProcessor } from './status-processor.ts';
import type { Update } from './subscriptions.ts';

const MAIN_COMPONENT: Component = { kind: 'controller', number: 0 };

export interface SiteClock {
  /** Returns monotonic time in milliseconds. */
  readonly now: () => number;
  readonly setTimeout: (callback: () => void, ms: number) => unknown;
  readonly clearTimeout: (timer: never) => void;
}

export interface SiteOptions {
  readonly names: SiteNames;
  readonly sxlVersion: SxlVersion;
  readonly coreVersions?: readonly CoreVersion[];
  readonly timing: SessionTiming;
  readonly clock: SiteClock;
  readonly equipment: Equipment;
  /** Codes of the statuses whose updates are buffered while the connection is down. */
  readonly bufferedStatuses?: ReadonlySet<string>;
  /** State that this site persisted before its process restarted. */
  readonly persistedState?: PersistedSiteState | undefined;
  /** For a secondary supervisor: the site of the primary supervisor, which owns the alarms. */
  readonly primary?: Site | undefined;
  /** Generates a message id (a random UUID). */
  readonly newId: () => string;
  readonly write: (text: string) => void;
  readonly close: (reason: string) => void;
  /** Called after the response to a restart command (M0004) has been sent. */
  readonly onRestart: () => void;
  /** Called with the time in each of the supervisor's watchdog messages. */
  readonly onWatchdog?: (supervisorMs: number) => void;
  /** Called with warnings for operators. The text never contains a security code. */
  readonly onWarning: (text: string) => void;
}

export class Site {
  readonly #options: SiteOptions;
  readonly #session;
  readonly #alarms: SiteAlarms;
  readonly #statuses: StatusProcessor;
  readonly #commands: CommandProcessor;
  readonly #outbox: Outbox;
  #core: CoreVersion = '3.1.2';
  #isVersionNegotiated = false;
  #isExchanging = false;
  /** Identifies the current connection, so that a late response is not sent on the next one. */
  #connection = 0;
  /** The state bits of the last aggregated status, as JSON. */
  #aggregated: string | undefined;

  constructor(options: SiteOptions) {
    this.#options = options;
    const { timing, clock, equipment, names, sxlVersion, bufferedStatuses, persistedState } =
      options;
    // The cast is needed because XState's clock type uses its own timer handle type.
    this.#session = createActor(sessionMachine, { input: timing, clock: clock as never });
    this.#session.on('send.version', () => this.#sendVersion());
    this.#session.on('send.watchdog', () =>
      this.#send({ type: 'Watchdog', wTs: formatTimestamp(this.#nowMs()) }),
    );
    this.#session.on('send.state', () => this.#sendState());
    this.#session.on('link.close', ({ reason }) => options.close(reason));
    this.#session.start();
    this.#outbox = new Outbox(clock.now, (dropped) =>
      options.onWarning(`the buffer for the supervisor is full; dropped ${dropped} old messages`),
    );
    this.#alarms = options.primary
      ? options.primary.#alarms
      : new SiteAlarms(
          {
            nowMs: () => this.#nowMs(),
            monotonicMs: clock.now,
            onChange: (report) => this.#enqueue(this.#alarmMessage(report)),
          },
          persistedState?.alarms ?? [],
        );
    this.#statuses = new StatusProcessor({
      equipment,
      names,
      sxlVersion,
      bufferedStatuses: bufferedStatuses ?? new Set(),
    });
    const core = () => this.#core;
    this.#commands = new CommandProcessor({ equipment, names, sxlVersion, core, ...clock });
    const missed: readonly Message[] = persistedState?.missed ?? [];
    for (const message of missed) this.#enqueue(message);
    const last = missed.findLast(({ type }) => type === 'AggregatedStatus');
    this.#aggregated = last && JSON.stringify(last['se']);
  }

  /** A counter that increases whenever the state to be persisted changes. */
  get changes(): number {
    return this.#outbox.changes + (this.#isPrimary ? this.#alarms.changes : 0);
  }

  /** Returns the state that must be persisted, so that the site can restore it after a restart. */
  toPersistedState(): PersistedSiteState {
    const alarms = this.#isPrimary ? this.#alarms.toPersisted() : [];
    return { alarms, missed: this.#outbox.toPersisted() };
  }

  /** Notifies the site that the connection has been opened. */
  handleOpen(): void {
    this.#session.send({ type: 'link.opened' });
  }

  /** Notifies the site that the connection has been closed. */
  handleClose(): void {
    this.#isVersionNegotiated = false;
    this.#isExchanging = false;
    this.#connection += 1;
    this.#outbox.handleDisconnect();
    // Subscriptions can outlast a connection since core 3.1.3.
    if (isCoreAtLeast(this.#core, '3.1.3')) this.#statuses.handleDisconnect();
    else this.#statuses.cancelAll();
    this.#session.send({ type: 'link.closed' });
  }

  /** True if the handshake is complete and messages are being exchanged with the supervisor. */
  get isConnected(): boolean {
    return this.#isExchanging;
  }

  /** Ends all subscriptions and the connection, as the restart of a controller would. */
  restart(): void {
    this.#statuses.cancelAll();
    this.#options.close('a supervisor requested a restart');
  }

  /**
   * Reports changes to the supervisor. Call this several times a second, and at once after a change
   * that may be short-lived. `changedMs` is the time of that change on the site's clock.
   */
  poll(changedMs = this.#nowMs()): void {
    this.#pollAlarms(changedMs);
    for (const { component, isBuffered, updates } of this.#statuses.updates()) {
      const message = this.#statusMessage('StatusUpdate', component, { updates });
      if (isBuffered) this.#enqueue(message);
      else this.#send(message);
    }
    this.#outbox.poll();
  }

  get #isPrimary(): boolean {
    return this.#options.primary === undefined;
  }

  #pollAlarms(changedMs: number): void {
    if (this.#isPrimary) this.#alarms.synchronise(this.#options.equipment.alarms(), changedMs);
    const bits = JSON.stringify(this.#stateBits());
    const hasChanged = this.#aggregated !== undefined && bits !== this.#aggregated;
    this.#aggregated = bits;
    if (hasChanged) this.#enqueue(this.#aggregatedMessage(changedMs));
  }

  /** Handles a message from the supervisor. */
  receive(text: string): void {
    const received = parseSupervisorMessage(text);
    if ('message' in received) {
      this.#handleMessage(received.message);
      return;
    }
    const { problem, id } = received;
    this.#options.onWarning(`rejected a message from the supervisor: ${problem}`);
    if (id !== undefined && this.#isVersionNegotiated) this.#reject(id, problem);
  }

  #handleMessage(message: SupervisorMessage): void {
    if (message.type === 'MessageAck' || message.type === 'MessageNotAck') {
      if (message.type === 'MessageNotAck') {
        this.#options.onWarning(
          `the supervisor rejected a message: ${message.rea ?? 'no reason given'}`,
        );
      }
      const at = this.#options.clock.now();
      this.#session.send({ type: 'message.acknowledged', id: message.oMId, at });
      this.#outbox.acknowledge(message.oMId);
      this.#sendBuffered();
      return;
    }
    if (message.type === 'Version') {
      this.#handleVersion(message);
      return;
    }
    // Ignore messages that arrive before the version exchange. The sender then receives no
    // acknowledgement and reconnects (RSMP core, "Message acknowledgement").
    if (!this.#isVersionNegotiated) return;
    switch (message.type) {
      case 'Watchdog':
        this.#acknowledge(message.mId);
        this.#options.onWatchdog?.(Date.parse(message.wTs));
        this.#session.send({ type: 'supervisor.watched' });
        return;
      case 'AggregatedStatusRequest':
        this.#handleAggregatedStatusRequest(message);
        return;
      case 'StatusRequest':
        this.#handleStatusRequest(message);
        return;
      case 'StatusSubscribe':
      case 'StatusUnsubscribe':
        this.#handleSubscription(message);
        return;
      case 'CommandRequest':
        void this.#handleCommandRequest(message);
        return;
      case 'Alarm':
        this.#handleAlarmRequest(message);
    }
  }

  #handleVersion(message: MessageOf<'Version'>): void {
    const { mId } = message;
    if (this.#isVersionNegotiated) {
      this.#reject(mId, 'The version has already been received');
      return;
    }
    const negotiated = this.#negotiate(message);
    if ('problem' in negotiated) {
      this.#reject(mId, negotiated.problem);
      this.#session.send({ type: 'supervisor.introduced', problem: negotiated.problem });
      return;
    }
    this.#core = negotiated.core;
    this.#isVersionNegotiated = true;
    this.#acknowledge(mId);
    this.#session.send({ type: 'supervisor.introduced' });
  }

  /** Checks that both sides share a core version and use the same SXL version and site id. */
  #negotiate({ RSMP, SXL, siteId }: MessageOf<'Version'>) {
    const { sxlVersion, names, coreVersions = CORE_VERSIONS } = this.#options;
    const offered = RSMP.map(({ vers }) => vers);
    const core = negotiateCoreVersion(coreVersions, offered);
    const mismatch = (subject: string, requested: string, supported: string) => ({
      problem: `${subject} ${requested} requested, but only ${supported} supported`,
    });
    if (!core) return mismatch('RSMP versions', `[${offered}]`, `[${coreVersions}]`);
    if (!isSameVersion(SXL, sxlVersion)) return mismatch('SXL version', SXL, sxlVersion);
    const sites = siteId.map(({ sId }) => sId);
    if (!sites.includes(names.site)) return mismatch('Site id', `${sites}`, names.site);
    return { core };
  }

  #handleAggregatedStatusRequest({ mId, cId }: MessageOf<'AggregatedStatusRequest'>): void {
    if (this.#options.names.componentOf(cId)?.kind !== 'controller') {
      this.#reject(mId, `Component ${cId} has no aggregated status`);
      return;
    }
    this.#acknowledge(mId);
    this.#send(this.#aggregatedMessage(this.#nowMs()));
  }

  #handleStatusRequest({ mId, cId, sS }: MessageOf<'StatusRequest'>): void {
    const result = this.#statuses.read(cId, sS);
    if ('problem' in result) {
      this.#reject(mId, result.problem);
      return;
    }
    this.#acknowledge(mId);
    this.#send(this.#statusMessage('StatusResponse', cId, result));
  }

  #handleSubscription(message: MessageOf<'StatusSubscribe' | 'StatusUnsubscribe'>): void {
    const { mId, cId } = message;
    const result =
      message.type === 'StatusSubscribe'
        ? this.#statuses.subscribe(cId, message.sS)
        : this.#statuses.unsubscribe(cId, message.sS);
    if ('problem' in result) {
      this.#reject(mId, result.problem);
      return;
    }
    this.#acknowledge(mId);
    if (result.updates.length > 0) this.#send(this.#statusMessage('StatusUpdate', cId, result));
  }

  async #handleCommandRequest({ mId, cId, arg }: MessageOf<'CommandRequest'>): Promise<void> {
    const { onWarning, onRestart } = this.#options;
    const connection = this.#connection;
    const isStillConnected = () => connection === this.#connection;
    const result = await this.#commands.execute(cId, arg, () => {
      if (isStillConnected()) this.#acknowledge(mId);
    });
    if ('problem' in result) {
      onWarning(`rejected a command from the supervisor: ${result.problem}`);
      if (isStillConnected()) this.#reject(mId, result.problem);
      return;
    }
    const { results: rvs, failure, isRestart } = result;
    if (failure !== undefined) onWarning(`reported the result of a command as unknown: ${failure}`);
    const cTS = formatTimestamp(this.#nowMs());
    if (isStillConnected())
      this.#send({ type: 'CommandResponse', ...componentFields(cId), cTS, rvs });
    if (isRestart) onRestart();
  }

  #handleAlarmRequest({ mId, cId, aCId, aSp }: MessageOf<'Alarm'>): void {
    const { names, sxlVersion, equipment } = this.#options;
    const component = names.componentOf(cId);
    // The message schema allows no other specialisations.
    const action = aSp.toLowerCase() as AlarmAction | 'request' | 'issue';
    if (!component || !findAlarmRow(sxlVersion, component.kind, aCId) || action === 'issue') {
      this.#reject(mId, `Unknown alarm ${aCId} for component ${cId}`);
      return;
    }
    if (action === 'request' && !this.#isPrimary) {
      this.#reject(mId, 'A secondary supervisor does not receive alarms');
      return;
    }
    this.#acknowledge(mId);
    const alarm = { component, code: aCId };
    const response =
      action === 'request' ? this.#alarms.report(alarm) : this.#alarms.applyRequest(alarm, action);
    if (response && this.#isPrimary) this.#send(this.#alarmMessage(response));
    if (action === 'acknowledge')
      equipment.acknowledge(alarm, { isRepeated: response !== undefined });
  }

  #sendVersion(): void {
    const { names, sxlVersion, coreVersions = CORE_VERSIONS } = this.#options;
    this.#send({
      type: 'Version',
      RSMP: coreVersions.map((vers) => ({ vers })),
      siteId: [{ sId: names.site }],
      SXL: sxlVersion,
    });
  }

  /** After connecting, sends the aggregated status, then all alarms, then the buffered messages. */
  #sendState(): void {
    this.#pollAlarms(this.#nowMs());
    this.#isExchanging = true;
    this.#send(this.#aggregatedMessage(this.#nowMs()));
    const alarms = this.#isPrimary ? this.#allAlarmMessages() : [];
    this.#outbox.recordSentAlarms(new Map(alarms.map((message) => [this.#send(message), message])));
    this.#sendBuffered();
  }

  /**
   * Returns the state of every alarm that the SXL defines, including those that this site never
   * raises, because the supervisor may still list them for a controller that has been replaced.
   */
  #allAlarmMessages(): Message[] {
    const { equipment, sxlVersion } = this.#options;
    const { groups, detectors } = equipment.controller();
    const components: readonly Component[] = [
      MAIN_COMPONENT,
      ...groups.map(({ number }) => ({ kind: 'group', number }) as const),
      ...detectors.map(({ number }) => ({ kind: 'detector', number }) as const),
    ];
    return components.flatMap((component) =>
      listAlarmCodes(sxlVersion, component.kind).map((code) =>
        this.#alarmMessage(this.#alarms.report({ component, code })),
      ),
    );
  }

  /** Sends a message through the buffer, which retains it until it is acknowledged. */
  #enqueue(message: Message): void {
    this.#outbox.enqueue(message, { isDelayed: !this.#isExchanging });
    this.#sendBuffered();
  }

  #sendBuffered(): void {
    if (this.#isExchanging) this.#outbox.flush((message) => this.#send(message));
  }

  #statusMessage(
    type: 'StatusResponse' | 'StatusUpdate',
    cId: string,
    { updates, isUnknownComponent }: { updates: readonly Update[]; isUnknownComponent?: true },
  ): Message {
    const missing = isUnknownComponent ? 'undefined' : 'unknown';
    const sS = updates.map(({ code, name, value }) => {
      return { sCI: code, n: name, s: value, q: value === null ? missing : 'recent' };
    });
    return { type, ...componentFields(cId), sTs: formatTimestamp(this.#nowMs()), sS };
  }

  #stateBits(): boolean[] {
    return computeStateBits(this.#options.equipment.controller(), this.#alarms.activePriorities());
  }

  #aggregatedMessage(atMs: number): Message {
    return {
      type: 'AggregatedStatus',
      ...componentFields(this.#options.names.idOf(MAIN_COMPONENT)),
      aSTS: formatTimestamp(atMs),
      fP: null,
      fS: null,
      se: this.#stateBits(),
    };
  }

  #alarmMessage({ component, fields }: AlarmReport): Message {
    return { type: 'Alarm', ...componentFields(this.#options.names.idOf(component)), ...fields };
  }

  #nowMs(): number {
    return this.#options.equipment.nowMs();
  }

  #acknowledge(oMId: string): void {
    this.#write({ type: 'MessageAck', oMId });
  }

  #reject(oMId: string, rea: string): void {
    this.#write({ type: 'MessageNotAck', oMId, rea });
  }

  /** Sends a message that the supervisor must acknowledge, and returns its id. */
  #send(message: Message): string {
    const { type, ...fields } = encodeForCore(message, this.#core);
    const { newId, clock } = this.#options;
    const id = newId();
    this.#write({ type, mId: id, ...fields });
    this.#session.send({ type: 'message.sent', id, at: clock.now() });
    return id;
  }

  #write({ type, ...fields }: Message): void {
    this.#options.write(JSON.stringify({ mType: 'rSMsg', type, ...fields }));
  }
}

const componentFields = (cId: string) => ({ ntsOId: '', xNId: '', cId });
