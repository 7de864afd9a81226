/** Generates the table of Prometheus metrics from the exporter's definitions. */
import { controllerMetricTable } from '../../gateways/ntcip/monitoring/controller-metrics.ts';
import { metricTable } from '../../gateways/prometheus/metric-table.ts';

const COMMON_LABELS = ['district', 'node', 'intersection'];

export const metrics = (): string =>
  [
    '| Metric | Additional labels | Description |',
    '|---|---|---|',
    ...Object.entries({ ...metricTable, ...controllerMetricTable }).map(
      ([name, { labels, help }]) => {
        const additional = labels
          .filter((label) => !COMMON_LABELS.includes(label))
          .map((label) => ` \`${label}\``);
        return `| \`${name}\` |${additional.join(',')} | ${help} |`;
      },
    ),
  ].join('\n');
