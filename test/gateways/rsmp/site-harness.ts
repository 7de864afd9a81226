/**
 * Runs an RSMP site against a scripted supervisor in virtual time. Messages in both directions are
 * validated against the official schemas.
 */
import { expect } from 'vitest';
import { Site, type SiteOptions } from '../../../gateways/rsmp/session/site.ts';
import { VirtualClock } from '../../../simulation/district/virtual-clock.ts';
import { hasOfficialSchemas, officialErrors } from './official-schemas.ts';
import { names, type SampleEquipment, sampleEquipment } from './sample-equipment.ts';

export type RsmpMessage = Readonly<Record<string, unknown>> & {
  readonly type: string;
  readonly mId?: string;
};

const POLL_INTERVAL_MS = 100;

export class SiteHarness {
  readonly clock = new VirtualClock();
  readonly equipment: SampleEquipment = sampleEquipment(this.clock.now);
  readonly site: Site;
  readonly notes: string[] = [];
  /** The reason that the site gave for closing the connection. */
  closed: string | undefined;
  /** True if the supervisor acknowledges the messages that it receives. */
  isAcknowledging = true;
  /** The core version that the supervisor offers. The official schemas are those of 3.2.2. */
  core = '3.2.2';
  #received: RsmpMessage[] = [];
  #count = 0;

  constructor(options: Partial<SiteOptions> = {}) {
    this.site = new Site({
      names,
      sxlVersion: '1.2.1',
      clock: this.clock,
      equipment: this.equipment,
      timing: { acknowledgeMs: 30_000, watchdogMs: 60_000 },
      newId: () => this.newId(),
      write: (text) => this.#onMessage(JSON.parse(text) as RsmpMessage),
      close: (reason) => {
        this.closed = reason;
      },
      onRestart: () => this.site.restart(),
      onWarning: (text) => void this.notes.push(text),
      ...options,
    });
  }

  newId(): string {
    this.#count += 1;
    return `00000000-0000-4000-8000-${`${this.#count}`.padStart(12, '0')}`;
  }

  #onMessage(message: RsmpMessage): void {
    const errors = hasOfficialSchemas && this.core === '3.2.2' ? officialErrors(message) : [];
    expect({ message, errors }).toEqual({ message, errors: [] });
    this.#received.push(message);
    if (this.isAcknowledging && message.mId !== undefined) {
      this.clock.setTimeout(() => this.send({ type: 'MessageAck', oMId: message.mId }), 1);
    }
  }

  /** Returns the messages that the site has sent since the last call, except acknowledgements. */
  takeMessages(): RsmpMessage[] {
    const messages = this.#received;
    this.#received = [];
    return messages.filter(({ type }) => type !== 'MessageAck');
  }

  /** Like `takeMessages`, but returns only the messages of one type. */
  take(type: string): RsmpMessage[] {
    return this.takeMessages().filter((message) => message.type === type);
  }

  /** Sends a message to the site and returns the message id. */
  send(message: RsmpMessage, shouldValidate = true): string {
    const mId = this.newId();
    const whole = { mType: 'rSMsg', ...('oMId' in message ? {} : { mId }), ...message };
    if (shouldValidate) {
      if (hasOfficialSchemas)
        expect({ whole, errors: officialErrors(whole) }).toEqual({ whole, errors: [] });
    }
    this.site.receive(JSON.stringify(whole));
    return mId;
  }

  /** Advances virtual time and lets pending promises settle. */
  async advance(ms: number): Promise<void> {
    const untilMs = this.clock.now() + ms;
    while (this.clock.now() < untilMs) {
      this.clock.run(Math.min(untilMs, this.clock.now() + POLL_INTERVAL_MS));
      for (let k = 0; k < 10; k += 1) await Promise.resolve();
      this.site.poll();
    }
  }

  version(): RsmpMessage {
    return {
      type: 'Version',
      RSMP: [{ vers: this.core }],
      siteId: [{ sId: names.site }],
      SXL: '1.2.1',
    };
  }

  /** Opens the connection and completes the version and watchdog handshake. */
  async connect(): Promise<void> {
    this.site.handleOpen();
    await this.advance(POLL_INTERVAL_MS);
    this.send(this.version());
    await this.advance(POLL_INTERVAL_MS);
    this.send({ type: 'Watchdog', wTs: '2026-12-24T12:00:00.000Z' });
    await this.advance(POLL_INTERVAL_MS);
  }
}

/** Returns a harness whose site has completed the handshake. */
export const connected = async (options: Partial<SiteOptions> = {}, core = '3.2.2') => {
  const harness = new SiteHarness(options);
  harness.core = core;
  await harness.connect();
  harness.takeMessages();
  return harness;
};

/** Builds the arguments of a command request. */
export const commandItems = (cCI: string, cO: string, values: Readonly<Record<string, string>>) =>
  Object.entries(values).map(([n, v]) => ({ cCI, n, cO, v }));

export const alarmRequest = (cId: string, aCId: string, aSp: string): RsmpMessage => ({
  type: 'Alarm',
  cId,
  aCId,
  xACId: '',
  aSp,
  aTs: '2026-12-24T12:00:00.000Z',
});
