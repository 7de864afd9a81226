/**
 * The supervisor side of an RSMP connection: a minimal implementation for tests and for users
 * without a supervision system. It accepts any site, acknowledges every message, and sends requests
 * on demand.
 */
import { commands } from '../exchange-list/commands.ts';
import { statuses } from '../exchange-list/statuses.ts';
import {
  CORE_VERSIONS,
  isInVersionRange,
  negotiateCoreVersion,
  parseSxlVersion,
  type SxlVersion,
} from '../exchange-list/versions.ts';
import { parseSiteMessage, type SiteMessage } from '../messages/site-messages.ts';

/** A message from a site other than a version, watchdog or acknowledgement message. */
export type SiteReport = Exclude<
  SiteMessage,
  { readonly type: 'Version' | 'Watchdog' | 'MessageAck' | 'MessageNotAck' }
>;

export interface SupervisorOptions {
  readonly newId: () => string;
  readonly timestamp: () => string;
  readonly write: (text: string) => void;
  readonly close: () => void;
  /** Called when the handshake is complete and the site accepts requests. */
  readonly onReady: (site: string) => void;
  readonly onMessage: (message: SiteReport) => void;
  /** Called when the site rejects a message. */
  readonly onRejected: (reason: string) => void;
}

type Fields = Readonly<Record<string, unknown>>;

export class SupervisorSession {
  readonly #options: SupervisorOptions;
  #site = '';
  #sxlVersion: SxlVersion = '1.2.1';
  #isReady = false;

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  /** The site id, which is also the id of the site's main component. */
  get site(): string {
    return this.#site;
  }

  receive(text: string): void {
    const message = parseSiteMessage(text);
    if (!message || message.type === 'MessageAck') return;
    const { onReady, onRejected, onMessage, timestamp, close } = this.#options;
    if (message.type === 'MessageNotAck') {
      onRejected(message.rea ?? 'no reason given');
      return;
    }
    if (message.type === 'Version') {
      const offered = message.RSMP.map(({ vers }) => vers);
      const sxlVersion = parseSxlVersion(message.SXL);
      if (!negotiateCoreVersion(CORE_VERSIONS, offered) || !sxlVersion) {
        this.#write({ type: 'MessageNotAck', oMId: message.mId, rea: 'Unknown version' });
        close();
        return;
      }
      this.#sxlVersion = sxlVersion;
      this.#site = message.siteId[0]?.sId ?? '';
      this.#acknowledge(message.mId);
      const RSMP = CORE_VERSIONS.map((vers) => ({ vers }));
      this.#send('Version', { RSMP, siteId: message.siteId, SXL: message.SXL });
      return;
    }
    this.#acknowledge(message.mId);
    if (message.type !== 'Watchdog') onMessage(message);
    else if (!this.#isReady) {
      this.#isReady = true;
      this.#send('Watchdog', { wTs: timestamp() });
      onReady(this.#site);
    }
  }

  sendWatchdog(): void {
    if (this.#isReady) this.#send('Watchdog', { wTs: this.#options.timestamp() });
  }

  /**
   * Requests all values of a status. Returns an error message if the SXL does not define the
   * status.
   */
  requestStatus(code: string, component = this.#site): string | undefined {
    const sS = this.#valuesOf(code);
    if (!sS) return `SXL ${this.#sxlVersion} has no status ${code}`;
    this.#send('StatusRequest', { cId: component, sS });
    return undefined;
  }

  /**
   * Subscribes to changes of a status. Returns an error message if the SXL does not define the
   * status.
   */
  subscribe(code: string, component = this.#site): string | undefined {
    const sS = this.#valuesOf(code)?.map((item) => ({ ...item, uRt: '0', sOc: true }));
    if (!sS) return `SXL ${this.#sxlVersion} has no status ${code}`;
    this.#send('StatusSubscribe', { cId: component, sS });
    return undefined;
  }

  sendCommand(code: string, values: Fields, component = this.#site): string | undefined {
    const row = Object.hasOwn(commands, code) ? commands[code] : undefined;
    if (!row || !isInVersionRange(this.#sxlVersion, row))
      return `SXL ${this.#sxlVersion} has no command ${code}`;
    const arg = Object.entries(values).map(([n, v]) => ({ cCI: code, n, cO: row.operation, v }));
    if (arg.length === 0)
      return `${code} requires the arguments ${Object.keys(row.arguments).join(', ')}`;
    this.#send('CommandRequest', { cId: component, arg });
    return undefined;
  }

  #valuesOf(code: string) {
    const row = Object.hasOwn(statuses, code) ? statuses[code] : undefined;
    if (!row || !isInVersionRange(this.#sxlVersion, row)) return undefined;
    return Object.entries(row.values)
      .filter(
        ([, value]) => typeof value === 'function' || isInVersionRange(this.#sxlVersion, value),
      )
      .map(([n]) => ({ sCI: code, n }));
  }

  #acknowledge(oMId: string): void {
    this.#write({ type: 'MessageAck', oMId });
  }

  #send(type: string, fields: Fields): void {
    this.#write({ type, mId: this.#options.newId(), ntsOId: '', xNId: '', ...fields });
  }

  #write(message: Fields): void {
    this.#options.write(JSON.stringify({ mType: 'rSMsg', ...message }));
  }
}
