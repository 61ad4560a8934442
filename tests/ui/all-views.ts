/** All that the page loads when somebody opens its views. */
import '../../src/lab/shell/watchers.ts';
import '../../src/lab/classroom/follow.ts';
import '../../src/lab/inspect/inspect.ts';
import '../../src/lab/invite/invite.ts';
import '../../src/lab/shell/later.ts';
import '../../src/lab/learn/learn.ts';
import '../../src/lab/start/start.ts';
import '../../src/lab/use/use.ts';
