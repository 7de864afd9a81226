/** States the result of a retiming in sentences, with everything that speaks against it. */
import { omitsContent } from '../../../formats/synchro/utdf/unread-columns.ts';
import { formatList } from '../../../protocol/list-text.ts';
import { pluralise } from '../../../runtime/pluralise.ts';
import type { Verification } from '../../scenario/verification.ts';
import { describeDisagreement } from '../../scenario/verification-text.ts';
import { listLossSentences } from './losses.ts';
import { describeProgression } from './street-table.ts';
import type { UtdfSummary } from './summary.ts';
import { describeImpossibleMark, describeOmittedTraffic } from './traffic-text.ts';

const PURPOSES = {
  cycle: 'meet the limits on the cycle',
  'min-green': 'meet the required minimum green',
  crossing: 'hold the crossings',
};

/** A verification that contradicts the prediction comes first. Losses follow the prediction at once. */
export const listOutcomeSentences = (
  summary: UtdfSummary,
  verification?: Verification,
): string[] => {
  const { outcome, delayS } = summary;
  const isNew = outcome !== 'nothing-better';
  return [
    isNew && delayS && verification && describeDisagreement(verification, delayS.changePercent),
    describePrediction(summary),
    !verification && describeExpectedGain(summary),
    ...listLossSentences(summary),
    ...describeLostCoordination(summary),
    describeOmittedTraffic(summary),
    describeImpossibleMark(summary),
    describeUnreadColumns(summary),
    describeProgression(summary),
    !verification && describeBlockingRisk(summary),
  ].flatMap((text) => text || []);
};

export const describeOutcome = (summary: UtdfSummary, verification?: Verification): string =>
  listOutcomeSentences(summary, verification).join(' ');

const describePrediction = ({ signals, skipped, delayS, isAnalysisOnly }: UtdfSummary): string => {
  const retimed = signals.filter(({ kept }) => !kept).length;
  if (!delayS)
    return 'No chosen signal has usable counts, so the existing timing is kept. Add counts with --counts.';
  const [before, after, percent] = [
    delayS.before,
    delayS.after,
    Math.abs(delayS.changePercent),
  ].map((value) => value.toFixed(1));
  const unmet = signals.filter(({ unmetLimits }) => unmetLimits.length > 0).length;
  const remark = unmet > 0 ? ` A limit is not met at ${pluralise(unmet, 'signal')}.` : '';
  if (retimed === 0)
    return `The existing timing ${isAnalysisOnly ? 'was analysed, without a search' : 'is kept'}. Its predicted control delay is ${before} s per vehicle and signal.${remark}`;
  const codes = new Set(signals.flatMap(({ forcedBy }) => forcedBy.map(({ code }) => code)));
  const purpose = [...codes].map((code) => PURPOSES[code]);
  const change =
    percent === '0.0' || before === after
      ? `stays at about ${before}`
      : `${delayS.changePercent > 0 ? 'rises' : 'falls'} by ${percent} %, from ${before} to ${after}`;
  return (
    `Retimed ${retimed} of ${pluralise(signals.length + skipped.length, 'signal')}${codes.size > 0 ? ` to ${purpose.join(' and ')}` : ''}. ` +
    `The predicted control delay ${change} s per vehicle and signal.${remark}`
  );
};

const describeExpectedGain = ({ expectedGainPercent: gain }: UtdfSummary): string | undefined =>
  gain && gain.most >= 1
    ? `Simulations of other streets support a gain of ${Math.floor(gain.least)} to ${Math.ceil(gain.most)} % per trip, most often less than predicted.`
    : undefined;

const describeUnreadColumns = ({ warnings }: UtdfSummary): string | undefined =>
  warnings.some(({ location, message }) => omitsContent(location, message))
    ? 'Some columns of the input were not read, so traffic may be missing.'
    : undefined;

/** The figures and the rule on progression end at the last chosen signal, but the street goes on. */
const describeLostCoordination = ({ lostCoordination, signals }: UtdfSummary): string[] => {
  const ids = [...new Set(lostCoordination.map(({ id }) => id))];
  const isChosen = (id: string) => signals.some((signal) => signal.id === id);
  const [inner, outer] = [ids.filter(isChosen), ids.filter((id) => !isChosen(id))];
  const isSeparated = (id: string) =>
    lostCoordination.some((one) => one.id === id && !one.hasCommonCycle);
  const [separated, shifted] = [outer.filter(isSeparated), outer.filter((id) => !isSeparated(id))];
  const name = (some: string[]) => `${some.length > 1 ? 'signals' : 'signal'} ${formatList(some)}`;
  return [
    inner.length > 0 && `Within the study, coordination is lost at ${name(inner)}.`,
    separated.length > 0 &&
      `Outside the study, the common cycle with ${name(separated)} ends, and with it the green wave; the figures do not include that.`,
    shifted.length > 0 &&
      `Outside the study, the green wave to and from ${name(shifted)} may be lost; the figures do not include that.`,
  ].flatMap((text) => text || []);
};

const describeBlockingRisk = ({ shortLinks }: UtdfSummary): string | undefined =>
  shortLinks.length > 0
    ? `Queues on ${pluralise(shortLinks.length, 'short link')} may block a signal and turn a gain into a loss; verify the timing in a simulation (--verify).`
    : undefined;
