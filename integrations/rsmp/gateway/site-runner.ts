/**
 * Runs the RSMP site of one intersection: tracks the intersection's state, maintains the connection
 * to the supervisor, and authorises and executes the supervisor's commands.
 */
import { randomUUID } from 'node:crypto';
import type { ConnectionOptions } from 'node:tls';
import { realClock } from '../../../actors/bus/clock.ts';
import type { DistrictAlarm } from '../../../protocol/alarms.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { Observer } from '../../../runtime/operator/observer.ts';
import { commands, type SupportedCommand } from '../exchange-list/commands.ts';
import type { Controller } from '../exchange-list/controller.ts';
import type { CoreVersion, SxlVersion } from '../exchange-list/versions.ts';
import type { Command, Equipment } from '../session/equipment.ts';
import type { SessionTiming } from '../session/session.ts';
import { Site } from '../session/site.ts';
import { monitorCabinet } from './cabinet-monitor.ts';
import { type CommandContext, commandHandlers } from './commands.ts';
import { toSxlAlarms } from './district-alarms.ts';
import { IntersectionView } from './intersection-view.ts';
import { Link } from './link.ts';
import { buildReleasePlanCommand } from './plan-commands.ts';
import { PriorityRequests } from './priority-requests.ts';
import type { SecurityCodes } from './security-codes.ts';
import { createSiteNames } from './site-names.ts';
import { SiteStateFile } from './site-state-file.ts';

/** How long a controller snapshot is cached. */
const SNAPSHOT_TTL_MS = 50;
const MINUTE_MS = 60_000;

export interface SiteSettings {
  readonly district: District;
  readonly siteId: string;
  readonly sxlVersion: SxlVersion;
  readonly coreVersions: readonly CoreVersion[];
  readonly host: string;
  readonly port: number;
  readonly tls?: ConnectionOptions;
  readonly timing: SessionTiming;
  readonly maxReconnectDelayMs: number;
  /** Codes of the commands that the supervisor may send. */
  readonly allowed: ReadonlySet<string>;
  /** If set, all commands are rejected with this reason. */
  readonly onlyReads?: string;
  readonly codes: SecurityCodes | undefined;
  readonly forcedMs: number;
  readonly bufferedStatuses: ReadonlySet<string>;
  /** Directory for state that must survive a restart. */
  readonly state?: string;
  /** Called with each site event that is logged for operators. */
  readonly onEvent: (intersection: string, event: SiteEvent) => void;
}

export interface SiteEvent {
  readonly event: 'connected' | 'disconnected' | 'refused' | 'ordered';
  readonly site: string;
  readonly text: string;
}

export class SiteRunner {
  readonly view: IntersectionView;
  readonly #settings: SiteSettings;
  readonly #observer: Observer;
  readonly #site: Site;
  readonly #link: Link;
  readonly #commandContext: CommandContext;
  readonly #alarms: () => readonly DistrictAlarm[];
  readonly #stopMonitoring: () => void;
  readonly #stateFile: SiteStateFile | undefined;
  readonly #priorities = new PriorityRequests();
  #bandTimeoutMinutes = 0;
  /** Offset of the site's clock from the host clock. */
  #clockOffsetMs = 0;
  #cachedSnapshot: { readonly atMs: number; readonly controller: Controller } | undefined;
  #wasConnected = false;
  /** Reason for the most recent disconnection. */
  #lastCloseReason = '';
  #lastConnectedMs = realClock.now();

