/** Displays the result of the most recent action for a few seconds. */
import { useEffect } from 'preact/hooks';
import type { ViewModel } from '../view-model/view-model.ts';

const DISPLAY_DURATION_MS = 6000;

export const NoticeLine = ({ model }: { model: ViewModel }) => {
  const notice = model.notice.value;
  useEffect(() => {
    if (!notice) return undefined;
    const timer = setTimeout(() => {
      model.notice.value = undefined;
    }, DISPLAY_DURATION_MS);
    return () => clearTimeout(timer);
  }, [model, notice]);
  return (
    <div class="notice-place" role="status">
      {notice && <p class={notice.isError ? 'notice bad' : 'notice'}>{notice.text}</p>}
    </div>
  );
};
