/** The last step of a replay: what each intersection's signals showed during the episode. */
import { useRef } from 'preact/hooks';
import { buildShownStrip } from '../../../simulation/traffic/lamp-strip.ts';
import { useSize } from '../../elements/use-size.ts';
import type { Replay } from '../../model/replay/replay.ts';
import type { SignalRecord } from '../../model/replay/signals.ts';
import { formatDelay } from '../../model/wording.ts';
import { ACTUAL_BAR_PX, Hatching, StripBar } from '../time-space/strip-bar.tsx';
import '../time-space/time-space.css';

const INTERSECTIONS_MAX = 6;
const GROUPS_MAX = 3;
const LABEL_PX = 140;
const HEADER_PX = 22;
const LINE_PX = 13;
const ROW_GAP_PX = 8;
const AXIS_PX = 8;

/** Lower ranks are shown first if not all intersections fit. */
const rankOf = ({ findings, lostRole }: SignalRecord): number =>
  lostRole ? 0 : findings.includes('kept') || findings.includes('ran') ? 2 : 1;

/** Chooses the signal groups that changed most often. */
const chooseGroups = ({ changes }: SignalRecord): string[] => {
  const groups = [...new Set(changes.flatMap(({ lamps }) => Object.keys(lamps)))];
  const countStates = (group: string) => new Set(changes.map(({ lamps }) => lamps[group])).size;
  const chosen = groups.toSorted((a, b) => countStates(b) - countStates(a)).slice(0, GROUPS_MAX);
  return groups.filter((group) => chosen.includes(group));
};

const findUnknownMs = ({ changes }: SignalRecord): number =>
  changes.find(({ lamps }) => Object.keys(lamps).length === 0)?.atMs ?? 0;

export const SignalRows = ({ replay }: { replay: Replay }) => {
  const areaRef = useRef<HTMLDivElement>(null);
  const { width } = useSize(areaRef);
  const { signals, steps, episode, untilMs } = replay;
  const range = { fromMs: episode.fromMs, toMs: Math.max(untilMs, episode.fromMs + 1) };
  const x = (ms: number) =>
    LABEL_PX + ((ms - range.fromMs) / (range.toMs - range.fromMs)) * (width - LABEL_PX);
  const chosen = signals.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, INTERSECTIONS_MAX);
  const shown = signals.filter((one) => chosen.includes(one));
  const rowPx = GROUPS_MAX * LINE_PX + ROW_GAP_PX;
  const height = HEADER_PX + shown.length * rowPx;
  const elected = steps.find(({ kind }) => kind === 'elected');
  return (
    <section class="signal-rows" aria-label="Signals during the episode">
      <h2>
        Signals{' '}
        <span class="faint">
          {shown.length < signals.length && `${shown.length} of ${signals.length} intersections. `}
          Each line is one signal group over time.
        </span>
      </h2>
      <div ref={areaRef}>
        {width > 0 && (
          <svg aria-hidden="true" width={width} height={height + AXIS_PX}>
            <Hatching />
            {['start', 'middle', 'end'].map((anchor, k) => {
              const elapsedMs = (k * (range.toMs - range.fromMs)) / 2;
              return (
                <text
                  key={anchor}
                  class={`axis ${anchor}`}
                  x={x(range.fromMs + elapsedMs)}
                  y={height + 4}
                >
                  {k === 0 ? '0 s' : `+${formatDelay(elapsedMs)}`}
                </text>
              );
            })}
            {shown.map((record, row) => (
              <g key={record.intersection} transform={`translate(0 ${HEADER_PX + row * rowPx})`}>
                <line class="rule" x2={width} y1="-2" y2="-2" />
                <text class="name" y="14">
                  {record.intersection}
                </text>
                <text class={record.lostRole ? 'lost' : 'axis'} y="28">
                  {record.nodes[0]} {record.lostRole && `is ${record.lostRole}`}
                </text>
                {chooseGroups(record).map((group, k) => (
                  <g key={group} transform={`translate(0 ${3 + k * LINE_PX})`}>
                    <text class="axis end" x={LABEL_PX - 6} y={ACTUAL_BAR_PX}>
                      {group}
                    </text>
                    <StripBar
                      shown={buildShownStrip(record.changes, [group], range)}
                      planned={[]}
                      x={x}
                      y={0}
                      isUp
                    />
                  </g>
                ))}
                {record.findings.includes('unknown') && (
                  <text class="axis" x={x(findUnknownMs(record)) + 6} y="22">
                    ? not known
                  </text>
                )}
              </g>
            ))}
            {elected && (
              <g class="marker" transform={`translate(${x(elected.atMs)} 0)`}>
                <line y1="2" y2={height - ROW_GAP_PX} />
                <text x="5" y="12">
                  new leader, +{formatDelay(elected.atMs - range.fromMs)}
                </text>
              </g>
            )}
          </svg>
        )}
      </div>
      <ul class="strip-legend" aria-hidden="true">
        {Object.entries({
          full: 'green',
          hollow: 'green, must yield',
          hatched: 'amber',
          line: 'red',
          broken: 'flashing or dark',
        }).map(([key, text]) => (
          <li key={key}>
            <span class={`key ${key}`} /> {text}
          </li>
        ))}
      </ul>
    </section>
  );
};