  constructor(
    intersection: Intersection,
    observer: Observer,
    settings: SiteSettings,
    alarms: () => readonly DistrictAlarm[],
  ) {
    const { district, siteId, codes, forcedMs, host, port, tls, maxReconnectDelayMs } = settings;
    this.#settings = settings;
    this.#observer = observer;
    this.#alarms = alarms;
    this.view = new IntersectionView({
      district,
      intersection,
      state: () => observer.state(),
      commonMs: () => observer.commonMs(),
      nowMs: () => Date.now() + this.#clockOffsetMs,
    });
    const { id } = intersection;
    const { ownNumbers, detectors } = this.view;
    const names = createSiteNames(
      siteId,
      { district: district.name, intersection: id, number: ownNumbers.device },
      {
        groups: new Set(ownNumbers.groups.values()),
        detectors: new Set(detectors.map(({ number }) => number)),
      },
    );
    this.#commandContext = {
      district,
      names,
      codes,
      forcedMs,
      view: this.view,
      priorities: this.#priorities,
      state: () => observer.state(),
      commit: (command) =>
        observer.commit(command).finally(() => {
          this.#cachedSnapshot = undefined;
        }),
      setClock: (ms) => {
        this.#clockOffsetMs = ms - Date.now();
        this.#cachedSnapshot = undefined;
      },
      setBandTimeout: (minutes) => {
        this.#bandTimeoutMinutes = minutes;
      },
    };
    const { state } = settings;
    const reportProblem = (text: string) => this.#emit('refused', text);
    this.#stateFile =
      state === undefined ? undefined : new SiteStateFile(state, names.site, reportProblem);
    this.#site = new Site({
      persistedState: this.#stateFile?.read(),
      names,
      sxlVersion: settings.sxlVersion,
      coreVersions: settings.coreVersions,
      timing: settings.timing,
      clock: realClock,
      equipment: this.#createEquipment(),
      bufferedStatuses: settings.bufferedStatuses,
      newId: randomUUID,
      write: (text) => this.#link.write(text),
      close: (reason) => this.#link.close(reason),
      onWarning: reportProblem,
    });
    this.#link = new Link({
      host,
      port,
      maxReconnectDelayMs,
      ...(tls && { tls }),
      onOpen: () => this.#site.handleOpen(),
      onClose: (reason) => this.#onClose(reason),
      onMessage: (text) => this.#site.receive(text),
    });
    this.#stopMonitoring = monitorCabinet(district, intersection, {
      onLamps: this.view.updateLamps,
      onReadings: this.view.recordReadings,
    });
  }

  open(): void {
    this.#link.open();
  }

  close(): void {
    this.#stopMonitoring();
    this.#link.stop();
    this.#stateFile?.save(this.#site, realClock.now(), true);
  }

  /** Polls for changes and reports them. Call this several times a second. */
  poll(): void {
    this.#priorities.poll(this.view.nowMs(), (group) => this.view.isGreen(group));
    this.#site.poll();
    this.#stateFile?.save(this.#site, realClock.now());
    if (this.#site.isConnected) {
      this.#lastConnectedMs = realClock.now();
      if (!this.#wasConnected) {
        this.#wasConnected = true;
        this.#link.resetBackoff();
        const { host, port } = this.#settings;
        this.#emit(
          'connected',
          `${this.#commandContext.names.site} is connected to ${host}:${port}`,
        );
      }
    } else this.#expireDynamicBands();
  }

  #onClose(reason: string): void {
    this.#site.handleClose();
    // Report each disconnection reason only once, because every reconnect attempt may fail in the
    // same way.
    const shouldReport = this.#wasConnected || reason !== this.#lastCloseReason;
    this.#wasConnected = false;
    this.#lastCloseReason = reason;
    if (shouldReport) this.#emit('disconnected', reason);
  }

  /**
   * Restores automatic plan selection by the leader once the supervisor has been disconnected for
   * longer than the timeout set by command M0023.
   */
  #expireDynamicBands(): void {
    const disconnectedMs = realClock.now() - this.#lastConnectedMs;
    if (this.#bandTimeoutMinutes === 0 || disconnectedMs < this.#bandTimeoutMinutes * MINUTE_MS)
      return;
    this.#bandTimeoutMinutes = 0;
    const { district, state } = this.#commandContext;
    const command = buildReleasePlanCommand({
      district,
      numbers: this.view.numbers,
      state: state(),
    });
    if (command) this.#observer.commit(command).catch(() => {});
  }

  #createEquipment(): Equipment {
    return {
      nowMs: () => this.view.nowMs(),
      controller: () => this.#controller(),
      alarms: () => toSxlAlarms(this.#alarms(), this.view),
      acknowledge: () => this.#acknowledge(),
      authorise: (command) => this.#authorise(command),
      execute: async (command) => {
        const { code, values, component } = command;
        await commandHandlers[code as SupportedCommand](this.#commandContext, values, component);
        const {
          securityCode: _,
          oldSecurityCode: __,
          newSecurityCode: ___,
          ...loggedValues
        } = values;
        const text = Object.entries(loggedValues).map(([name, value]) => ` ${name} ${value}`);
        this.#emit('ordered', `${code}${text.join('')}`);
      },
    };
  }

  /** Forwards an alarm acknowledgement to the nodes, unless the supervisor has read-only access. */
  #acknowledge(): void {
    const { onlyReads, allowed } = this.#settings;
    if (onlyReads !== undefined || allowed.size === 0) return;
    try {
      this.#observer.acknowledge(this.view.intersection.id, 'RSMP');
    } catch (error) {
      this.#emit('refused', (error as Error).message);
    }
  }

  #controller(): Controller {
    const now = realClock.now();
    if (this.#cachedSnapshot && now - this.#cachedSnapshot.atMs < SNAPSHOT_TTL_MS)
      return this.#cachedSnapshot.controller;
    const siteState = {
      priorities: this.#priorities.all,
      bandTimeoutMinutes: this.#bandTimeoutMinutes,
    };
    const controller = this.view.controller(siteState);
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

  #emit(event: SiteEvent['event'], text: string): void {
    const { site } = this.#commandContext.names;
    this.#settings.onEvent(this.view.intersection.id, { event, site, text });
  }
}
