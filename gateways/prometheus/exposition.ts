/**
 * Formats the metrics of a host in the Prometheus text exposition format. A new registry is created
 * for each scrape, so that no stale series remain for removed peers or cleared alarms.
 */
import { Counter, Gauge, Registry } from '@prometheus-io/client';
import type { HostReading } from './host-reader.ts';
import { metricTable } from './metric-table.ts';

export const CONTENT_TYPE = Registry.PROMETHEUS_CONTENT_TYPE;

export const exposition = (host: HostReading): Promise<string> => {
  const registry = new Registry();
  for (const [name, { kind, help, labels, collect }] of Object.entries(metricTable)) {
    const options = { name, help, labelNames: labels, registers: [registry] };
    const metric = kind === 'counter' ? new Counter(options) : new Gauge(options);
    for (const [sampleLabels, value] of collect(host)) metric.inc(sampleLabels, value);
  }
  return registry.metrics();
};
