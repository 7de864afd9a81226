/** Reads every replay of a journal as the page shows it, for the oracle. */
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { type DistrictView, roleOf } from '../../../visualizer/model/district-view.ts';
import { History } from '../../../visualizer/model/history.ts';
import { describeCell } from '../../../visualizer/model/log-cells.ts';
import { listEpisodes, type Replay, readReplay } from '../../../visualizer/model/replay/replay.ts';
import type { JournalSnapshot } from '../../../visualizer/model/snapshot.ts';
import { charts } from '../../../visualizer/views/statecharts/all-charts.ts';
import type { Chart } from '../../../visualizer/views/statecharts/chart.ts';
import { describeCause, findLastStep } from '../../../visualizer/views/statecharts/last-step.ts';
import { findUntruths, type ShownReplay } from './oracle.ts';

/** On a busy host, the lines of one transition have been seen to be 300 ms apart. */
export const PROCESS_SLACK_MS = 500;

const election = charts.find(({ name }) => name === 'election') as Chart;
/** The history of each replay, in which the Statecharts view looks for causes. */
const histories = new WeakMap<Replay, History>();

const showTransition = (replay: Replay, district: DistrictView, node: string) => {
  const history = histories.get(replay);
  const step = history && findLastStep(election, node, { district, history });
  const view = district.nodes.get(node);
  const lineCause = view?.steps['election']?.cause;
  return step && { ...step, cause: describeCause(step), lineCause, term: view?.term };
};

export const showReplay = (replay: Replay): ShownReplay => ({
  title: replay.episode.title,
  frames: replay.steps.map(({ text, atMs, district, events = [] }) => {
    const nodes = [...district.nodes.values()];
    const length = Math.max(0, ...nodes.map((node) => node.log?.last ?? node.commit));
    return {
      text,
      atMs,
      proof: events.map(({ line }) => line),
      nodes: nodes.map((node) => ({
        node: node.node,
        cluster: node.group,
        role: roleOf(node),
        term: node.term,
        cells: Array.from({ length }, (_, k) => describeCell(district, node, k + 1)),
        transition: showTransition(replay, district, node.node),
      })),
    };
  }),
});

export const listReplays = (opening: JournalSnapshot, lines: readonly JournalLine[]): Replay[] => {
  const history = new History({ ...opening, lines });
  const replays = listEpisodes(history).map((episode) => readReplay(history, episode));
  for (const replay of replays) histories.set(replay, history);
  return replays;
};

/** Returns what is untrue in the replays of a journal. */
export const judgeReplays = (
  replays: readonly Replay[],
  lines: readonly JournalLine[],
  slackMs = 0,
): string[] => {
  const journal = { lines: lines.toSorted((a, b) => a.t - b.t), slackMs };
  return replays.flatMap((replay) => findUntruths(showReplay(replay), journal));
};
