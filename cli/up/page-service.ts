/**
 * Joins the district of `greenwave up` for the web UI's queries and operations. The supervisor
 * imports this module at the first request, because it loads every state machine of a node.
 */
import type { District } from '../../protocol/district/resolved-district.ts';
import { type JoinOptions, withObserver } from '../../runtime/district/operator/observer.ts';
import { createDistrictService } from '../../visualizer/server/district-service.ts';
import type { DistrictService } from '../../visualizer/server/page-stream.ts';

/** The observer stays in the district until `stopped` resolves, also while there is no leader. */
export const openPageService = (
  district: District,
  options: JoinOptions,
  stopped: Promise<void>,
): Promise<DistrictService> =>
  new Promise((resolve, reject) => {
    const standing = { ...options, onlyWatches: true, needsHistory: true, onJoinError: () => {} };
    withObserver(district, standing, (observer) => {
      resolve(createDistrictService({ district, observer }));
      return stopped;
    }).catch(reject);
  });
