<script>
  import { untrack } from 'svelte';
  import { ClusterError } from 'tabraft/guest';
  import { useLive, useStatus } from './use-room.svelte.ts';

  const { board } = $props();
  const { room, actions } = untrack(() => board); // the room never changes
  let limit = $state(20);
  let problem = $state('');
  const status = useStatus(room);
  const shifts = useLive(room, (replaces) => actions.live({ prefix: 'shift/', limit, replaces }));

  function take(key) {
    problem = '';
    actions.run('take', key).catch((error) => {
      problem = error instanceof ClusterError ? 'Your choice could not be confirmed.' : error.message;
    });
  }
</script>

<p role="status">{status().message}</p>
{#if status().advice === 'reload'}<button onclick={() => location.reload()}>Reload</button>{/if}
<p role="alert">{shifts().error ? 'Some shifts cannot be shown.' : problem}</p>
<ul>
  {#each shifts().entries as { key, value, pending } (key)}
    <li aria-busy={pending}><button onclick={() => take(key)}>{key}: {value}</button></li>
  {/each}
</ul>
{#if !shifts().loaded || shifts().error || shifts().entries.length === limit}
  <button onclick={() => (limit += 20)}>More</button>
{/if}
