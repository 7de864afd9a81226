/** The dialog that shows the progress of an import, and then its mistakes or warnings. */

import { useLayoutEffect, useRef } from 'preact/hooks';
import { formatCount } from '../../formats/event-log/message-text.ts';
import { ScrollArea } from '../elements/scroll-area.tsx';
import type { Finding } from '../sources/import/import-messages.ts';
import { countWarnings, type FileOpener, type FileReport } from './file-opener.ts';
import { ACCEPTED_FILES, describeDistrict } from './file-text.ts';
import './open-file.css';

/** Maximum number of rows in one list. */
const FINDINGS_SHOWN_MAX = 1000;

const BUTTON_TEXTS = { reading: 'Cancel', rejected: 'Close', district: 'Show the district' };

export const FileReportDialog = ({ opener }: { opener: FileOpener }) => {
  const report = opener.report.value;
  const dialog = useRef<HTMLDialogElement>(null);
  const isOpen = report !== undefined;
  useLayoutEffect(() => {
    if (isOpen) dialog.current?.showModal();
    else dialog.current?.close();
  }, [isOpen]);
  return (
    <dialog
      class="file-report"
      ref={dialog}
      aria-labelledby="file-report-title"
      onCancel={() => opener.dismiss()}
    >
      {report && (
        <>
          <header>
            <h2 id="file-report-title" aria-live="polite">
              {formatTitle(report)}
            </h2>
            <button type="button" onClick={() => opener.dismiss()}>
              {BUTTON_TEXTS[report.kind]}
            </button>
          </header>
          <ReportBody report={report} />
        </>
      )}
    </dialog>
  );
};

const formatTitle = (report: FileReport): string => {
  if (report.kind === 'district') return `${report.fileName} is running`;
  return report.kind === 'reading' ? `Reading ${report.names} …` : `Cannot open ${report.names}`;
};

const ReportBody = ({ report }: { report: FileReport }) => (
  <ScrollArea class="file-report-body" label="Report">
    {report.kind === 'reading' && <progress aria-label="Reading" />}
    {report.kind === 'rejected' && (
      <>
        <Findings noun="mistake" tone="bad" findings={report.mistakes} />
        <p class="faint">You can open {ACCEPTED_FILES}.</p>
      </>
    )}
    {report.kind === 'district' && (
      <>
        <p>
          {describeDistrict(report)} and {formatCount(countWarnings(report), 'warning')}. The
          traffic is generated, not taken from the file.
        </p>
        <Findings noun="import warning" tone="warn" findings={report.importWarnings} />
        <Findings noun="timing warning" tone="warn" findings={report.timingWarnings} />
      </>
    )}
  </ScrollArea>
);

interface FindingsProps {
  readonly noun: string;
  readonly tone: 'bad' | 'warn';
  readonly findings: readonly Finding[];
}

const Findings = ({ noun, tone, findings }: FindingsProps) => {
  if (findings.length === 0) return null;
  const omittedCount = findings.length - FINDINGS_SHOWN_MAX;
  return (
    <details open>
      <summary class={tone}>{formatCount(findings.length, noun)}</summary>
      <ul class="findings">
        {findings.slice(0, FINDINGS_SHOWN_MAX).map(({ place, message }, k) => (
          <li key={k}>
            {place !== '' && <strong>{place}</strong>} <span>{message}</span>
          </li>
        ))}
        {omittedCount > 0 && <li class="faint">and {omittedCount} more</li>}
      </ul>
    </details>
  );
};
