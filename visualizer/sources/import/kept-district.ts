/** Keeps the district of the user's file in the tab's storage, so that a reload opens it again. */
import type { OpenedDistrict } from './import-messages.ts';

const STORAGE_KEY = 'greenwave-district';

/** Replaces the kept district. One that exceeds the browser's quota is not kept. */
export const keepDistrict = (district: OpenedDistrict | undefined): void => {
  sessionStorage.removeItem(STORAGE_KEY);
  try {
    if (district) sessionStorage.setItem(STORAGE_KEY, JSON.stringify(district));
  } catch (error) {
    if (!(error instanceof DOMException)) throw error;
  }
};

export const findKeptDistrict = (fileName: string): OpenedDistrict | undefined => {
  const district: OpenedDistrict | null = JSON.parse(sessionStorage.getItem(STORAGE_KEY) ?? 'null');
  return district?.fileName === fileName ? district : undefined;
};
