import { openCluster, takeLink } from 'tabraft';
import { showRecovery } from './recovery.js';
import { buy, errorText, ownerText, soldText } from './seats.js';

const SEAT_COUNT = 24;

const buyerField = document.getElementById('buyer');
const invitationLink = document.getElementById('invitation');
const clusterLine = document.getElementById('cluster');
const messageLine = document.getElementById('message');
const seatList = document.getElementById('seats');

/** The last booking, if it ended in an error. */
let unanswered = null;
let hadQuorum = false;

buyerField.value = localStorage.getItem('buyer') || `Visitor ${Math.ceil(Math.random() * 999)}`;
localStorage.setItem('buyer', buyerField.value);
buyerField.addEventListener('input', () => {
  localStorage.setItem('buyer', buyerField.value);
  resetMessage();
});

// A pasted link does not load the page anew.
addEventListener('hashchange', () => location.reload());

const cluster = await open();
showRecovery(cluster);

for (let number = 1; number <= SEAT_COUNT; number += 1) seatList.append(createSeat(number));

showStatus();
cluster.addEventListener('change', showStatus);

// A live view calls its listener now, and after each change that any tab makes.
cluster.live({ prefix: 'seat/' }).subscribe(showSeats);

/** Joins the cluster of the link, and takes that out of the address. Without a link, it opens the last cluster, or founds one. */
async function open() {
  try {
    return await openCluster({ app: 'seats', signaling: './signaling', invitation: takeLink() });
  } catch (error) {
    clusterLine.textContent = error.message;
    document.body.classList.add('failed');
    document.getElementById('bad-link').hidden = error.code !== 'bad-invitation';
    throw error;
  }
}

/** The button's id is the seat's key in the cluster. */
function createSeat(number) {
  const title = document.createElement('b');
  title.textContent = `seat ${number}`;
  const owner = document.createElement('span');

  const button = document.createElement('button');
  button.id = `seat/${number}`;
  button.append(title, ' ', owner);
  // `detail` counts the clicks, so a double click books once.
  button.addEventListener('click', ({ detail }) => detail < 2 && buySeat(button.id));
  return button;
}

async function buySeat(seat) {
  const buyer = buyerField.value.trim();
  if (buyer === '') buyerField.focus();
  try {
    messageLine.textContent = await buy(cluster, seat, buyer);
    unanswered = null;
  } catch (error) {
    messageLine.textContent = errorText(seat, error);
    unanswered = { seat, buyer };
  }
}

function resetMessage() {
  messageLine.textContent = 'Choose a seat.';
}

/** After a reload, the view first has this tab's own copy. That is `stale` until the other tabs have confirmed it. */
function showSeats(snapshot) {
  const { entries, stale } = snapshot;
  seatList.classList.toggle('stale', stale);
  const owners = new Map(entries.map(({ key, value }) => [key, value]));
  for (const button of seatList.children) {
    button.querySelector('span').textContent = ownerText(button.id, snapshot);
    button.classList.toggle('sold', owners.has(button.id));
  }
  if (unanswered && owners.has(unanswered.seat)) {
    const { seat, buyer } = unanswered;
    messageLine.textContent = soldText(seat, owners.get(seat), buyer);
    unanswered = null;
  }
}

/** The status has a message only if there is a problem, such as too few open tabs. */
function showStatus() {
  const { message, members, hasQuorum } = cluster.status;
  clusterLine.textContent = message ?? `Tabs in this cluster: ${members.length}`;
  // A recovery changes the link.
  invitationLink.href = cluster.invitation;
  // The errors of an outage end with it.
  if (unanswered && hasQuorum && !hadQuorum) resetMessage();
  hadQuorum = hasQuorum;
}
