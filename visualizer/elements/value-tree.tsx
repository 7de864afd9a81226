/**
 * Shows a context or an event as a folding tree, and marks what differs from an earlier value. A
 * branch with a change is unfolded, unless the user has folded it.
 */
import { useMemo, useState } from 'preact/hooks';
import { markChanges, readValue, summarise, type ValueNode } from '../model/value-comparison.ts';
import './value-tree.css';

/** A branch shows this many entries at first, and as many of its further changes. */
const ENTRIES_SHOWN = 50;
/** Of several changed branches, only the first are unfolded. A sorted list changes all its items. */
const CHANGES_UNFOLDED = 5;
/** A longer text is folded, so that the fields after it stay in view. */
const TEXT_CHARS_SHOWN = 300;
const CHANGE_LABELS = {
  added: 'added',
  removed: 'removed',
  replaced: 'changed',
  inside: 'changed inside',
};

interface Props {
  readonly json: string;
  readonly previousJson?: string | undefined;
}

export const ValueTree = ({ json, previousJson }: Props) => {
  const root = useMemo(() => {
    const current = readValue(JSON.parse(json));
    const isSame = previousJson === undefined || previousJson === json;
    return isSame ? current : markChanges(current, readValue(JSON.parse(previousJson)));
  }, [json, previousJson]);
  const hasEntries = (root.children?.length ?? 0) + root.omittedCount > 0;
  return (
    <div class="value-tree">
      {(root.text !== '' || !hasEntries) && (
        <p data-change={root.change}>
          <Value node={root} />
        </p>
      )}
      {hasEntries && <Entries node={root.text === '' ? putPlainValuesFirst(root) : root} />}
    </div>
  );
};

/** Short values, such as the term and the vote, then stay in view when a branch is unfolded. */
const putPlainValuesFirst = (node: ValueNode): ValueNode => ({
  ...node,
  children: node.children?.toSorted((a, b) => Number(!!a.children) - Number(!!b.children)),
});

const Entries = ({ node: { children = [], omittedCount } }: { node: ValueNode }) => {
  const [count, setCount] = useState(ENTRIES_SHOWN);
  const further = children.slice(count).filter(({ change }) => change);
  const shown = [...children.slice(0, count), ...further.slice(0, ENTRIES_SHOWN)];
  const unfolded = shown.filter(({ change }) => change).slice(0, CHANGES_UNFOLDED);
  return (
    <ul>
      {shown.map((child) => (
        // A removed item of a list keeps its position, which another item now has.
        <Entry
          key={`${child.change === 'removed'} ${child.key}`}
          node={child}
          isOpenAtFirst={unfolded.includes(child)}
        />
      ))}
      {shown.length < children.length && (
        <li>
          <button
            type="button"
            class="plain faint"
            onClick={() => setCount(count + 4 * ENTRIES_SHOWN)}
          >
            Show more of {children.length - shown.length}
          </button>
        </li>
      )}
      {omittedCount > 0 && <li class="faint">… and {omittedCount} more, beyond the size limit</li>}
    </ul>
  );
};

const Entry = ({ node, isOpenAtFirst }: { node: ValueNode; isOpenAtFirst: boolean }) => {
  const [choice, setChoice] = useState<boolean>();
  const { key, change, children, omittedCount } = node;
  const canOpen = (children?.length ?? 0) + omittedCount > 0;
  const isOpen = canOpen && (choice ?? isOpenAtFirst);
  const line = (
    <>
      <span class="value-key">{key}:</span> {!(isOpen && node.text === '') && <Value node={node} />}
      {change && <span class="unseen"> ({CHANGE_LABELS[change]})</span>}
    </>
  );
  return (
    <li>
      {canOpen ? (
        <button
          type="button"
          class="plain"
          data-change={change}
          aria-expanded={isOpen}
          onClick={() => setChoice(!isOpen)}
        >
          {line}
        </button>
      ) : (
        <p data-change={change}>{line}</p>
      )}
      {isOpen && <Entries node={node} />}
    </li>
  );
};

const Value = ({ node }: { node: ValueNode }) => {
  const text = summarise(node);
  // A stack is readable only with its line breaks.
  const isLines = node.key === 'stack' && text.startsWith('"') && text.endsWith('"');
  return (
    <>
      <FoldingText text={isLines ? String(JSON.parse(text)) : text} />
      {node.previousText !== undefined && (
        <span class="faint"> was {shorten(node.previousText)}</span>
      )}
    </>
  );
};

const shorten = (text: string): string =>
  text.length > TEXT_CHARS_SHOWN ? `${text.slice(0, TEXT_CHARS_SHOWN)}…` : text;

const FoldingText = ({ text }: { text: string }) => {
  const [isOpen, setIsOpen] = useState(false);
  if (text.length <= TEXT_CHARS_SHOWN) return <>{text}</>;
  return (
    <>
      {isOpen ? text : shorten(text)}
      <button type="button" class="plain faint" onClick={() => setIsOpen(!isOpen)}>
        {isOpen ? 'Show less' : 'Show more'}
      </button>
    </>
  );
};
