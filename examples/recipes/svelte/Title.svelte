<script>
  import { bindField } from '../bind-field.ts';

  const { room, onError } = $props();
  const titleOf = (room) => ({ room, key: 'title', save: (text) => room.put('title', text), onError });
</script>

<input aria-label="Title" {@attach (input) => bindField(input, titleOf(room))} />
