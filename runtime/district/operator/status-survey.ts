/**
 * Collects what the nodes on the local network report about themselves, without joining their
 * cluster.
 */

import { setTimeout as wait } from 'node:timers/promises';
import { realClock } from '../../../actors/bus/clock.ts';
import { PROTOCOL_VERSION } from '../../../protocol/cluster/codec.ts';
import type { Only } from '../../../protocol/cluster/event.ts';
import { contractDigest } from '../../../protocol/cluster/timing.ts';
import type { Message } from '../../../protocol/district/events/messages.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { udpTcp } from '../../../transport/sockets/udp-tcp.ts';
import type { Port } from '../../../transport/transport.ts';
import { OperatorError } from '../../files/operator-error.ts';
import { onStopSignal } from '../../io/process-io.ts';
import {
  formatSilenceAdvice,
  INSECURE_WARNING,
  isInsecure,
  type KeyOptions,
  loadKeyring,
} from '../../keys/keyring.ts';
import type { NetworkOptions } from '../../network-options.ts';
import type { ReceivedStatuses } from './received-statuses.ts';
import { StatusListener } from './status-listener.ts';
import { findSurveyWarnings } from './status-warnings.ts';
import { isSurveyComplete } from './survey-completion.ts';

/**
 * Signal forecasts are requested this long before the listening period ends, so that they are still
 * up to date when printed.
 */
const FORECAST_LEAD_MS = 500;
/** A request is one datagram. It can be lost or late, or arrive before its sender is authenticated. */
const REPORT_RETRIES_MAX = 6;
/** On a narrow link, the survey goes on while responses keep arriving, for at most this long. */
const LATE_RESPONSES_MS_MAX = 60_000;
/** The pause between the requests for late responses. */
const LATE_REQUEST_INTERVAL_MS = 2_000;
/** A survey that may end early listens for this many heartbeats before it asks for the forecasts. */
const HEARTBEATS_MIN = 3;
const POLL_INTERVAL_MS = 50;
const DISTRICTS_MAX = 8;

export interface Survey {
  readonly received: ReceivedStatuses;
  readonly warnings: readonly string[];
  /** Descriptions of the rejected messages, with the reasons. */
  readonly rejections: readonly string[];
  /** Names a cause that lies in the key, in case no node has responded. */
  readonly silenceAdvice?: string;
}

export interface SurveyOptions extends KeyOptions, NetworkOptions {
  readonly forMs: number;
}

/**
 * Creates the request that makes all nodes announce themselves to `port`. It comes from an
 * `observer`, so that they do not add it to their member lists.
 */
export const createSurveyRequest = (
  { name, timing, discovery }: District,
  port: Port,
): Only<Message, 'membership.announce'> => ({
  type: 'membership.announce',
  district: name,
  ...port.address,
  store: `status-${process.pid}`,
  phase: 'observer',
  asks: true,
  versions: [PROTOCOL_VERSION, PROTOCOL_VERSION],
  contract: contractDigest({ timing, discovery }),
  term: 0,
  alarms: true,
});

/** Starts listening. The caller sends the request and closes the port. */
export const openSurvey = async (district: District, options: KeyOptions & NetworkOptions) => {
  const { name, discovery } = district;
  const { interface: address, peers } = options;
  const keyring = loadKeyring(name, address, options);
  const listener = new StatusListener(name, keyring);
  const transport = udpTcp({ discovery, interface: address, peers, keys: keyring });
  const port = await transport.open(listener).catch((error: Error) => {
    throw new OperatorError(error.message);
  });
  return { listener, port, keyring, request: createSurveyRequest(district, port) };
};

/**
 * Asks all nodes to send their discovery announcements and signal forecasts. Collects the responses
 * for `forMs` milliseconds, or until the process is interrupted. It then asks again while a node has
 * not reported its alarms, because a missing report would look like the absence of alarms. With
 * `asksAll`, it also asks every other district that it hears. With `mayEndEarly`, it ends as soon as
 * it knows the whole district (`survey-completion.ts`).
 */
export const surveyNodes = async (
  district: District,
  options: SurveyOptions & { readonly asksAll?: boolean; readonly mayEndEarly?: boolean },
): Promise<Survey> => {
  const { listener, port, keyring, request } = await openSurvey(district, options);
  let isStopped = false;
  onStopSignal(() => {
    isStopped = true;
  });
  const ask = async (
    messages: readonly (typeof request)[],
    waitMs: number,
    isDone = () => false,
  ) => {
    if (isStopped) return;
    for (const message of messages) listener.sendRequest(port, message);
    const untilMs = realClock.now() + waitMs;
    while (!isStopped && !isDone() && realClock.now() < untilMs)
      await wait(Math.min(POLL_INTERVAL_MS, untilMs - realClock.now()));
  };
  const reportRequest = { ...request, asks: false, forecast: true };
  const { received } = listener;
  const listReportRequests = () => {
    const heard = [...received.nodes.values()].flatMap(({ announce }) => announce ?? []);
    const others = new Map(heard.map((one) => [one.district, one.contract]));
    others.delete(district.name);
    const asked = options.asksAll ? [...others].slice(0, DISTRICTS_MAX) : [];
    return [
      ...asked.map(([district, contract]) => ({ ...reportRequest, district, contract })),
      reportRequest,
    ];
  };
  const listUnanswered = () =>
    listReportRequests().filter((one) => received.listUnreported(one.district).length > 0);
  const startMs = realClock.now();
  const elapsedMs = () => realClock.now() - startMs;
  const isComplete = () =>
    options.mayEndEarly === true &&
    elapsedMs() >= HEARTBEATS_MIN * district.timing.beatMs &&
    !listener.hasUnprovenSenders &&
    listener.rejections().length === 0 &&
    isSurveyComplete(received, district);
  const listeningMs = options.forMs - FORECAST_LEAD_MS;
  const askForForecasts = () =>
    ask(listReportRequests(), Math.min(options.forMs, FORECAST_LEAD_MS));
  await ask([request], listeningMs, isComplete);
  await askForForecasts();
  if (!isComplete() && elapsedMs() < options.forMs - POLL_INTERVAL_MS) {
    await ask([], listeningMs - elapsedMs());
    await askForForecasts();
  }
  const isReporting = () => realClock.now() - received.arrivals.latestAtMs < FORECAST_LEAD_MS;
  for (let retry = 0; retry < REPORT_RETRIES_MAX && listUnanswered().length > 0; retry += 1)
    await ask(isReporting() ? [] : listUnanswered(), FORECAST_LEAD_MS);
  const isOwing = (node: string) => {
    const { announce, beat } = received.nodes.get(node) ?? {};
    return !announce && beat !== undefined;
  };
  const awaitsResponses = () =>
    received.arrivals.isUnderWay() &&
    (listUnanswered().length > 0 ||
      listener.hasUnprovenSenders ||
      district.intersections.flatMap(nodesOf).some(isOwing));
  while (!isStopped && awaitsResponses() && elapsedMs() < options.forMs + LATE_RESPONSES_MS_MAX)
    await ask(
      isReporting() ? [] : listReportRequests(),
      LATE_REQUEST_INTERVAL_MS,
      () => !awaitsResponses(),
    );
  listener.close();
  await port.close();
  const warnings = [
    ...(isInsecure(options.interface, options) ? [INSECURE_WARNING] : []),
    ...findSurveyWarnings(
      received,
      options.asksAll ? undefined : district.name,
      district.timing.beatMs,
    ),
  ];
  const silenceAdvice = formatSilenceAdvice(keyring).trim();
  return { received, warnings, rejections: listener.rejections(), silenceAdvice };
};
