/**
 * Streams the actors of users' programs to the pages of an inspector. A page first gets the whole
 * log, and then its changes in batches, so it renders at most ten times a second.
 */
import type { WebSocket } from 'ws';
import { CLOSE_POLICY_VIOLATION, WebSocketClients } from '../../runtime/http/websocket-clients.ts';
import type { ApplicationListener } from '../inspector/application-messages.ts';
import type { ActorBatch, ActorChange } from '../model/actor-log.ts';
import { toFields } from '../views/statecharts/definition-values.ts';
import { ActorRecorder } from './actor-recorder.ts';

const BATCH_INTERVAL_MS = 100;

export class ActorStream implements ApplicationListener {
  readonly #acceptsActors: boolean;
  readonly #pages = new WebSocketClients();
  readonly #recorder = new ActorRecorder((change) => this.#changes.push(change));
  #changes: ActorChange[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor({ acceptsActors }: { readonly acceptsActors: boolean }) {
    this.#acceptsActors = acceptsActors;
  }

  onMessage(application: string, message: object): void {
    this.#recorder.record(application, toFields(message), Date.now());
    this.#scheduleFlush();
  }

  onClose(application: string): void {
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
    const batch: ActorBatch = { acceptsActors: this.#acceptsActors, refusedCount, changes };
    return JSON.stringify(batch);
  }
}
