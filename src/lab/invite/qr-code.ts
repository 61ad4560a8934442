import { svg } from 'lit';
import { parseUrl } from '../../shared/config/parse-url.ts';

/** The empty border that readers need around a code, in modules. */
const QUIET_MODULES = 4;

export interface QrCode {
  /** The length of a side in modules, with the border. */
  readonly size: number;
  /** SVG path data for the dark modules. */
  readonly path: string;
  readonly quiet: number;
}

/** Generates a QR code, loading the library on first use. Rejects if loading fails or the string is too long. */
export async function drawQrCode(text: string): Promise<QrCode> {
  const [{ correction, generate }, { toSvgPath }] = await Promise.all([
    import('lean-qr'),
    import('lean-qr/extras/svg'),
  ]);
  // Error correction level M tolerates screen glare. Higher levels would make the code denser.
  const code = generate(text, { minCorrectionLevel: correction.M });
  return { size: code.size + 2 * QUIET_MODULES, path: toSvgPath(code), quiet: QUIET_MODULES };
}

/** Renders a QR code as SVG. It is dark on light in every theme, so that cameras can read it. */
export function pictureOf({ size, path, quiet }: QrCode, label: string): unknown {
  return svg`<svg viewBox="0 0 ${size} ${size}" role="img" aria-label=${label}>
    <rect width=${size} height=${size} fill="#fff" />
    <path transform="translate(${quiet} ${quiet})" d=${path} fill="#000" shape-rendering="crispEdges" />
  </svg>`;
}

/** Whether the link has a localhost address, and so works only on this machine. */
export function opensHereOnly(link: string): boolean {
  return /^(localhost|.*\.localhost|127(\.\d+){3}|0\.0\.0\.0|\[::1?\])$/.test(parseUrl(link)?.hostname ?? '');
}
