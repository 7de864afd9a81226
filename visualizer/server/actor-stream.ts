/**
 * Streams the actors of users' programs to the pages of an inspector. A page first gets the whole
 * log, and then its changes in batches, so it renders at most ten times a second.
 */
import type { WebSocket } from 'ws';
import { CLOSE_POLICY_VIOLATION, WebSocketClients } from '../../runtime/http/websocket-clients.ts';
import { HEARTBEAT_INTERVAL_MS } from '../../xstate-tools/inspector-client/messages.ts';
import type { ApplicationListener } from '../inspector/application-messages.ts';
import type { ActorBatch, ActorChange } from '../model/actor-log.ts';
import { toFields } from '../views/statecharts/definition-values.ts';
import { ActorRecorder } from './actor-recorder.ts';

const BATCH_INTERVAL_MS = 100;
/** A program that sends heartbeats is silent after this time without any message. */
const SILENCE_MS = 4 * HEARTBEAT_INTERVAL_MS;

type Settings = Pick<ActorBatch, 'acceptsActors' | 'frameHost'>;

export class ActorStream implements ApplicationListener {
  readonly #settings: Settings;
  readonly #pages = new WebSocketClients();
  readonly #recorder = new ActorRecorder((change) => this.#changes.push(change));
  readonly #silenceTimers = new Map<string, NodeJS.Timeout>();
  readonly #silentSinceMs = new Map<string, number>();
  #changes: ActorChange[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  onMessage(application: string, message: object): void {
    this.#recorder.record(application, toFields(message), Date.now());
    if (this.#silenceTimers.has(application)) this.onHeartbeat(application);
    this.#scheduleFlush();
  }

  onHeartbeat(application: string): void {
    this.#endSilence(application);
    const lastMs = Date.now();
    const markSilent = () => {
      this.#silentSinceMs.set(application, lastMs);
      this.#scheduleFlush();
    };
    this.#silenceTimers.set(application, setTimeout(markSilent, SILENCE_MS).unref());
  }

  onClose(application: string): void {
    this.#endSilence(application);
    this.#recorder.recordDisconnection(application, Date.now());
    this.#scheduleFlush();
  }

  join(page: WebSocket): void {
    if (!this.#pages.admit(page)) return;
    // The log already includes the queued changes.
    this.#flush();
    this.#pages.send(page, this.#formatBatch(this.#recorder.log.listChanges()));
    this.#pages.add(page);
    page.on('message', () => page.close(CLOSE_POLICY_VIOLATION, 'the inspector is read-only'));
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#pages.close();
  }

  #endSilence(application: string): void {
    clearTimeout(this.#silenceTimers.get(application));
    this.#silenceTimers.delete(application);
    if (this.#silentSinceMs.delete(application)) this.#scheduleFlush();
  }

  #scheduleFlush(): void {
    this.#timer ??= setTimeout(() => this.#flush(), BATCH_INTERVAL_MS).unref();
  }

  #flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#pages.size > 0) this.#pages.sendAll(this.#formatBatch(this.#changes));
    this.#changes = [];
  }

  #formatBatch(changes: readonly ActorChange[]): string {
    const { refusedCount } = this.#recorder;
    const batch: ActorBatch = {
      ...this.#settings,
      refusedCount,
      silentSinceMs: Object.fromEntries(this.#silentSinceMs),
      changes,
    };
    return JSON.stringify(batch);
  }
}
