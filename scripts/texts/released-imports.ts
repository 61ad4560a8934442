/**
 * The code that the texts of releases 0.1.0 to 0.4.0 import, and the file that has these values today. Each key is an
 * import without its leading `../`. Today's texts import no values from the code, so the table gets no new row.
 */
export const RELEASED_IMPORTS: Readonly<Record<string, string>> = {
  'cluster/mesh/fragment.ts': 'src/tab/net/fragment.ts',
  'cluster/mesh/network-permission.ts': 'src/tab/webrtc/network-permission.ts',
  'common/entry-label.ts': 'src/lab/common/entry-label.ts',
  'core/level.ts': 'src/lab/translation/former-values.ts',
  'faults/rules.ts': 'src/instruments/proxy/rules.ts',
  'lessons/rule-prefix.ts': 'src/lab/model/rule-prefix.ts',
  'package.json': 'package.json',
  'page-time.ts': 'src/lab/translation/former-values.ts',
  'view.ts': 'src/lab/model/view.ts',
};
