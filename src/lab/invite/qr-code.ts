import { svg } from 'lit';

/** The empty border that readers need around a code, in modules. */
const QUIET_MODULES = 4;

export interface QrCode {
  /** The length of a side in modules, with the border. */
  readonly size: number;
  /** The outline of the dark modules, as the `d` of a path. */
  readonly path: string;
  readonly quiet: number;
}

/**
 * Loads the library that draws codes on the first call. Throws if it cannot be loaded, or if the text is too long
 * for any code.
 */
export async function drawQrCode(text: string): Promise<QrCode> {
  const [{ correction, generate }, { toSvgPath }] = await Promise.all([
    import('lean-qr'),
    import('lean-qr/extras/svg'),
  ]);
  // Level M tolerates a reflection on the screen. Higher levels would need smaller modules.
  const code = generate(text, { minCorrectionLevel: correction.M });
  return { size: code.size + 2 * QUIET_MODULES, path: toSvgPath(code), quiet: QUIET_MODULES };
}

/** The picture that a camera reads: dark on light in every theme. */
export function pictureOf({ size, path, quiet }: QrCode, label: string): unknown {
  return svg`<svg viewBox="0 0 ${size} ${size}" role="img" aria-label=${label}>
    <rect width=${size} height=${size} fill="#fff" />
    <path transform="translate(${quiet} ${quiet})" d=${path} fill="#000" shape-rendering="crispEdges" />
  </svg>`;
}
