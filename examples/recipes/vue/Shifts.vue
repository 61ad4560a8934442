<script setup>
import { ClusterError } from 'tabraft/guest';
import { ref } from 'vue';
import { useLive, useStatus } from './use-room.ts';

const { room, actions } = defineProps(['room', 'actions']);
const limit = ref(20);
const problem = ref('');
const status = useStatus(room);
const shifts = useLive(room, (replaces) => actions.live({ prefix: 'shift/', limit: limit.value, replaces }));
const reload = () => location.reload(); // for guests, `reload` is the only advice that needs a button

function take(key) {
  problem.value = '';
  actions.run('take', key).catch((error) => {
    problem.value = error instanceof ClusterError ? 'Your choice could not be confirmed.' : error.message;
  });
}
</script>

<template>
  <p role="status">{{ status.message }}</p>
  <button v-if="status.advice === 'reload'" @click="reload">Reload</button>
  <p role="alert">{{ shifts.error ? 'Some shifts cannot be shown.' : problem }}</p>
  <ul>
    <li v-for="{ key, value, pending } in shifts.entries" :key="key" :aria-busy="pending">
      <button @click="take(key)">{{ key }}: {{ value }}</button>
    </li>
  </ul>
  <button v-if="!shifts.loaded || shifts.error || shifts.entries.length === limit" @click="limit += 20">
    More
  </button>
</template>
