import { seededProperties } from './seeded-properties.ts';

seededProperties();
