/**
 * Shows the end of each node's log as a row of entries. In a large cluster, the learners whose logs
 * look the same share a row.
 */
import { useRef } from 'preact/hooks';
import { roleSymbolOf } from '../../elements/badge.ts';
import { useSize } from '../../elements/use-size.ts';
import { indexClusterViews, listClusters, logOf } from '../../model/clusters.ts';
import {
  type DistrictView,
  isVoter,
  listLeaders,
  listNodesById,
  type NodeView,
} from '../../model/district-view.ts';
import { formatEntry } from '../../model/entry-text.ts';
import { countMissingEntries, describeCell, type LogCell } from '../../model/log-cells.ts';
import type { Replay } from '../../model/replay/replay.ts';
import type { Step } from '../../model/replay/step.ts';
import { formatIds } from '../../model/wording.ts';

/** With more nodes than this, learners share rows. */
const SEPARATE_ROWS_MAX = 9;
const COLUMN_PX = 31;
/** The width of the columns with the node's name and its status. */
const LABELS_PX = 150;
const COLUMNS = { min: 4, max: 14 };
/** The columns move by this many entries at a time, so that they mostly stand still. */
const SCROLL_ENTRIES = 3;
const EXPLAINED_ENTRIES = 3;
/** The number of colours that tell neighbouring terms apart. */
const TERM_COLOURS = 4;

const STATUS_TEXTS = {
  committed: 'committed',
  stored: 'on disk, not committed',
  appended: 'not yet on disk',
  unknown: 'unknown',
} as const;

interface Row {
  readonly nodes: NodeView[];
  readonly cells: readonly LogCell[];
  readonly status: string;
}

/** `district` has only the node's cluster. */
const describeStatus = (district: DistrictView, node: NodeView): string => {
  const commit = Math.max(...[...district.nodes.values()].map((one) => one.commit));
  if (node.standing === 'down') return node.log ? 'as last seen' : 'down';
  if (node.standing === 'unknown') return 'unknown';
  if (!node.log) return commit > node.commit ? `commit ${commit - node.commit} behind` : '';
  const missing = countMissingEntries(district, node.log, commit);
  return missing > 0 ? `${missing} behind` : '';
};

const listRows = (district: DistrictView, indices: readonly number[]): Row[] => {
  const nodes = listNodesById(district);
  const clusters = listClusters(district);
  const clusterOf = indexClusterViews(district);
  const rows = new Map<string, Row>();
  const isSeparate = (node: NodeView) =>
    nodes.length <= SEPARATE_ROWS_MAX || isVoter(district, node);
  for (const node of nodes.toSorted((a, b) => Number(isSeparate(b)) - Number(isSeparate(a)))) {
    const cells = indices.map((index) => describeCell(district, node, index));
    const isApart = clusters.slice(1).some(({ name }) => name === node.group);
    const status = describeStatus(clusterOf(node), node) || (isApart ? 'other cluster' : '');
    const key = JSON.stringify(isSeparate(node) ? node.node : [cells, status]);
    const row = rows.get(key) ?? { nodes: [], cells, status };
    row.nodes.push(node);
    rows.set(key, row);
  }
  return [...rows.values()];
};

const findLastIndex = ({ nodes }: DistrictView): number =>
  Math.max(0, ...[...nodes.values()].map((node) => node.log?.last ?? node.commit));

/** Returns the latest entries, including those that a step shows on the way to their commit. */
const listExplainedEntries = ({ district, replay, step }: Props): DistrictView['log'] => {
  const cluster = step?.events?.at(-1)?.cluster ?? listClusters(district)[0]?.name;
  const log = logOf(district, cluster);
  const lastIndex = log.at(-1)?.index ?? 0;
  const shown = step?.events?.flatMap(({ entries = [] }) => entries) ?? [];
  const coming = logOf(replay?.steps.at(-1)?.district ?? district, cluster).filter(
    ({ index, term }) =>
      index > lastIndex && shown.some((one) => one.index === index && one.term === term),
  );
  return [...log, ...coming].slice(-EXPLAINED_ENTRIES);
};

interface Props {
  readonly district: DistrictView;
  readonly replay: Replay | undefined;
  readonly step: Step | undefined;
}

export const LogRows = ({ district, replay, step }: Props) => {
  const sectionRef = useRef<HTMLElement>(null);
  const { width } = useSize(sectionRef);
  const count = Math.min(
    COLUMNS.max,
    Math.max(COLUMNS.min, Math.floor((width - LABELS_PX) / COLUMN_PX)),
  );
  const clusterOf = indexClusterViews(district);
  const last = findLastIndex(district);
  // A replay leaves room for the entries to come, so that its columns stand still.
  const lasts = replay?.steps.map((one) => findLastIndex(one.district));
  const planned = lasts
    ? Math.min(Math.max(...lasts), (lasts[0] ?? 0) + count - 1)
    : Math.ceil(last / SCROLL_ENTRIES) * SCROLL_ENTRIES;
  const end = Math.max(count, last, planned);
  const indices = Array.from({ length: count }, (_, k) => end - count + 1 + k);
  const isCurrent = (index: number) => step?.entries?.includes(index) === true;
  return (
    <section ref={sectionRef} class="log-rows" aria-label="Logs of the nodes">
      <h2>
        Logs <span class="faint">Each box is an entry. Number and colour show its term.</span>
      </h2>
      <table>
        <thead>
          <tr>
            <th scope="col">entry</th>
            {indices.map((index) => (
              <th key={index} scope="col" data-current={isCurrent(index)}>
                {index}
              </th>
            ))}
            <th scope="col">
              <span class="unseen">Status</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {listRows(district, indices).map(({ nodes, cells, status }) => {
            const [first] = nodes;
            if (!first) return null;
            const symbol =
              listLeaders(clusterOf(first)).includes(first) || first.standing === 'down'
                ? `${roleSymbolOf(first)} `
                : '';
            return (
              <tr key={first.node} data-log={first.node} data-standing={first.standing}>
                <th scope="row" title={formatIds(nodes.map(({ node }) => node))}>
                  {nodes.length > 1 ? `${nodes.length} learners` : `${symbol}${first.node}`}
                </th>
                {cells.map((cell, k) => {
                  const index = indices[k] ?? 0;
                  return (
                    <td key={index} data-index={index} data-current={isCurrent(index)}>
                      {index <= last && <Entry {...cell} />}
                    </td>
                  );
                })}
                <td class="log-status">{status}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
      <ul class="picture-legend" aria-hidden="true">
        {Object.entries(STATUS_TEXTS).map(([status, text]) => (
          <li key={status}>
            <span class="entry" data-status={status}>
              {status === 'unknown' && '?'}
            </span>{' '}
            {text}
          </li>
        ))}
      </ul>
      <ol class="entry-meanings" aria-label="Latest entries">
        {listExplainedEntries({ district, replay, step }).map((entry) => (
          <li key={entry.index} data-current={isCurrent(entry.index)}>
            <b>entry {entry.index}</b> {formatEntry(entry, logOf(district, entry.cluster))}
          </li>
        ))}
      </ol>
    </section>
  );
};

const Entry = ({ status, term }: LogCell) => {
  if (status === 'absent') return null;
  const description = `${term === undefined ? '' : `term ${term}, `}${STATUS_TEXTS[status]}`;
  return (
    <span
      class="entry"
      role="img"
      aria-label={description}
      title={description}
      data-status={status}
      data-colour={term === undefined ? undefined : term % TERM_COLOURS}
    >
      {term ?? '?'}
    </span>
  );
};
