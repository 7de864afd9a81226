/** The charts of a node's machines, generated from their definitions by `npm run docs`. */
import type { Chart } from './chart.ts';
import chartsFile from './charts.json' with { type: 'json' };

export const charts = chartsFile as unknown as readonly Chart[];
