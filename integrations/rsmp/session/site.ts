/**
 * An RSMP site, which represents one intersection to one supervisor. It responds to requests,
 * reports changes, and buffers messages while the connection is down. The machine in `session.ts`
 * controls when messages may be sent.
 *
 * The socket and the clock are injected, so that tests can run a site in virtual time. All state
 * that a supervisor can cause the site to hold is bounded.
 */
import { createActor } from 'xstate';
import { alarmRow } from '../exchange-list/alarms.ts';
import { timestampOf } from '../exchange-list/values.ts';
import {
  CORE_VERSIONS,
  type CoreVersion,
  hasUnknown,
  isSameVersion,
  type ListVersion,
  latestCommon,
} from '../exchange-list/versions.ts';
import { type MessageOf, readMessage, type SupervisorMessage } from '../messages/messages.ts';
import { CommandDesk } from './command-desk.ts';
import type { Equipment, SiteNames } from './equipment.ts';
import { Outbox } from './outbox.ts';
import { type SessionTiming, sessionMachine } from './session.ts';
import { type AlarmReport, SiteAlarms } from './site-alarms.ts';
import type { SiteMemory } from './site-memory.ts';
import { StatusDesk } from './status-desk.ts';
import type { Update } from './subscriptions.ts';

export interface SiteClock {
  /** Returns monotonic time in milliseconds. */
  readonly now: () => number;
  readonly setTimeout: (fire: () => void, ms: number) => unknown;
  readonly clearTimeout: (timer: never) => void;
}

export interface SiteOptions {
  readonly names: SiteNames;
  readonly list: ListVersion;
  readonly cores?: readonly CoreVersion[];
  readonly timing: SessionTiming;
  readonly clock: SiteClock;
  readonly equipment: Equipment;
  /** Codes of the statuses whose updates are buffered while the connection is down. */
  readonly kept?: ReadonlySet<string>;
  /** State that this site persisted before its process restarted. */
  readonly memory?: SiteMemory | undefined;
  /** Generates a message id (a random UUID). */
  readonly newId: () => string;
  readonly write: (text: string) => void;
  readonly close: (reason: string) => void;
  /** Called with warnings for operators. The text never contains a security code. */
  readonly note: (text: string) => void;
}

export class Site {
  readonly #options: SiteOptions;
  readonly #session;
  readonly #alarms: SiteAlarms;
  readonly #statuses: StatusDesk;
  readonly #commands: CommandDesk;
  readonly #outbox = new Outbox();
  #core: CoreVersion = '3.1.2';
  #isIntroduced = false;
  #isExchanging = false;
  /** True once a connection has been established. No messages are buffered before that. */
  #hasExchanged = false;
  #aggregated = '';

