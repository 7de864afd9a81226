/**
 * Applies the messages of one MQTT connection to its channels. A device publishes only changes, so
 * the last value of each topic is kept and sampled like a pin, as long as the device is known to
 * work. This file has no I/O; `mqtt-source.ts` holds the connection.
 */

import type { MqttAddress, MqttSource } from '../wiring/wiring.ts';
import { type Channel, type Failure, NO_VALUE } from './channel.ts';
import { findCameraFilter, toCameraFilter } from './frigate-cameras.ts';
import { erratic, offline, parseValue, VALUE_BYTES_MAX } from './source.ts';

export interface Message {
  readonly topic: string;
  readonly payload: Buffer;
  /** True if the broker replays a stored message, whose age is unknown. */
  readonly isRetained: boolean;
}

interface Subscriber {
  readonly channel: Channel<MqttAddress>;
  /** All topics that the channel needs, and those among them that must say `online`. */
  readonly topics: readonly string[];
  readonly availabilityTopics: readonly string[];
  readonly cameraFilter: string | undefined;
  readonly offlineCameras: Set<string>;
  /** The kind of the last message with a value. */
  received?: 'retained' | 'live';
  value?: number | Failure | undefined;
  moving?: number | Failure | undefined;
}

const ONLINE = /^\s*(online|on|true|1|\{\s*"state"\s*:\s*"online"\s*\})\s*$/i;
const OFFLINE_CAMERAS_MAX = 256;

const isContact = ({ wiring }: Channel): boolean => 'group' in wiring.sensor;

const createSubscriber = (channel: Channel<MqttAddress>): Subscriber => {
  const { address } = channel.wiring;
  const { source, topic, movingTopic } = address;
  const availabilityTopics = [source, address].flatMap((one) => one.availabilityTopic ?? []);
  return {
    channel,
    topics: [...availabilityTopics, source.heartbeatTopic, topic, movingTopic].flatMap(
      (one) => one ?? [],
    ),
    availabilityTopics,
    cameraFilter: findCameraFilter(address),
    offlineCameras: new Set(),
  };
};

const forgetValues = (subscriber: Subscriber): void => {
  subscriber.value = undefined;
  subscriber.moving = undefined;
};

export class MqttChannels {
  readonly #source: MqttSource;
  readonly #subscribers: readonly Subscriber[];
  readonly #connectedAtMs: number;
  readonly #isOnline = new Map<string, boolean>();
  readonly #failedTopics = new Map<string, { failure: Failure; untilMs: number }>();
  #heartbeatAtMs: number | undefined;

  constructor(source: MqttSource, channels: readonly Channel<MqttAddress>[], nowMs: number) {
    this.#source = source;
    this.#subscribers = channels.map(createSubscriber);
    this.#connectedAtMs = nowMs;
  }

  topics(): string[] {
    return [
      ...new Set(
        this.#subscribers.flatMap(({ topics, cameraFilter }) => topics.concat(cameraFilter ?? [])),
      ),
    ];
  }

  /** Fails the channels that need a topic, and no others. */
  failTopic(topic: string, failure: Failure, untilMs: number): void {
    if (this.topics().includes(topic)) this.#failedTopics.set(topic, { failure, untilMs });
  }

