/**
 * The connection to an MQTT broker. It only subscribes. Every connection is a clean session at QoS
 * 0, so that the broker never delivers a press that was queued during an outage. With MQTT 3.1.1, a
 * message has the retain flag only if the broker replays it for a new subscription (§3.3.1.3).
 */
import { randomBytes } from 'node:crypto';
import mqtt, { type MqttClient } from 'mqtt';
import { hostClock } from '../../../platform/host-clock.ts';
import type { MqttAddress, MqttSource } from '../wiring/wiring.ts';
import type { Channel, Failure } from './channel.ts';
import { MqttChannels } from './mqtt-channels.ts';
import {
  CONNECT_TIMEOUT_MS,
  describeNetworkError,
  erratic,
  offline,
  RECONNECT_DELAY_MS,
  type Source,
} from './source.ts';

/** The library gives up on a silent broker after one and a half times this interval. */
const KEEPALIVE_S = 2;
/** A topic that exceeds this limit is flooding, and fails its channels for `FLOOD_FAILURE_MS`. */
const MESSAGES_PER_TOPIC_PER_S_MAX = 100;
const FLOOD_FAILURE_MS = 2000;
/** A source that exceeds this limit is disconnected. */
const BYTES_PER_S_MAX = 1_000_000;

interface Connection {
  readonly client: MqttClient;
  /** Undefined until the broker has accepted the connection. */
  channels?: MqttChannels;
  isSubscribed: boolean;
  /** The traffic of the current second. */
  load: { readonly sinceMs: number; bytes: number; readonly messages: Map<string, number> };
}

const createLoad = (sinceMs: number) => ({ sinceMs, bytes: 0, messages: new Map() });

export class MqttSubscriber implements Source {
  readonly #source: MqttSource;
  readonly #channels: readonly Channel<MqttAddress>[];
  #connection: Connection | undefined;
  #retryAtMs = 0;
  #attemptAtMs = 0;

  constructor(source: MqttSource, channels: readonly Channel<MqttAddress>[]) {
    this.#source = source;
    this.#channels = channels;
  }

  poll(nowMs: number): void {
    const connection = this.#connection;
    if (!connection) {
      if (nowMs >= this.#retryAtMs) this.#connection = this.#connect(nowMs);
      return;
    }
    if (nowMs - connection.load.sinceMs >= 1000) connection.load = createLoad(nowMs);
    if (connection.isSubscribed) connection.channels?.poll(nowMs);
    else if (nowMs - this.#attemptAtMs > CONNECT_TIMEOUT_MS)
      this.#drop(connection, offline('the broker does not respond'));
  }

  close(): void {
    const connection = this.#connection;
    this.#connection = undefined;
    connection?.client.end(true);
    connection?.client.stream.destroy();
  }

  #connect(nowMs: number): Connection {
    const { host, port, isTls, username, password, ca } = this.#source;
    this.#attemptAtMs = nowMs;
    const client = mqtt.connect({
      protocol: isTls ? 'mqtts' : 'mqtt',
      host,
      port,
      protocolVersion: 4,
      clientId: `greenwave${randomBytes(6).toString('hex')}`,
      clean: true,
      keepalive: KEEPALIVE_S,
      reconnectPeriod: 0,
      // The library's cache of encoded numbers takes 10 MB, and this client hardly writes.
      writeCache: false,
      ...(username !== undefined && { username }),
      ...(password !== undefined && { password }),
      ...(ca !== undefined && { ca }),
    });
    const connection: Connection = { client, isSubscribed: false, load: createLoad(nowMs) };
    const drop = (failure: Failure) => this.#drop(connection, failure);
    client.on('error', (error) => drop(offline(describeNetworkError(error))));
    client.on('close', () => drop(offline('the broker closed the connection')));
    client.on('connect', () => this.#subscribe(connection));
    // Count bytes before they form a message, because the library buffers up to 256 MB for one.
    client.stream.on('data', ({ length }: Buffer) => {
      connection.load.bytes += length;
      if (connection.load.bytes > BYTES_PER_S_MAX)
        drop(erratic(`flooding: more than ${BYTES_PER_S_MAX} bytes per second`));
    });
    client.on('message', (topic, payload, { retain }) => {
      if (connection !== this.#connection || !connection.channels) return;
      const { messages } = connection.load;
      const count = (messages.get(topic) ?? 0) + 1;
      messages.set(topic, count);
      const nowMs = hostClock.now();
      if (count === MESSAGES_PER_TOPIC_PER_S_MAX + 1) {
        const failure = erratic(`flooding: more than ${count - 1} messages per second on ${topic}`);
        connection.channels.failTopic(topic, failure, nowMs + FLOOD_FAILURE_MS);
      }
      connection.channels.receive({ topic, payload, isRetained: retain }, nowMs);
    });
    return connection;
  }

  #subscribe(connection: Connection): void {
    const channels = new MqttChannels(this.#source, this.#channels, hostClock.now());
    connection.channels = channels;
    const pending = new Set(channels.topics());
    // The library fails a whole subscription if the broker refuses one of its topics.
    for (const topic of pending) {
      connection.client.subscribe(topic, { qos: 0 }, (error) => {
        if (error) {
          const failure = offline(`the subscription to ${topic} failed: ${error.message}`);
          channels.failTopic(topic, failure, Number.POSITIVE_INFINITY);
        }
        pending.delete(topic);
        connection.isSubscribed = pending.size === 0;
      });
    }
  }

  #drop(connection: Connection, failure: Failure): void {
    if (connection !== this.#connection) return;
    this.close();
    const nowMs = hostClock.now();
    this.#retryAtMs = nowMs + RECONNECT_DELAY_MS;
    for (const channel of this.#channels) channel.fail(failure, nowMs);
  }
}
