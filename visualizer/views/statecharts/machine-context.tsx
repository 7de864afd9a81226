/** Shows the current context of a machine. Journals do not record it, so the source is polled. */
import { useEffect, useState } from 'preact/hooks';
import { ValueTree } from '../../elements/value-tree.tsx';
import type { PlaybackFrame, ViewModel } from '../../view-model/view-model.ts';

interface Props {
  readonly model: ViewModel;
  readonly playback: PlaybackFrame;
  readonly node: string;
  readonly machine: string;
}

/** Each reading makes a real node serialise its machines, so it is read less often. */
const POLL_INTERVAL_MS = { simulated: 200, real: 1000 };

export const MachineContext = ({ model, playback, node, machine }: Props) => {
  const [isOpen, setOpen] = useState(false);
  const renderContent = () => {
    if (!model.source.contextOf)
      return <pre>The context is not available, because journals do not record it.</pre>;
    if (!playback.isLive && playback.t < model.endMs)
      return (
        <pre>The context is available only in live mode, because journals do not record it.</pre>
      );
    return <Reading key={`${node} ${machine}`} model={model} node={node} machine={machine} />;
  };
  return (
    <details open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>Context</summary>
      {isOpen && renderContent()}
    </details>
  );
};

const Reading = ({ model: { source }, node, machine }: Omit<Props, 'playback'>) => {
  const [notice, setNotice] = useState<string | undefined>('Reading …');
  const [readings, setReadings] = useState<{ json: string; previousJson?: string | undefined }>();
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isCurrent = true;
    const poll = async () => {
      const startMs = performance.now();
      const result = await source.contextOf?.(node, machine).then(
        (context) =>
          context === undefined ? 'The machine is not running.' : { json: JSON.stringify(context) },
        ({ message }: Error) => `Cannot read the context: ${message}.`,
      );
      if (!isCurrent) return;
      setNotice(typeof result === 'string' ? result : undefined);
      // The marks of a change stay until the next change.
      if (typeof result === 'object')
        setReadings((last) =>
          last?.json === result.json ? last : { ...result, previousJson: last?.json },
        );
      // A node that responds slowly is busy, so it is read less often.
      const intervalMs = POLL_INTERVAL_MS[source.clock ? 'simulated' : 'real'];
      timer = setTimeout(poll, Math.max(intervalMs, 2 * (performance.now() - startMs)));
    };
    void poll();
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [source]);
  return notice === undefined && readings ? <ValueTree {...readings} /> : <pre>{notice}</pre>;
};
