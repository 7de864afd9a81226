/**
 * Runs the RSMP site of one intersection: tracks the intersection's state, maintains a connection to
 * each supervisor, and authorises and executes the supervisors' commands.
 */
import { realClock } from '../../../actors/bus/clock.ts';
import { isLampOrder } from '../../../machines/district/commands/overrides.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { buildAcknowledgementRecord } from '../../../protocol/district/log/preempt-clear.ts';
import { commands, type SupportedCommand } from '../exchange-list/commands.ts';
import type { Controller } from '../exchange-list/controller.ts';
import {
  type AlarmId,
  type Command,
  type Equipment,
  type SiteNames,
  UncertainOutcomeError,
} from '../session/equipment.ts';
import type { ActiveAlarms } from './active-alarms.ts';
import { AlarmForwarder } from './alarm-forwarder.ts';
import { AlarmInputs } from './alarm-inputs.ts';
import { BandTimeout } from './band-timeout.ts';
import { monitorCabinet } from './cabinet-monitor.ts';
import { CommandQueue } from './command-queue.ts';
import { type CommandContext, commandHandlers } from './commands.ts';
import type { DistrictAccess } from './district-access.ts';
import { toSxlAlarms } from './district-alarms.ts';
import { IntersectionView } from './intersection-view.ts';
import { buildReleasePlanCommand } from './plan-commands.ts';
import { PositionReturn } from './position-return.ts';
import { PriorityRequests } from './priority-requests.ts';
import { createSiteNames } from './site-names.ts';
import { isReadOnly, type SiteEvent, type SiteSettings } from './site-settings.ts';
import { SupervisorConnection } from './supervisor-connection.ts';

/** How long a controller snapshot is cached. */
const SNAPSHOT_TTL_MS = 50;
/** Delay between attempts to release a plan after the timeout for dynamic bands. */
const RELEASE_RETRY_MS = 30_000;
/** A watchdog message sets the clock only if it differs by more than a plausible network delay. */
const CLOCK_TOLERANCE_MS = 2_000;
/** Leaves room for the alarm code in the subject of an acknowledgement record. */
const SUBJECT_CHARS_MAX = 180;

export interface SiteRunnerOptions {
  readonly intersection: Intersection;
  readonly access: DistrictAccess;
  readonly settings: SiteSettings;
  readonly alarms: ActiveAlarms;
}

export class SiteRunner {
  readonly view: IntersectionView;
  readonly #settings: SiteSettings;
  readonly #access: DistrictAccess;
  readonly #names: SiteNames;
  /** The connection to the primary supervisor comes first. */
  readonly #connections: SupervisorConnection[] = [];
  readonly #stopMonitoring: () => void;
  readonly #priorities: PriorityRequests;
  readonly #alarmInputs: AlarmInputs;
  readonly #alarmForwarder: AlarmForwarder;
  readonly #bandTimeout = new BandTimeout();
  readonly #positionReturn = new PositionReturn(realClock.now);
  readonly #queue = new CommandQueue(realClock.now);
  /** Offset of the site's clock from the host clock. */
  #clockOffsetMs = 0;
  #cachedSnapshot: { readonly atMs: number; readonly controller: Controller } | undefined;
  #nextReleaseMs = 0;

