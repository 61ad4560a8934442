<!-- A text field. If the room can change, use its roomId as this component's key. -->
<script setup>
import { bindField } from '../bind-field.ts';

const { room, onError } = defineProps(['room', 'onError']);
const title = { room, key: 'title', save: (text) => room.put('title', text), onError };
const vField = {
  mounted: (input, { value }) => (input.unbind = bindField(input, value)),
  unmounted: (input) => input.unbind(),
};
</script>

<template><input v-field="title" aria-label="Title" /></template>
