import type { TabDevice } from './messages.ts';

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
