import narrow from '@fontsource/arimo/files/arimo-latin-400-normal.woff2?url';
import narrowBold from '@fontsource/arimo/files/arimo-latin-700-normal.woff2?url';
import wideBold from 'dejavu-fonts-ttf/ttf/DejaVuSans-Bold.ttf?url';
import wide from 'dejavu-fonts-ttf/ttf/DejaVuSans.ttf?url';
import monoBold from 'dejavu-fonts-ttf/ttf/DejaVuSansMono-Bold.ttf?url';
import mono from 'dejavu-fonts-ttf/ttf/DejaVuSansMono.ttf?url';

/** DejaVu Sans is the only font of many Linux machines. Arimo has the widths of Arial and Liberation Sans. */
export const FONTS = ['wide', 'narrow'] as const;

const FILES = {
  wide: { normal: wide, bold: wideBold },
  narrow: { normal: narrow, bold: narrowBold },
  mono: { normal: mono, bold: monoBold },
};

export async function loadFonts(): Promise<void> {
  const faces = Object.entries(FILES).flatMap(([family, files]) =>
    Object.entries(files).map(([weight, url]) => new FontFace(family, `url("${url}")`, { weight })),
  );
  for (const face of faces) document.fonts.add(face);
  await Promise.all(faces.map((face) => face.load()));
}

/** Sets the page's font until the next test. The wide font has the symbols that the others lack. */
export function setFont(font: (typeof FONTS)[number]): void {
  const { style } = document.documentElement;
  style.setProperty('--font', `${font}, wide`);
  style.setProperty('--mono', 'mono, wide');
}
