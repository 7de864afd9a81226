/**
 * Connects an intersection to one supervisor: an RSMP site, its socket, and the file in which its
 * buffer persists.
 */
import { randomUUID } from 'node:crypto';
import { realClock } from '../../../actors/bus/clock.ts';
import { Site, type SiteOptions } from '../session/site.ts';
import type { BandTimeout } from './band-timeout.ts';
import { Link } from './link.ts';
import type { SiteEvent, SiteSettings, Supervisor } from './site-settings.ts';
import { SiteStateFile } from './site-state-file.ts';

interface Options extends Pick<SiteOptions, 'names' | 'equipment' | 'onRestart' | 'onWatchdog'> {
  readonly supervisor: Supervisor;
  readonly settings: SiteSettings;
  /** For a secondary supervisor: the connection to the primary one. */
  readonly primary: SupervisorConnection | undefined;
  /** It is persisted in the file of the primary supervisor. */
  readonly bandTimeout: BandTimeout;
  readonly onEvent: (event: SiteEvent['event'], text: string) => void;
}

export class SupervisorConnection {
  readonly site: Site;
  readonly #options: Options;
  readonly #link: Link;
  readonly #stateFile: SiteStateFile | undefined;
  #wasConnected = false;
  /** Reason for the most recent disconnection. */
  #lastCloseReason = '';
  #lastConnectedMs = realClock.now();

  constructor(options: Options) {
    this.#options = options;
    const { supervisor, settings, primary, bandTimeout, onEvent, ...siteOptions } = options;
    const { state, sxlVersion, coreVersions, timing, bufferedStatuses, maxReconnectDelayMs } =
      settings;
    const onWarning = (text: string) => onEvent('refused', text);
    const fileName = primary ? `${options.names.site}@${supervisor.name}` : options.names.site;
    this.#stateFile =
      state === undefined ? undefined : new SiteStateFile(state, fileName, onWarning);
    const persistedState = this.#stateFile?.read();
    if (!primary) bandTimeout.restore(persistedState?.bandTimeout);
    this.site = new Site({
      ...siteOptions,
      persistedState,
      primary: primary?.site,
      sxlVersion,
      coreVersions,
      timing,
      bufferedStatuses,
      clock: realClock,
      newId: randomUUID,
      write: (text) => this.#link.write(text),
      close: (reason) => this.#link.close(reason),
      onWarning,
    });
    this.#link = new Link({
      ...supervisor,
      maxReconnectDelayMs,
      onOpen: () => this.site.handleOpen(),
      onClose: (reason) => this.#onClose(reason),
      onMessage: (text) => this.site.receive(text),
    });
  }

  get name(): string {
    return this.#options.supervisor.name;
  }

  /** The time since the supervisor was last connected, or since the gateway started. */
  get disconnectedMs(): number {
    return this.site.isConnected ? 0 : realClock.now() - this.#lastConnectedMs;
  }

  open(): void {
    this.#link.open();
  }

  close(): void {
    this.#link.stop();
    this.site.handleClose();
    this.#save({ isFinal: true });
  }

  /** Persists changes and reports a completed handshake. Call this several times a second. */
  maintain(): void {
    this.#save({ isFinal: false });
    if (!this.site.isConnected) return;
    this.#lastConnectedMs = realClock.now();
    if (this.#wasConnected) return;
    this.#wasConnected = true;
    this.#link.resetBackoff();
    const { names, onEvent } = this.#options;
    onEvent('connected', `${names.site} is connected to ${this.name}`);
  }

  #save({ isFinal }: { readonly isFinal: boolean }): void {
    const { primary, bandTimeout } = this.#options;
    const withBandTimeout = {
      changes: this.site.changes + bandTimeout.changes,
      toPersistedState: () => ({ ...this.site.toPersistedState(), bandTimeout: bandTimeout.state }),
    };
    this.#stateFile?.save(primary ? this.site : withBandTimeout, realClock.now(), isFinal);
  }

  #onClose(reason: string): void {
    this.site.handleClose();
    // Report each disconnection reason only once, because every reconnect attempt may fail in the
    // same way.
    const shouldReport = this.#wasConnected || reason !== this.#lastCloseReason;
    this.#wasConnected = false;
    this.#lastCloseReason = reason;
    if (shouldReport) this.#options.onEvent('disconnected', reason);
  }
}
