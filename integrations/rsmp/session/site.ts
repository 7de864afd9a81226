/**
 * An RSMP site, which represents one intersection to one supervisor. It responds to requests,
 * reports changes, and buffers messages while the connection is down. The machine in `session.ts`
 * controls when messages may be sent.
 *
 * The socket and the clock are injected, so that tests can run a site in virtual time. All state
 * that a supervisor can cause the site to hold is bounded.
 */
import { createActor } from 'xstate';
import { findAlarmRow } from '../exchange-list/alarms.ts';
import { formatTimestamp } from '../exchange-list/values.ts';
import {
  CORE_VERSIONS,
  type CoreVersion,
  isSameVersion,
  negotiateCoreVersion,
  type SxlVersion,
  supportsNullValues,
} from '../exchange-list/versions.ts';
import {
  type MessageOf,
  parseSupervisorMessage,
  type SupervisorMessage,
} from '../messages/messages.ts';
import { CommandProcessor } from './command-processor.ts';
import type { Equipment, SiteNames } from './equipment.ts';
import { Outbox } from './outbox.ts';
import type { PersistedSiteState } from './persisted-state.ts';
import { type SessionTiming, sessionMachine } from './session.ts';
import { type AlarmReport, SiteAlarms } from './site-alarms.ts';
import { StatusProcessor } from './status-processor.ts';
import type { Update } from './subscriptions.ts';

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
  /** Generates a message id (a random UUID). */
  readonly newId: () => string;
  readonly write: (text: string) => void;
  readonly close: (reason: string) => void;
  /** Called with warnings for operators. The text never contains a security code. */
  readonly onWarning: (text: string) => void;
}