  constructor({ intersection, access, settings, alarms }: SiteRunnerOptions) {
    const { district, siteId } = settings;
    const { observer } = access;
    this.#settings = settings;
    this.#access = access;
    this.#alarmInputs = new AlarmInputs(settings.alarmInputs, realClock.now);
    this.view = new IntersectionView({
      district,
      intersection,
      alarms,
      state: () => observer.state(),
      hasLeader: () => access.hasLeader,
      planTimeMs: () => observer.planTimeMs(),
      now: realClock.now,
      nowMs: () => Date.now() + this.#clockOffsetMs,
    });
    const { ownNumbers, detectors } = this.view;
    this.#names = createSiteNames(
      siteId,
      { district: district.name, intersection: intersection.id, number: ownNumbers.device },
      {
        groups: new Set(ownNumbers.groups.values()),
        detectors: new Set(detectors.map(({ number }) => number)),
      },
    );
    this.#priorities = new PriorityRequests({
      now: realClock.now,
      nowMs: () => this.view.nowMs(),
      areConflicting: (group, other) =>
        group !== other &&
        intersection.conflicts.some((pair) => pair.includes(group) && pair.includes(other)),
      isGreen: (group) => this.view.isGreen(group),
      onChange: () => this.reportChanges(),
    });
    this.#alarmForwarder = new AlarmForwarder({
      view: this.view,
      client: observer,
      now: realClock.now,
      onError: (text) => this.#emit('refused', text),
    });
    for (const supervisor of settings.supervisors) {
      const [primary] = this.#connections;
      const setsClock = settings.syncsClock && !primary;
      this.#connections.push(
        new SupervisorConnection({
          supervisor,
          settings,
          primary,
          names: this.#names,
          bandTimeout: this.#bandTimeout,
          equipment: this.#createEquipment(supervisor.name),
          onRestart: () => {
            for (const { site } of this.#connections) site.restart();
          },
          ...(setsClock && { onWatchdog: (ms: number) => this.#synchroniseClock(ms) }),
          onEvent: (event, text) => this.#emit(event, text, supervisor.name),
        }),
      );
    }
    this.#stopMonitoring = monitorCabinet(district, intersection, {
      onLamps: this.view.updateLamps,
      onReadings: this.view.recordReadings,
    });
  }

  open(): void {
    for (const connection of this.#connections) connection.open();
  }

  close(): void {
    this.#stopMonitoring();
    for (const connection of this.#connections) connection.close();
  }

  /** Polls for changes and reports them. Call this several times a second. */
  poll(): void {
    this.view.poll();
    this.#priorities.poll();
    this.#alarmForwarder.poll();
    this.reportChanges();
    for (const connection of this.#connections) connection.maintain();
    this.#expireDynamicBands();
    this.#restorePosition();
  }

  /** Reports changes at once. `hostMs` is the time of the change, without the site's clock offset. */
  reportChanges(hostMs = Date.now()): void {
    this.#cachedSnapshot = undefined;
    for (const { site } of this.#connections) site.poll(hostMs + this.#clockOffsetMs);
  }

  /** Returns plan selection to the leader when the timeout of command M0023 has expired. */
  #expireDynamicBands(): void {
    const state = this.#access.observer.state();
    if (!this.#access.hasLeader || !state.plan || realClock.now() < this.#nextReleaseMs) return;
    this.#bandTimeout.observe(state.plan);
    const supervisor = this.#bandTimeout.findExpired(
      // A supervisor that has been removed from the options never reconnects.
      (name) =>
        this.#connections.find((one) => one.name === name)?.disconnectedMs ??
        Number.POSITIVE_INFINITY,
    );
    const command = supervisor !== undefined && buildReleasePlanCommand({ state });
    if (!command) return;
    this.#nextReleaseMs = realClock.now() + RELEASE_RETRY_MS;
    this.#access.commit(command, supervisor).then(
      () => this.#emit('ordered', 'released the plan after the timeout of M0023', supervisor),
      ({ message }: Error) =>
        this.#emit(
          'refused',
          `could not release the plan after the timeout of M0023: ${message}`,
          supervisor,
        ),
    );
  }

  /** Restores the override that M0001 has ended for a limited time, unless another has been given. */
  #restorePosition(): void {
    if (!this.#access.hasLeader) return;
    if (this.view.orders()?.some(isLampOrder)) this.#positionReturn.cancel();
    const due = this.#positionReturn.takeDue();
    if (!due) return;
    const { intersection, order, untilMs } = due.order;
    const expiry =
      untilMs === undefined ? undefined : { untilMs, forMs: untilMs - this.#access.wallMs() };
    if (expiry && expiry.forMs <= 0) return;
    const command = { kind: 'order.give', intersection, order, ...expiry } as const;
    this.#queue
      .run(() => this.#access.commit(command, due.supervisor))
      .then(
        () =>
          this.#emit('ordered', `returned to ${order} after the timeout of M0001`, due.supervisor),
        ({ message }: Error) =>
          this.#emit(
            'refused',
            `could not return to ${order} after the timeout of M0001: ${message}`,
            due.supervisor,
          ),
      );
  }

  /** Forwards an acknowledgement to the nodes, and records it in the district's history. */
  #acknowledge(
    alarm: AlarmId,
    { supervisor, isRepeated }: { supervisor: string; isRepeated: boolean },
  ): void {
    if (isReadOnly(this.#settings)) return;
    const subjects = this.#alarmForwarder.acknowledge(alarm, supervisor);
    if (isRepeated && subjects.length === 0) return;
    const [subject = this.view.intersection.id] = subjects;
    const about = `${subject.slice(0, SUBJECT_CHARS_MAX)} (${alarm.code})`;
    this.#access.commit(buildAcknowledgementRecord(about, {}), supervisor).then(
      () => this.#emit('ordered', `acknowledged ${about}`, supervisor),
      ({ message }: Error) =>
        this.#emit(
          'refused',
          `could not record the acknowledgement of ${about}: ${message}`,
          supervisor,
        ),
    );
  }

  #createEquipment(supervisor: string): Equipment {
    return {
      nowMs: () => this.view.nowMs(),
      controller: () => this.#controller(),
      alarms: () => [
        ...toSxlAlarms(this.view, {
          sxlVersion: this.#settings.sxlVersion,
          clockOffsetMs: this.#clockOffsetMs,
        }),
        ...this.#alarmInputs.alarms(this.view.detectors),
      ],
      acknowledge: (alarm, { isRepeated }) => this.#acknowledge(alarm, { supervisor, isRepeated }),
      authorise: (command) => this.#authorise(command),
      execute: (command) => this.#queue.run(() => this.#execute(command, supervisor)),
    };
  }

  async #execute({ code, values, component }: Command, supervisor: string): Promise<void> {
    let commits = 0;
    const { district, codes, forcedMs } = this.#settings;
    const context: CommandContext = {
      district,
      codes,
      forcedMs,
      supervisor,
      names: this.#names,
      view: this.view,
      priorities: this.#priorities,
      alarmInputs: this.#alarmInputs,
      bandTimeout: this.#bandTimeout,
      positionReturn: this.#positionReturn,
      wallMs: () => this.#access.wallMs(),
      state: () => this.#access.currentState(),
      commit: async (command) => {
        await this.#access.commit(command, supervisor);
        commits += 1;
      },
      setClock: (ms) => this.#setClock(ms),
    };
    try {
      await commandHandlers[code as SupportedCommand](context, values, component);
    } catch (error) {
      if (commits === 0 || error instanceof UncertainOutcomeError) throw error;
      throw new UncertainOutcomeError(`${code} was executed in part: ${(error as Error).message}`);
    } finally {
      this.#cachedSnapshot = undefined;
    }
    const logged = Object.entries(values).filter(([name]) => !/securityCode/i.test(name));
    this.#emit('ordered', [code, ...logged.flat()].join(' '), supervisor);
  }

  #setClock(ms: number): void {
    this.#clockOffsetMs = ms - Date.now();
    this.#cachedSnapshot = undefined;
  }

  #synchroniseClock(supervisorMs: number): void {
    if (Math.abs(supervisorMs - this.view.nowMs()) > CLOCK_TOLERANCE_MS)
      this.#setClock(supervisorMs);
  }

  #controller(): Controller {
    const now = realClock.now();
    if (this.#cachedSnapshot && now - this.#cachedSnapshot.atMs < SNAPSHOT_TTL_MS)
      return this.#cachedSnapshot.controller;
    const controller = this.view.controller({
      priorities: this.#priorities.all,
      bandTimeoutMinutes: this.#bandTimeout.state.minutes,
      alarmInputs: this.#alarmInputs.signals(),
    });
    this.#cachedSnapshot = { atMs: now, controller };
    return controller;
  }

  #authorise({ code, values: { securityCode = '' } }: Command): string | undefined {
    const { onlyReads, allowed, codes } = this.#settings;
    const row = commands[code];
    if (row?.isRefused) return `${code} is not supported. ${row.how}`;
    if (onlyReads !== undefined) return onlyReads;
    if (!allowed.has(code)) return `${code} is not allowed at this site`;
    if (row?.level === undefined) return undefined;
    return codes ? codes.verify(row.level, securityCode) : 'No security code file is configured';
  }

  #emit(event: SiteEvent['event'], text: string, supervisor?: string): void {
    const fields = {
      event,
      site: this.#names.site,
      text,
      ...(supervisor !== undefined && { supervisor }),
    };
    this.#settings.onEvent(this.view.intersection.id, fields);
  }
}
