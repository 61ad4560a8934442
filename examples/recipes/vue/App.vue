<script setup>
import { ref, shallowRef } from 'vue';
import { opening } from '../board.ts';
import Shifts from './Shifts.vue';

const board = shallowRef();
const message = ref('Opening…');
opening.then((opened) => (board.value = opened)).catch((error) => (message.value = error.message));
</script>

<template>
  <Shifts v-if="board" v-bind="board" />
  <p v-else>{{ message }}</p>
</template>
