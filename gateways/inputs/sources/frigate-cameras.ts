/**
 * Frigate's availability and heartbeat describe its server, which keeps the last count of a dead
 * camera. A zone's topic does not tell its camera, so a channel that does not name one in its own
 * `availabilityTopic` depends on all cameras of the server.
 */
import type { MqttAddress } from '../wiring/wiring.ts';

/** Returns the topic filter for the status of all cameras, if a channel depends on them. */
export const findCameraFilter = ({
  source,
  topic,
  availabilityTopic,
}: MqttAddress): string | undefined => {
  const [, prefix = 'frigate'] = /^(.+)\/stats$/.exec(source.heartbeatTopic ?? '') ?? [];
  const isFrigate = prefix === 'frigate' || source.availabilityTopic === `${prefix}/available`;
  const hasCamera =
    availabilityTopic !== undefined || toCameraFilter(source.availabilityTopic ?? '') !== undefined;
  return isFrigate && !hasCamera && topic.startsWith(`${prefix}/`)
    ? `${prefix}/+/status/detect`
    : undefined;
};

/** Returns the filter that matches a topic, if that is the status of a camera. */
export const toCameraFilter = (topic: string): string | undefined => {
  const [, prefix] = /^(.+)\/[\w-]+\/status\/detect$/.exec(topic) ?? [];
  return prefix && `${prefix}/+/status/detect`;
};