  receive(message: Message, nowMs: number): void {
    const { topic, isRetained } = message;
    if (topic === this.#source.heartbeatTopic && !isRetained) this.#heartbeatAtMs = nowMs;
    const filter = toCameraFilter(topic);
    for (const subscriber of this.#subscribers) {
      const { address } = subscriber.channel.wiring;
      if (subscriber.availabilityTopics.includes(topic)) this.#setAvailability(subscriber, message);
      if (filter && filter === subscriber.cameraFilter) this.#setCameraStatus(subscriber, message);
      if (topic === address.topic || topic === address.movingTopic)
        this.#setValue(subscriber, message, nowMs);
    }
  }

  poll(nowMs: number): void {
    for (const subscriber of this.#subscribers) this.#sample(subscriber, nowMs);
  }

  #setValue(subscriber: Subscriber, { topic, payload, isRetained }: Message, nowMs: number): void {
    const { channel } = subscriber;
    const value = parseValue(payload, channel);
    const isOff = typeof value === 'number' && channel.interpret(value) === 0;
    // Confirm the previous value first, so that debouncing sees how long it lasted.
    if (subscriber.value !== undefined) this.#sample(subscriber, nowMs);
    subscriber.received = isRetained ? 'retained' : 'live';
    if (isRetained && isContact(channel) && !isOff) return;
    if (!isRetained) channel.recordActivity(nowMs);
    subscriber[topic === channel.wiring.address.topic ? 'value' : 'moving'] = value;
    this.#sample(subscriber, nowMs);
  }

  #setAvailability(subscriber: Subscriber, { topic, payload }: Message): void {
    const isOnline = ONLINE.test(payload.toString('utf8', 0, VALUE_BYTES_MAX));
    this.#isOnline.set(topic, isOnline);
    if (!isOnline) forgetValues(subscriber);
  }

  #setCameraStatus(subscriber: Subscriber, { topic, payload }: Message): void {
    const { offlineCameras } = subscriber;
    if (ONLINE.test(payload.toString('utf8', 0, VALUE_BYTES_MAX))) offlineCameras.delete(topic);
    else if (offlineCameras.size < OFFLINE_CAMERAS_MAX) offlineCameras.add(topic);
    if (offlineCameras.size > 0) forgetValues(subscriber);
  }

  #findFailure(
    { topics, offlineCameras: [camera] }: Subscriber,
    nowMs: number,
  ): Failure | undefined {
    for (const topic of topics) {
      const failed = this.#failedTopics.get(topic);
      if (failed && nowMs < failed.untilMs) return failed.failure;
      if (this.#isOnline.get(topic) === false) return offline(`${topic} reports offline`);
    }
    if (camera !== undefined)
      return offline(
        `${camera} reports offline; if that is another camera, set the channel’s availabilityTopic`,
      );
    const { heartbeatTopic, heartbeatTimeoutMs } = this.#source;
    const isLate = nowMs - (this.#heartbeatAtMs ?? this.#connectedAtMs) > heartbeatTimeoutMs;
    return heartbeatTopic !== undefined && isLate
      ? offline(`no heartbeat for ${heartbeatTimeoutMs / 1000} s`)
      : undefined;
  }

  /** Returns a topic whose first message is needed to know that the device exists. */
  #findAwaitedTopic({ channel, availabilityTopics, received }: Subscriber): string | undefined {
    const { heartbeatTopic } = this.#source;
    const silent = availabilityTopics.find((topic) => !this.#isOnline.has(topic));
    if (silent !== undefined || received === 'live') return silent;
    if (heartbeatTopic !== undefined)
      return this.#heartbeatAtMs === undefined ? heartbeatTopic : undefined;
    const isUnseen = isContact(channel) && availabilityTopics.length === 0 && !received;
    return isUnseen ? channel.wiring.address.topic : undefined;
  }

  #sample(subscriber: Subscriber, nowMs: number): void {
    const { channel, value, moving } = subscriber;
    const failure = this.#findFailure(subscriber, nowMs);
    const awaited = this.#findAwaitedTopic(subscriber);
    // A press or a preemption must not take effect later, when the device returns.
    if ((failure || awaited) && isContact(channel)) forgetValues(subscriber);
    if (failure) channel.fail(failure, nowMs);
    else if (awaited) channel.markPending(`no message on ${awaited}`, nowMs);
    else if (typeof value === 'object') channel.fail(value, nowMs);
    else if (typeof moving === 'object')
      channel.fail(erratic(`moving count: ${moving.reason}`), nowMs);
    else if (value !== undefined) {
      channel.moving = moving;
      channel.sample(value, nowMs);
    } else if (isContact(channel)) channel.assumeOff(nowMs);
    else channel.markPending(NO_VALUE, nowMs);
  }
}
