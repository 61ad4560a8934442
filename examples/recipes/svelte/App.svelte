<script>
  import { opening } from '../board.ts';
  import Shifts from './Shifts.svelte';
</script>

{#await opening}
  <p>Opening…</p>
{:then board}
  <Shifts {board} />
{:catch error}
  <p>{error.message}</p>
{/await}
