/**
 * Draws a node's lifeline in the sequence diagram: solid while the node is running, and dotted
 * while it is down.
 */
import type { Annotation } from './rows.ts';
import type { SequenceScene } from './scene.ts';

interface Props {
  readonly node: string;
  readonly scene: SequenceScene;
}

export const Lifeline = ({ node, scene }: Props) => {
  const { frame, rows, initiallyRunning } = scene;
  const x = frame.x(node);
  const yOf = (annotation: Annotation) => rows.annotationY.get(annotation) ?? 0;
  const changes = scene.presenceChanges.filter((change) => change.node === node);
  const segments = [
    { fromY: 0, isRunning: initiallyRunning.has(node) },
    ...changes.map((change) => ({ fromY: yOf(change), isRunning: change.isRunning })),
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
          y2={segments[k + 1]?.fromY ?? rows.height}
        />
      ))}
      {changes.map((change) => (
        <text
          key={yOf(change)}
          class={change.isRunning ? 'begins' : 'ends'}
          x={x}
          y={yOf(change) + 3}
        >
          {change.isRunning ? '● starts' : '✕ down'}
        </text>
      ))}
      {scene.marks
        .filter((mark) => mark.node === node)
        .map((mark) => (
          <text key={yOf(mark)} class="leads" x={x} y={yOf(mark) + 3}>
            ★ {mark.text}
          </text>
        ))}
    </g>
  );
};
