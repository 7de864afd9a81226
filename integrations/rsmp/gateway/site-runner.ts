/**
 * Runs the RSMP site of one intersection: maintains its view and its connection, and authorises and
 * executes the supervisor's commands.
 */
import { randomUUID } from 'node:crypto';
import type { ConnectionOptions } from 'node:tls';
import { realClock } from '../../../actors/bus/clock.ts';
import type { DistrictAlarm } from '../../../protocol/alarms.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import type { Observer } from '../../../runtime/operator/observer.ts';
import { commands, type ServedCommand } from '../exchange-list/commands.ts';
import type { Controller } from '../exchange-list/controller.ts';
import type { CoreVersion, ListVersion } from '../exchange-list/versions.ts';
import type { Command, Equipment } from '../session/equipment.ts';
import type { SessionTiming } from '../session/session.ts';
import { Site } from '../session/site.ts';
import { watchCabinet } from './cabinet-watch.ts';
import { carriers, type Place } from './commands.ts';
import { raisedAlarms } from './district-alarms.ts';
import { IntersectionView } from './intersection-view.ts';
import { Link } from './link.ts';
import { MemoryFile } from './memory-file.ts';
import { leadersChoice } from './plan-orders.ts';
import { PriorityRequests } from './priority-requests.ts';
import type { SecurityCodes } from './security-codes.ts';
import { siteNames } from './site-names.ts';

/** How long a controller snapshot is cached. */
const FRESH_MS = 50;
const MINUTE_MS = 60_000;

export interface SiteSettings {
  readonly district: District;
  readonly siteId: string;
  readonly list: ListVersion;
  readonly cores: readonly CoreVersion[];
  readonly host: string;
  readonly port: number;
  readonly tls?: ConnectionOptions;
  readonly timing: SessionTiming;
  readonly againMsMax: number;
  /** Codes of the commands that the supervisor may send. */
  readonly allowed: ReadonlySet<string>;
  /** If set, all commands are rejected with this reason. */
  readonly onlyReads?: string;
  readonly codes: SecurityCodes | undefined;
  readonly forcedMs: number;
  readonly kept: ReadonlySet<string>;
  /** Directory for state that must survive a restart. */
  readonly state?: string;
  /** Called with each site event that is logged for operators. */
  readonly tell: (intersection: string, event: SiteEvent) => void;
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
  readonly #place: Place;
  readonly #alarms: () => readonly DistrictAlarm[];
  readonly #stopWatching: () => void;
  readonly #memory: MemoryFile | undefined;
  readonly #priorities = new PriorityRequests();
  #bandTimeoutM = 0;
  /** Offset of the site's clock from the host clock. */
  #aheadMs = 0;
  #fresh: { readonly atMs: number; readonly controller: Controller } | undefined;
  #wasConnected = false;
  /** Reason for the most recent disconnection. */
  #reason = '';
  #lastConnectedMs = realClock.now();

