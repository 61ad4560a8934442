import type { PersistenceView } from '../model/view.ts';
import type { TabDevice } from './tabs/messages.ts';

/** The parts of `navigator` that identify the browser. Only Chromium has the more precise `userAgentData`. */
export interface Navigator {
  readonly userAgent: string;
  readonly maxTouchPoints: number;
  readonly userAgentData?: {
    readonly brands: readonly { readonly brand: string }[];
    readonly mobile: boolean;
    readonly platform: string;
  };
}

/** Display names by brand. The first match wins, because all of these browsers also list Chromium as a brand. */
const BRANDS: Readonly<Record<string, string>> = {
  'Microsoft Edge': 'Edge',
  Opera: 'Opera',
  Brave: 'Brave',
  Vivaldi: 'Vivaldi',
  'Samsung Internet': 'Samsung Internet',
  'Google Chrome': 'Chrome',
  HeadlessChrome: 'Chrome',
  Chromium: 'Chromium',
};

/** Order matters, because most browsers' user agent strings also match the patterns below their own. */
const BROWSERS: readonly (readonly [RegExp, string])[] = [
  [/Firefox\/|FxiOS\//, 'Firefox'],
  [/Edg(A|iOS)?\//, 'Edge'],
  [/OPR\/|OPiOS\//, 'Opera'],
  [/SamsungBrowser\//, 'Samsung Internet'],
  [/Chrome\/|CriOS\//, 'Chrome'],
  [/Safari\//, 'Safari'],
];

const SYSTEMS: readonly (readonly [RegExp, string])[] = [
  [/iPhone/, 'iPhone'],
  [/iPad/, 'iPad'],
  [/Android.*Mobile/, 'Android phone'],
  [/Android/, 'Android tablet'],
  [/CrOS|Chrome ?OS/, 'ChromeOS'],
  [/Windows/, 'Windows'],
  [/Mac|macOS/, 'Mac'],
  [/Linux/, 'Linux'],
];

/** A short device description for display, without the version or model. */
export function describeDevice(navigator: Navigator): TabDevice {
  return { browser: browserOf(navigator), system: systemOf(navigator) };
}

function browserOf({ userAgent, userAgentData }: Navigator): string {
  const brands = userAgentData?.brands.map(({ brand }) => brand) ?? [];
  const brand = Object.keys(BRANDS).find((known) => brands.includes(known));
  return (brand === undefined ? undefined : BRANDS[brand]) ?? firstFit(BROWSERS, userAgent) ?? 'a browser';
}

function systemOf({ userAgent, maxTouchPoints, userAgentData }: Navigator): string {
  const told =
    userAgentData === undefined
      ? userAgent
      : `${userAgentData.platform}${userAgentData.mobile ? ' Mobile' : ''}`;
  const system = firstFit(SYSTEMS, told) ?? 'an unknown system';
  // An iPad claims to be a Mac, but no Mac has a touch screen.
  return system === 'Mac' && maxTouchPoints > 1 ? 'iPad' : system;
}

function firstFit(table: readonly (readonly [RegExp, string])[], text: string): string | undefined {
  return table.find(([pattern]) => pattern.test(text))?.[1];
}

/** Asks the browser to keep the data of this page when space runs short. */
export class StoragePersistence {
  view: PersistenceView = { state: 'unknown', isDeletedUnused: isDeletedUnused() };

  constructor(private readonly onChange: () => void) {}

  /**
   * Requests persistent storage at startup, except in Firefox, whose permission prompt would surprise the user. Other
   * browsers decide silently, and may grant it on a later visit.
   */
  async look(): Promise<void> {
    const isSilent = describeDevice(navigator).browser !== 'Firefox';
    try {
      const isKept = await (isSilent ? navigator.storage.persist() : navigator.storage.persisted());
      this.#set(isKept ? 'kept' : 'evictable');
    } catch {
      // The state stays `unknown`, so the page shows nothing about it.
    }
  }

  /** Requests persistent storage at the user's request. The browser may show a prompt. */
  async ask(): Promise<void> {
    this.#set((await navigator.storage.persist()) ? 'kept' : 'refused');
  }

  #set(state: PersistenceView['state']): void {
    this.view = { ...this.view, state };
    this.onChange();
  }
}

/** Safari deletes the data of unused sites unless they are installed. All iPhone and iPad browsers use its engine. */
function isDeletedUnused(): boolean {
  const { browser, system } = describeDevice(navigator);
  const isSafari = browser === 'Safari' || ['iPhone', 'iPad'].includes(system);
  return isSafari && !matchMedia('(display-mode: standalone)').matches;
}
