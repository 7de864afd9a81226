/**
 * Exchanges platoon forecasts with neighbouring districts. Connects
 * `gateways/city/border-forecasts.ts` to the district's observer, the host's clock and the NATS
 * server. Forecasts are fire-and-forget: they are neither stored nor acknowledged.
 */
import type { NatsConnection, Subscription } from '@nats-io/transport-node';
import type { GreenwaveNode } from '../../../actors/district/node/node.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { BorderForecasts } from '../border-forecasts.ts';
import { encodeJson } from '../messages.ts';
import { subjectsOf, toSubjectToken } from '../subjects.ts';

interface ExchangeOptions {
  readonly district: District;
  /** The observer through which the gateway receives the district's messages. */
  readonly node: GreenwaveNode;
  readonly connection: NatsConnection;
}

/**
 * Starts exchanging platoon forecasts with neighbouring districts. Returns a function that stops
 * the exchange.
 */
export const exchangePlatoons = ({ district, node, connection }: ExchangeOptions): (() => void) => {
  const forecasts = new BorderForecasts(district);
  const ownSubjects = subjectsOf(toSubjectToken(district.name));
  let isClosed = false;
  node.watch((emitted) => {
    // The cast is safe because this callback also receives all events on the event bus, including
    // messages from other nodes.
    const event = emitted as BusEvent;
    if (event.type !== 'arrivals.forecast' || isClosed || connection.isClosed()) return;
    for (const { district: to, message } of forecasts.exportForecast(event, Date.now())) {
      connection.publish(ownSubjects.platoons(to), encodeJson(message));
    }
  });
  const subscriptions = forecasts.districts.map((from): Subscription => {
    const subject = subjectsOf(toSubjectToken(from)).platoons(district.name);
    return connection.subscribe(subject, {
      callback: (_, { data }) => {
        const forecast = forecasts.importForecast(data, from, Date.now());
        if (forecast) node.tell(forecast);
      },
    });
  });
  return () => {
    isClosed = true;
    for (const one of subscriptions) one.unsubscribe();
  };
};
