import { beforeAll, beforeEach } from 'vitest';
import { loadFonts, setFont } from './fonts.ts';

// The tests bring their own fonts, so that a layout does not depend on those of the machine.
beforeAll(loadFonts);
beforeEach(() => setFont('wide'));
