import { openCluster } from 'tabraft';
import { buy } from './seats.js';

const [guest, tabs, message, invitation, seats] = ['guest', 'cluster', 'message', 'invitation', 'seats'].map(
  (id) => document.getElementById(id),
);
guest.value = localStorage.getItem('guest') ?? `Guest ${Math.ceil(Math.random() * 999)}`;
guest.addEventListener('change', () => localStorage.setItem('guest', guest.value));

const cluster = await openCluster({
  app: 'seats',
  signaling: './signaling',
  invitation: location.hash,
}).catch((error) => {
  tabs.textContent = error.message;
  throw error;
});
invitation.href = cluster.invitation;

for (let number = 1; number <= 24; number += 1) {
  const seat = document.createElement('button');
  seat.id = `seat/${number}`;
  seat.addEventListener(
    'click',
    async () => (message.textContent = await buy(cluster, seat.id, guest.value)),
  );
  seats.append(seat);
}
showStatus();
cluster.addEventListener('change', showStatus);
cluster.live({ prefix: 'seat/' }).subscribe(({ entries }) => {
  for (const seat of seats.children) show(seat, entries.find(({ key }) => key === seat.id)?.value ?? null);
});

function show(seat, name) {
  seat.textContent = `${seat.id.replace('/', ' ')}\n${name ?? 'free'}`;
  seat.classList.toggle('sold', name !== null);
}

function showStatus() {
  tabs.textContent = cluster.status.message ?? `Tabs in this cluster: ${cluster.status.members.length}`;
}