  constructor(options: SiteOptions) {
    this.#options = options;
    const { timing, clock, equipment, names, list, kept, memory } = options;
    // The cast is needed because XState's clock type uses its own timer handle type.
    this.#session = createActor(sessionMachine, { input: timing, clock: clock as never });
    this.#session.on('send.version', () => this.#sendVersion());
    this.#session.on('send.watchdog', () =>
      this.#send({ type: 'Watchdog', wTs: timestampOf(this.#nowMs()) }),
    );
    this.#session.on('send.state', () => this.#sendState());
    this.#session.on('link.close', ({ reason }) => options.close(reason));
    this.#session.start();
    this.#alarms = new SiteAlarms(
      () => this.#nowMs(),
      (report) => this.#tell({ type: 'Alarm', ...this.#alarmFields(report) }),
    );
    this.#statuses = new StatusDesk({ equipment, names, list, kept: kept ?? new Set() });
    this.#commands = new CommandDesk({ equipment, names, list, ...clock });
    this.#hasExchanged = memory !== undefined;
    this.#alarms.recall(memory?.alarms ?? []);
    for (const message of memory?.missed ?? []) this.#outbox.keep(message);
  }

  /** Change counter for the state to persist. It is 0 before the first connection. */
  get changes(): number {
    return this.#hasExchanged ? 1 + this.#alarms.changes + this.#outbox.changes : 0;
  }

  /** Returns the state to persist and to pass to this site after a restart. */
  memory(): SiteMemory {
    return { alarms: this.#alarms.kept(), missed: [...this.#outbox.all] };
  }

  /** Notifies the site that the connection has been opened. */
  opened(): void {
    this.#session.send({ type: 'link.opened' });
  }

  /** Notifies the site that the connection has been closed. */
  closed(): void {
    this.#isIntroduced = false;
    this.#isExchanging = false;
    this.#statuses.disconnected();
    this.#session.send({ type: 'link.closed' });
  }

  /** True if the handshake is complete and messages are being exchanged with the supervisor. */
  get isConnected(): boolean {
    return this.#isExchanging;
  }

  /** Polls for changes and reports them to the supervisor. Call this several times a second. */
  look(): void {
    this.#alarms.follow(this.#options.equipment.alarms());
    const aggregated = JSON.stringify(this.#state());
    if (aggregated !== this.#aggregated) {
      this.#aggregated = aggregated;
      this.#tell(this.#aggregatedFields());
    }
    for (const message of this.#statuses.updates()) {
      if (this.#isExchanging) this.#sendUpdates(message.component, message.updates);
      else this.#outbox.keep(this.#updateFields(message.component, message.updates, 'old'));
    }
    this.#sendKept();
  }

  /** Handles a message from the supervisor. */
  receive(text: string): void {
    const received = readMessage(text);
    if ('message' in received) {
      this.#answer(received.message);
      return;
    }
    const { problem, id } = received;
    this.#options.note(`rejected a message from the supervisor: ${problem}`);
    if (id !== undefined && this.#isIntroduced) this.#reject(id, problem);
  }

  #answer(message: SupervisorMessage): void {
    if (message.type === 'MessageAck' || message.type === 'MessageNotAck') {
      if (message.type === 'MessageNotAck') {
        this.#options.note(
          `the supervisor rejected a message: ${message.rea ?? 'no reason given'}`,
        );
      }
      const at = this.#options.clock.now();
      this.#session.send({ type: 'message.acknowledged', id: message.oMId, at });
      this.#sendKept();
      return;
    }
    if (message.type === 'Version') {
      this.#introduce(message);
      return;
    }
    // Ignore messages that precede the version exchange. The missing acknowledgement makes the
    // sender start over (RSMP core, "Message acknowledgement").
    if (!this.#isIntroduced) return;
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
        this.#answerStatuses(message);
        return;
      case 'StatusSubscribe':
      case 'StatusUnsubscribe':
        this.#subscribe(message);
        return;
      case 'CommandRequest':
        void this.#carryOut(message);
        return;
      case 'Alarm':
        this.#answerAlarm(message);
    }
  }

  #introduce(message: MessageOf<'Version'>): void {
    const { mId } = message;
    if (this.#isIntroduced) {
      this.#reject(mId, 'The version has already been received');
      return;
    }
    const agreed = this.#agree(message);
    if ('problem' in agreed) {
      this.#reject(mId, agreed.problem);
      this.#session.send({ type: 'supervisor.introduced', problem: agreed.problem });
      return;
    }
    this.#core = agreed.core;
    this.#isIntroduced = true;
    this.#acknowledge(mId);
    this.#session.send({ type: 'supervisor.introduced' });
  }

  /** Checks that both sides share a core version and use the same SXL version and site id. */
  #agree({ RSMP, SXL, siteId }: MessageOf<'Version'>) {
    const { list, names, cores = CORE_VERSIONS } = this.#options;
    const offered = RSMP.map(({ vers }) => vers);
    const core = latestCommon(cores, offered);
    const refusal = (what: string, asked: string, ours: string) => ({
      problem: `${what} ${asked} requested, but only ${ours} supported`,
    });
    if (!core) return refusal('RSMP versions', `[${offered}]`, `[${cores}]`);
    if (!isSameVersion(SXL, list)) return refusal('SXL version', SXL, list);
    const sites = siteId.map(({ sId }) => sId);
    if (!sites.includes(names.site)) return refusal('Site id', `${sites}`, names.site);
    return { core };
  }

  #answerStatuses({ mId, cId, sS }: MessageOf<'StatusRequest'>): void {
    const answer = this.#statuses.read(cId, sS);
    if ('problem' in answer) {
      this.#reject(mId, answer.problem);
      return;
    }
    this.#acknowledge(mId);
    const sTs = timestampOf(this.#nowMs());
    const items = answer.updates.map((one) =>
      this.#item(one, answer.isUnknownComponent ? 'undefined' : undefined),
    );
    this.#send({ type: 'StatusResponse', ...this.#of(cId), sTs, sS: items });
  }

  #subscribe(message: MessageOf<'StatusSubscribe' | 'StatusUnsubscribe'>): void {
    const { mId, cId } = message;
    const answer =
      message.type === 'StatusSubscribe'
        ? this.#statuses.subscribe(cId, message.sS)
        : this.#statuses.unsubscribe(cId, message.sS);
    if ('problem' in answer) {
      this.#reject(mId, answer.problem);
      return;
    }
    this.#acknowledge(mId);
    if (answer.updates.length > 0) {
      this.#sendUpdates(cId, answer.updates, answer.isUnknownComponent ? 'undefined' : undefined);
    }
  }

  async #carryOut({ mId, cId, arg }: MessageOf<'CommandRequest'>): Promise<void> {
    const answer = await this.#commands.carryOut(cId, arg, () => this.#acknowledge(mId));
    if ('problem' in answer) {
      this.#options.note(`rejected a command from the supervisor: ${answer.problem}`);
      this.#reject(mId, answer.problem);
      return;
    }
    const cTS = timestampOf(this.#nowMs());
    this.#send({ type: 'CommandResponse', ...this.#of(cId), cTS, rvs: answer.results });
    if (!answer.isRestart) return;
    this.#statuses.restarted();
    this.#options.close('the supervisor requested a restart');
  }

  #answerAlarm({ mId, cId, aCId, aSp }: MessageOf<'Alarm'>): void {
    const { names, list, equipment } = this.#options;
    const component = names.componentOf(cId);
    const wish = aSp.toLowerCase();
    if (!component || !alarmRow(list, component.kind, aCId) || wish === 'issue') {
      this.#reject(mId, `Unknown alarm ${aCId} for component ${cId}`);
      return;
    }
    this.#acknowledge(mId);
    const alarm = { component, code: aCId };
    if (wish === 'acknowledge') equipment.acknowledge(alarm);
    const isAnswered =
      wish !== 'request' && this.#alarms.ask(alarm, wish as 'acknowledge' | 'suspend' | 'resume');
    if (isAnswered) return;
    this.#send({ type: 'Alarm', ...this.#alarmFields(this.#alarms.report(alarm)) });
  }

  #sendVersion(): void {
    const { names, list, cores = CORE_VERSIONS } = this.#options;
    this.#send({
      type: 'Version',
      RSMP: cores.map((vers) => ({ vers })),
      siteId: [{ sId: names.site }],
      SXL: list,
    });
  }

  /** After connecting, sends the aggregated status, then all alarms, then the buffered messages. */
  #sendState(): void {
    this.#isExchanging = true;
    this.#hasExchanged = true;
    this.#aggregated = JSON.stringify(this.#state());
    this.#send(this.#aggregatedFields());
    const reports = this.#alarms.reports().map((report) => this.#alarmFields(report));
    for (const fields of reports) this.#send({ type: 'Alarm', ...fields });
    this.#outbox.leaveOut(reports);
    this.#sendKept();
  }

  /** Sends buffered messages in small batches, so that they do not delay responses. */
  #sendKept(): void {
    if (!this.#isExchanging) return;
    const waiting = this.#session.getSnapshot().context.awaited.length;
    for (const message of this.#outbox.take(waiting)) this.#send(message);
  }

  /** Sends a message, or buffers it until the supervisor reconnects. */
  #tell(message: Message): void {
    if (this.#isExchanging) this.#send(message);
    else if (this.#hasExchanged) this.#outbox.keep(message);
  }

  #sendUpdates(component: string, updates: readonly Update[], quality?: Quality): void {
    this.#send(this.#updateFields(component, updates, quality));
  }

  #updateFields(component: string, updates: readonly Update[], quality?: Quality): Message {
    const sS = updates.map((one) => this.#item(one, quality));
    const sTs = timestampOf(this.#nowMs());
    return { type: 'StatusUpdate', ...this.#of(component), sTs, sS };
  }

  #item({ code, name, value }: Update, quality: Quality = 'recent') {
    if (value !== null) return { sCI: code, n: name, s: value, q: quality };
    const q = quality === 'undefined' ? quality : 'unknown';
    return { sCI: code, n: name, s: hasUnknown(this.#core) ? null : '', q };
  }

  #state(): boolean[] {
    const { position, isManual } = this.#options.equipment.controller();
    const priorities = this.#alarms.activePriorities();
    const isFailure = position === 'failure' || position === undefined;
    const isDark = position === 'dark';
    const bits = [isManual, false, isFailure, priorities.includes(2), priorities.includes(3)];
    return [...bits, !isFailure && !isDark, isDark, false];
  }

  #aggregatedFields(): Message {
    const aSTS = timestampOf(this.#nowMs());
    const main = this.#options.names.idOf({ kind: 'controller', number: 0 });
    return {
      type: 'AggregatedStatus',
      ...this.#of(main),
      aSTS,
      fP: null,
      fS: null,
      se: this.#state(),
    };
  }

  #alarmFields({ component, fields }: AlarmReport): Readonly<Record<string, unknown>> {
    return { ...this.#of(this.#options.names.idOf(component)), ...fields };
  }

  #of(cId: string) {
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