export class Site {
  readonly #options: SiteOptions;
  readonly #session;
  readonly #alarms: SiteAlarms;
  readonly #statuses: StatusProcessor;
  readonly #commands: CommandProcessor;
  readonly #outbox = new Outbox();
  #core: CoreVersion = '3.1.2';
  #isVersionNegotiated = false;
  #isExchanging = false;
  /**
   * True once the site has connected to the supervisor for the first time. Until then, outgoing
   * messages are not buffered.
   */
  #hasExchanged = false;
  #aggregated = '';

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
    this.#alarms = new SiteAlarms(
      () => this.#nowMs(),
      (report) => this.#sendOrBuffer({ type: 'Alarm', ...this.#alarmFields(report) }),
    );
    this.#statuses = new StatusProcessor({
      equipment,
      names,
      sxlVersion,
      bufferedStatuses: bufferedStatuses ?? new Set(),
    });
    this.#commands = new CommandProcessor({ equipment, names, sxlVersion, ...clock });
    this.#hasExchanged = persistedState !== undefined;
    this.#alarms.restore(persistedState?.alarms ?? []);
    for (const message of persistedState?.missed ?? []) this.#outbox.enqueue(message);
  }

  /**
   * A counter that increases whenever the state to be persisted changes. It is 0 until the first
   * connection to the supervisor.
   */
  get changes(): number {
    return this.#hasExchanged ? 1 + this.#alarms.changes + this.#outbox.changes : 0;
  }

  /** Returns the state that must be persisted, so that the site can restore it after a restart. */
  toPersistedState(): PersistedSiteState {
    return { alarms: this.#alarms.toPersisted(), missed: [...this.#outbox.all] };
  }

  /** Notifies the site that the connection has been opened. */
  handleOpen(): void {
    this.#session.send({ type: 'link.opened' });
  }

  /** Notifies the site that the connection has been closed. */
  handleClose(): void {
    this.#isVersionNegotiated = false;
    this.#isExchanging = false;
    this.#statuses.handleDisconnect();
    this.#session.send({ type: 'link.closed' });
  }

  /** True if the handshake is complete and messages are being exchanged with the supervisor. */
  get isConnected(): boolean {
    return this.#isExchanging;
  }

  /** Polls for changes and reports them to the supervisor. Call this several times a second. */
  poll(): void {
    this.#alarms.synchronise(this.#options.equipment.alarms());
    const aggregated = JSON.stringify(this.#aggregatedStatusBits());
    if (aggregated !== this.#aggregated) {
      this.#aggregated = aggregated;
      this.#sendOrBuffer(this.#aggregatedFields());
    }
    for (const message of this.#statuses.updates()) {
      if (this.#isExchanging) this.#sendUpdates(message.component, message.updates);
      else this.#outbox.enqueue(this.#updateFields(message.component, message.updates, 'old'));
    }
    this.#sendBuffered();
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
        this.#session.send({ type: 'supervisor.watched' });
        return;
      case 'AggregatedStatusRequest':
        this.#acknowledge(message.mId);
        this.#send(this.#aggregatedFields());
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

  #handleStatusRequest({ mId, cId, sS }: MessageOf<'StatusRequest'>): void {
    const result = this.#statuses.read(cId, sS);
    if ('problem' in result) {
      this.#reject(mId, result.problem);
      return;
    }
    this.#acknowledge(mId);
    const sTs = formatTimestamp(this.#nowMs());
    const items = result.updates.map((one) =>
      this.#statusItem(one, result.isUnknownComponent ? 'undefined' : undefined),
    );
    this.#send({ type: 'StatusResponse', ...this.#componentFields(cId), sTs, sS: items });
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
    if (result.updates.length > 0) {
      this.#sendUpdates(cId, result.updates, result.isUnknownComponent ? 'undefined' : undefined);
    }
  }

  async #handleCommandRequest({ mId, cId, arg }: MessageOf<'CommandRequest'>): Promise<void> {
    const result = await this.#commands.execute(cId, arg, () => this.#acknowledge(mId));
    if ('problem' in result) {
      this.#options.onWarning(`rejected a command from the supervisor: ${result.problem}`);
      this.#reject(mId, result.problem);
      return;
    }
    const cTS = formatTimestamp(this.#nowMs());
    this.#send({
      type: 'CommandResponse',
      ...this.#componentFields(cId),
      cTS,
      rvs: result.results,
    });
    if (!result.isRestart) return;
    this.#statuses.handleRestart();
    this.#options.close('the supervisor requested a restart');
  }

  #handleAlarmRequest({ mId, cId, aCId, aSp }: MessageOf<'Alarm'>): void {
    const { names, sxlVersion, equipment } = this.#options;
    const component = names.componentOf(cId);
    const action = aSp.toLowerCase();
    if (!component || !findAlarmRow(sxlVersion, component.kind, aCId) || action === 'issue') {
      this.#reject(mId, `Unknown alarm ${aCId} for component ${cId}`);
      return;
    }
    this.#acknowledge(mId);
    const alarm = { component, code: aCId };
    if (action === 'acknowledge') equipment.acknowledge(alarm);
    const isAnswered =
      action !== 'request' &&
      this.#alarms.applyRequest(alarm, action as 'acknowledge' | 'suspend' | 'resume');
    if (isAnswered) return;
    this.#send({ type: 'Alarm', ...this.#alarmFields(this.#alarms.report(alarm)) });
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
    this.#isExchanging = true;
    this.#hasExchanged = true;
    this.#aggregated = JSON.stringify(this.#aggregatedStatusBits());
    this.#send(this.#aggregatedFields());
    const reports = this.#alarms.reports().map((report) => this.#alarmFields(report));
    for (const fields of reports) this.#send({ type: 'Alarm', ...fields });
    this.#outbox.removeDuplicates(reports);
    this.#sendBuffered();
  }

  /** Sends buffered messages in small batches, so that they do not delay responses. */
  #sendBuffered(): void {
    if (!this.#isExchanging) return;
    const unacknowledged = this.#session.getSnapshot().context.awaited.length;
    for (const message of this.#outbox.take(unacknowledged)) this.#send(message);
  }

  /** Sends a message, or buffers it until the supervisor reconnects. */
  #sendOrBuffer(message: Message): void {
    if (this.#isExchanging) this.#send(message);
    else if (this.#hasExchanged) this.#outbox.enqueue(message);
  }

  #sendUpdates(component: string, updates: readonly Update[], quality?: Quality): void {
    this.#send(this.#updateFields(component, updates, quality));
  }

  #updateFields(component: string, updates: readonly Update[], quality?: Quality): Message {
    const sS = updates.map((one) => this.#statusItem(one, quality));
    const sTs = formatTimestamp(this.#nowMs());
    return { type: 'StatusUpdate', ...this.#componentFields(component), sTs, sS };
  }

  #statusItem({ code, name, value }: Update, quality: Quality = 'recent') {
    if (value !== null) return { sCI: code, n: name, s: value, q: quality };
    const q = quality === 'undefined' ? quality : 'unknown';
    return { sCI: code, n: name, s: supportsNullValues(this.#core) ? null : '', q };
  }

  #aggregatedStatusBits(): boolean[] {
    const { position, isManual } = this.#options.equipment.controller();
    const priorities = this.#alarms.activePriorities();
    const isFailure = position === 'failure' || position === undefined;
    const isDark = position === 'dark';
    const bits = [isManual, false, isFailure, priorities.includes(2), priorities.includes(3)];
    return [...bits, !isFailure && !isDark, isDark, false];
  }

  #aggregatedFields(): Message {
    const aSTS = formatTimestamp(this.#nowMs());
    const main = this.#options.names.idOf({ kind: 'controller', number: 0 });
    return {
      type: 'AggregatedStatus',
      ...this.#componentFields(main),
      aSTS,
      fP: null,
      fS: null,
      se: this.#aggregatedStatusBits(),
    };
  }

  #alarmFields({ component, fields }: AlarmReport): Readonly<Record<string, unknown>> {
    return { ...this.#componentFields(this.#options.names.idOf(component)), ...fields };
  }

  #componentFields(cId: string) {
    return { ntsOId: '', xNId: '', cId };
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

  /** Sends a message that the supervisor must acknowledge. */
  #send({ type, ...fields }: Message): void {
    const { newId, clock } = this.#options;
    const id = newId();
    this.#write({ type, mId: id, ...fields });
    this.#session.send({ type: 'message.sent', id, at: clock.now() });
  }

  #write({ type, ...fields }: Message): void {
    this.#options.write(JSON.stringify({ mType: 'rSMsg', type, ...fields }));
  }
}

type Quality = 'recent' | 'old' | 'undefined';
export type Message = { readonly type: string } & Readonly<Record<string, unknown>>;
