/** The side panel's section about the user's file: its summary, or an invitation to open one. */
import { formatCount } from '../../formats/event-log/message-text.ts';
import { toDistrictName } from '../../formats/import/imported-district.ts';
import { formatDistrict } from '../../runtime/district/files/district-text.ts';
import type { OpenedDistrict } from '../sources/import/import-messages.ts';
import type { Source } from '../sources/source.ts';
import { downloadFile } from './download.ts';
import { countWarnings, type FileOpener } from './file-opener.ts';
import { describeDistrict } from './file-text.ts';

export const FilePanel = ({ opener, source }: { opener: FileOpener; source: Source }) => {
  const district = opener.districtOf(source);
  if (!district) return source.kind === 'city' ? <Invitation /> : null;
  const warningCount = countWarnings(district);
  return (
    <section class="file-panel" aria-label="Your file">
      <h2>{district.fileName}</h2>
      <p>
        {describeDistrict(district)}
        {warningCount === 0 && ', and no warnings'}.
      </p>
      <div class="action-buttons">
        {warningCount > 0 && (
          <button
            type="button"
            class="warn"
            onClick={() => {
              opener.report.value = district;
            }}
          >
            Show {formatCount(warningCount, 'warning')}
          </button>
        )}
        {district.format !== 'district' && (
          <button type="button" onClick={() => saveDistrict(district)}>
            Download district file
          </button>
        )}
      </div>
    </section>
  );
};

const Invitation = () => (
  <section aria-label="Your file">
    <h2>Your own town</h2>
    <p class="faint">
      Drop a district file, a Synchro file or a SUMO network on this page, or choose one with Open.
      It runs in your browser, and nothing is uploaded.
    </p>
  </section>
);

const saveDistrict = ({ fileName, content }: OpenedDistrict): void =>
  downloadFile(`${toDistrictName(fileName)}.json`, formatDistrict(content), 'application/json');
