import { seededProperties } from '../contracts/seeded-properties.ts';

seededProperties();