  constructor(
    intersection: Intersection,
    observer: Observer,
    settings: SiteSettings,
    alarms: () => readonly DistrictAlarm[],
  ) {
    const { district, siteId, codes, forcedMs, host, port, tls, againMsMax } = settings;
    this.#settings = settings;
    this.#observer = observer;
    this.#alarms = alarms;
    this.view = new IntersectionView({
      district,
      intersection,
      state: () => observer.state(),
      commonMs: () => observer.commonMs(),
      nowMs: () => Date.now() + this.#aheadMs,
    });
    const { id } = intersection;
    const { own, detectors } = this.view;
    const names = siteNames(
      siteId,
      { district: district.name, intersection: id, number: own.device },
      {
        groups: new Set(own.groups.values()),
        detectors: new Set(detectors.map(({ number }) => number)),
      },
    );
    this.#place = {
      district,
      names,
      codes,
      forcedMs,
      view: this.view,
      priorities: this.#priorities,
      state: () => observer.state(),
      commit: (command) =>
        observer.commit(command).finally(() => {
          this.#fresh = undefined;
        }),
      setClock: (ms) => {
        this.#aheadMs = ms - Date.now();
        this.#fresh = undefined;
      },
      setBandTimeout: (minutes) => {
        this.#bandTimeoutM = minutes;
      },
    };
    const { state } = settings;
    const complain = (text: string) => this.#tell('refused', text);
    this.#memory = state === undefined ? undefined : new MemoryFile(state, names.site, complain);
    this.#site = new Site({
      memory: this.#memory?.read(),
      names,
      list: settings.list,
      cores: settings.cores,
      timing: settings.timing,
      clock: realClock,
      equipment: this.#equipment(),
      kept: settings.kept,
      newId: randomUUID,
      write: (text) => this.#link.write(text),
      close: (reason) => this.#link.close(reason),
      note: complain,
    });
    this.#link = new Link({
      host,
      port,
      againMsMax,
      ...(tls && { tls }),
      opened: () => this.#site.opened(),
      closed: (reason) => this.#closed(reason),
      heard: (text) => this.#site.receive(text),
    });
    this.#stopWatching = watchCabinet(district, intersection, {
      lamps: this.view.showLamps,
      readings: this.view.readSensors,
    });
  }

  open(): void {
    this.#link.open();
  }

  close(): void {
    this.#stopWatching();
    this.#link.end();
    this.#memory?.save(this.#site, realClock.now(), true);
  }

  /** Polls for changes and reports them. Call this several times a second. */
  look(): void {
    this.#priorities.look(this.view.nowMs(), (group) => this.view.isGreen(group));
    this.#site.look();
    this.#memory?.save(this.#site, realClock.now());
    if (this.#site.isConnected) {
      this.#lastConnectedMs = realClock.now();
      if (!this.#wasConnected) {
        this.#wasConnected = true;
        this.#link.succeeded();
        const { host, port } = this.#settings;
        this.#tell('connected', `${this.#place.names.site} is connected to ${host}:${port}`);
      }
    } else this.#endBands();
  }

  #closed(reason: string): void {
    this.#site.closed();
    // Report a reason only once, because every reconnect attempt may fail in the same way.
    const isNews = this.#wasConnected || reason !== this.#reason;
    this.#wasConnected = false;
    this.#reason = reason;
    if (isNews) this.#tell('disconnected', reason);
  }

  /**
   * Returns plan selection to the leader once the supervisor has been disconnected for longer than
   * the dynamic band timeout (M0023).
   */
  #endBands(): void {
    const goneMs = realClock.now() - this.#lastConnectedMs;
    if (this.#bandTimeoutM === 0 || goneMs < this.#bandTimeoutM * MINUTE_MS) return;
    this.#bandTimeoutM = 0;
    const { district, state } = this.#place;
    const command = leadersChoice({ district, numbers: this.view.numbers, state: state() });
    if (command) this.#observer.commit(command).catch(() => {});
  }

  #equipment(): Equipment {
    return {
      nowMs: () => this.view.nowMs(),
      controller: () => this.#controller(),
      alarms: () => raisedAlarms(this.#alarms(), this.view),
      acknowledge: () => this.#acknowledge(),
      refusal: (command) => this.#refusal(command),
      carryOut: async (command) => {
        const { code, values, component } = command;
        await carriers[code as ServedCommand](this.#place, values, component);
        const { securityCode: _, oldSecurityCode: __, newSecurityCode: ___, ...told } = values;
        const text = Object.entries(told).map(([name, value]) => ` ${name} ${value}`);
        this.#tell('ordered', `${code}${text.join('')}`);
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
      this.#tell('refused', (error as Error).message);
    }
  }

  #controller(): Controller {
    const now = realClock.now();
    if (this.#fresh && now - this.#fresh.atMs < FRESH_MS) return this.#fresh.controller;
    const memory = { priorities: this.#priorities.all, bandTimeoutM: this.#bandTimeoutM };
    const controller = this.view.controller(memory);
    this.#fresh = { atMs: now, controller };
    return controller;
  }

  #refusal({ code, values: { securityCode = '' } }: Command): string | undefined {
    const { onlyReads, allowed, codes } = this.#settings;
    const row = commands[code];
    if (row?.isRefused) return `${code} is not supported. ${row.how}`;
    if (onlyReads !== undefined) return onlyReads;
    if (!allowed.has(code)) return `${code} is not allowed at this site`;
    if (row?.level === undefined) return undefined;
    return codes ? codes.refusal(row.level, securityCode) : 'No security code file is configured';
  }

  #tell(event: SiteEvent['event'], text: string): void {
    const { site } = this.#place.names;
    this.#settings.tell(this.view.intersection.id, { event, site, text });
  }
}
