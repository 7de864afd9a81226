/**
 * Draws a node's lifeline in the sequence diagram: solid while the node is running, and dotted
 * while it is down.
 */
import type { SequenceScene } from './scene.ts';
import type { Frame } from './sequence.tsx';

interface Props {
  readonly node: string;
  readonly scene: SequenceScene;
  readonly frame: Frame;
}

export const Lifeline = ({ node, scene, frame }: Props) => {
  const x = frame.x(node);
  const { rows, initiallyRunning } = scene;
  const changes = scene.presenceChanges.filter((change) => change.node === node);
  const segments = [
    { fromY: 0, isRunning: initiallyRunning.has(node) },
    ...changes.map(({ atMs, isRunning }) => ({ fromY: rows.at(atMs), isRunning })),
  ];
  return (
    <g class="lifeline" data-node={node}>
      {segments.map(({ fromY, isRunning }, k) => (
        <line
          key={`${fromY} ${k}`}
          class={isRunning ? 'there' : 'gone'}
          x1={x}
          x2={x}
          y1={fromY}
          y2={segments[k + 1]?.fromY ?? frame.height}
        />
      ))}
      {changes.map(({ atMs, isRunning }) => (
        <text
          key={`${atMs} ${isRunning}`}
          class={isRunning ? 'begins' : 'ends'}
          x={x}
          y={rows.at(atMs)}
        >
          {isRunning ? '● starts' : '✕ stops'}
        </text>
      ))}
      {scene.marks
        .filter((mark) => mark.node === node)
        .map(({ atMs, text }) => (
          <text key={`${atMs} ${text}`} class="leads" x={x - 7} y={rows.at(atMs) + 16}>
            ★ {text}
          </text>
        ))}
    </g>
  );
};
