/**
 * The other side of a site: a small supervisor, for tests and for people who have none. It takes every
 * site, acknowledges what it gets, and asks what it is told to ask.
 */
import { commands } from '../exchange-list/commands.ts';
import { statuses } from '../exchange-list/statuses.ts';
import {
  CORE_VERSIONS,
  isIn,
  type ListVersion,
  latestCommon,
  listVersionOf,
} from '../exchange-list/versions.ts';
import { readSiteMessage, type SiteMessage } from '../messages/site-messages.ts';

/** What a site told, beside its acknowledgements. */
export type Told = Exclude<
  SiteMessage,
  { readonly type: 'Version' | 'Watchdog' | 'MessageAck' | 'MessageNotAck' }
>;

export interface SupervisorOptions {
  readonly newId: () => string;
  readonly timestamp: () => string;
  readonly write: (text: string) => void;
  readonly close: () => void;
  /** The site is ready for questions. */
  readonly ready: (site: string) => void;
  readonly told: (message: Told) => void;
  /** The site refused a message. */
  readonly refused: (reason: string) => void;
}

type Fields = Readonly<Record<string, unknown>>;

export class SupervisorSession {
  readonly #options: SupervisorOptions;
  #site = '';
  #list: ListVersion = '1.2.1';
  #isReady = false;

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  /** Its id, which is that of its main component, too. */
  get site(): string {
    return this.#site;
  }

  receive(text: string): void {
    const message = readSiteMessage(text);
    if (!message || message.type === 'MessageAck') return;
    const { ready, refused, told, timestamp, close } = this.#options;
    if (message.type === 'MessageNotAck') {
      refused(message.rea ?? 'it gives no reason');
      return;
    }
    if (message.type === 'Version') {
      const offered = message.RSMP.map(({ vers }) => vers);
      const list = listVersionOf(message.SXL);
      if (!latestCommon(CORE_VERSIONS, offered) || !list) {
        this.#write({ type: 'MessageNotAck', oMId: message.mId, rea: 'Unknown version' });
        close();
        return;
      }
      this.#list = list;
      this.#site = message.siteId[0]?.sId ?? '';
      this.#acknowledge(message.mId);
      const RSMP = CORE_VERSIONS.map((vers) => ({ vers }));
      this.#send('Version', { RSMP, siteId: message.siteId, SXL: message.SXL });
      return;
    }
    this.#acknowledge(message.mId);
    if (message.type !== 'Watchdog') told(message);
    else if (!this.#isReady) {
      this.#isReady = true;
      this.#send('Watchdog', { wTs: timestamp() });
      ready(this.#site);
    }
  }

  watch(): void {
    if (this.#isReady) this.#send('Watchdog', { wTs: this.#options.timestamp() });
  }

  /** Asks for all values of a status. Returns why that cannot be. */
  ask(code: string, component = this.#site): string | undefined {
    const sS = this.#valuesOf(code);
    if (!sS) return `the list ${this.#list} has no status ${code}`;
    this.#send('StatusRequest', { cId: component, sS });
    return undefined;
  }

  /** Asks to be told of changes. */
  subscribe(code: string, component = this.#site): string | undefined {
    const sS = this.#valuesOf(code)?.map((item) => ({ ...item, uRt: '0', sOc: true }));
    if (!sS) return `the list ${this.#list} has no status ${code}`;
    this.#send('StatusSubscribe', { cId: component, sS });
    return undefined;
  }

  order(code: string, values: Fields, component = this.#site): string | undefined {
    const row = Object.hasOwn(commands, code) ? commands[code] : undefined;
    if (!row || !isIn(this.#list, row)) return `the list ${this.#list} has no command ${code}`;
    const arg = Object.entries(values).map(([n, v]) => ({ cCI: code, n, cO: row.call, v }));
    if (arg.length === 0) return `${code} needs ${Object.keys(row.arguments).join(', ')}`;
    this.#send('CommandRequest', { cId: component, arg });
    return undefined;
  }

  #valuesOf(code: string) {
    const row = Object.hasOwn(statuses, code) ? statuses[code] : undefined;
    if (!row || !isIn(this.#list, row)) return undefined;
    return Object.entries(row.values)
      .filter(([, value]) => typeof value === 'function' || isIn(this.#list, value))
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
