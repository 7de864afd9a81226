/** One node of the cluster drawing, with its role, its term and its opinion of the leader. */
import { roleSymbolOf } from '../../elements/badge.ts';
import { isRunning, type NodeView, roleOf } from '../../model/district-view.ts';
import type { Place } from './layout.ts';

interface Props {
  readonly node: NodeView;
  readonly role: string;
  readonly place: Place;
  readonly isVoter: boolean;
  /** True if the node believes that it leads, while another leads a later term. */
  readonly isOutdated: boolean;
  /** True if the node has a part in a violated invariant. */
  readonly isViolating: boolean;
  readonly isSelected: boolean;
  /** The node's suspicion of its leader, if known, and the level at which it gives the leader up. */
  readonly phi: number | undefined;
  readonly phiMax: number;
  /** What the node does in the current step of a replay. */
  readonly tag: string | undefined;
  readonly onSelect: () => void;
}

const describeOpinion = (node: NodeView, { phi, phiMax }: Props) => {
  const { leader, lostLeader = '' } = node;
  if (node.standing !== 'up' || leader === node.node) return undefined;
  if (leader !== undefined) {
    const level = phi === undefined ? '?' : Math.min(phi, 99).toFixed(phi < 10 ? 1 : 0);
    return { text: `trusts ${leader}, φ ${level}`, share: Math.min(1, (phi ?? 0) / phiMax) };
  }
  const isSuspected =
    node.view.get(lostLeader)?.suspected !== undefined ||
    node.departures.get(lostLeader)?.hasFailed === true;
  return isSuspected
    ? { text: `suspects ${lostLeader}`, share: 1 }
    : { text: 'no leader', share: 0 };
};

export const NodeCard = (props: Props) => {
  const { node, role, place, isVoter, isViolating, isSelected, onSelect } = props;
  const tag = props.tag ?? (isViolating ? 'violation' : undefined);
  const { x, y, width, height, isSmall } = place;
  const term = isRunning(node) ? `term ${node.term}` : '';
  const opinion = describeOpinion(node, props);
  const details = [role, term, opinion?.text, tag].filter(Boolean).join(', ');
  return (
    <button
      type="button"
      class={isSmall ? 'node-card small' : 'node-card'}
      style={{
        width: `${width}px`,
        height: `${height}px`,
        translate: `${x - width / 2}px ${y - height / 2}px`,
      }}
      title={`${node.node}: ${details}`}
      aria-pressed={isSelected}
      data-card={node.node}
      data-look={
        props.isOutdated ? 'outdated' : node.standing === 'stalled' ? 'suspended' : roleOf(node)
      }
      data-voter={isVoter}
      data-violating={isViolating}
      data-acting={tag !== undefined}
      onClick={onSelect}
    >
      <span class="card-name">
        <b>
          {isSmall || ['leader', 'down'].includes(role) ? roleSymbolOf(node) : ''} {node.node}
        </b>
        {!isSmall && term}
      </span>
      {isSmall ? <span class="unseen">{details}</span> : <span class="card-role">{role}</span>}
      {!isSmall && opinion && (
        <span class="card-opinion" data-suspects={opinion.share === 1}>
          {opinion.text}
          <span class="card-meter" style={{ scale: `${opinion.share} 1` }} />
        </span>
      )}
      {!isSmall && tag !== undefined && <span class="card-tag">{tag}</span>}
    </button>
  );
};
