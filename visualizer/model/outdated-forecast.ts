/** The lamps go on changing while their node is suspended, so its last forecast can be outdated. */
import { isGreen, type Lamps } from '../../protocol/cabinet/lamp.ts';
import type { GroupForecast } from '../../protocol/district/status/signal-forecast.ts';

/** Returns the forecast, or one without times if the reported lamps contradict it. */
export const reconcileForecast = (
  forecast: GroupForecast,
  lamps: Lamps | undefined,
): GroupForecast => {
  const { group } = forecast;
  const lamp = lamps?.[group];
  const isOutdated = lamp !== undefined && isGreen(lamp) !== forecast.isGreen;
  return isOutdated ? { group, isGreen: isGreen(lamp) } : forecast;
};
