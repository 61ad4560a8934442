import { fileURLToPath } from 'node:url';

/** On Linux, each browser that this process or its children start sees only the fonts of `fonts.conf`. */
export function pinFonts(): void {
  process.env['FONTCONFIG_FILE'] = fileURLToPath(new URL('fonts.conf', import.meta.url));
}
