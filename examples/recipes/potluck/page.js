// The user interface of the tutorial's app. It does not use tabraft.

const nameField = document.querySelector('input');
const form = document.querySelector('form');
const errorLine = document.querySelector('[role=alert]');

// Shows startup errors, such as a damaged link.
addEventListener('error', ({ error }) => (errorLine.textContent = error.message));

/** The message is null while all is well. */
export function showStatus({ message }) {
  document.querySelector('[role=status]').textContent = message;
}

/** Runs a task and displays any error. */
async function attempt(task) {
  errorLine.textContent = '';
  try {
    await task();
  } catch (error) {
    errorLine.textContent = error.message;
  }
}

export function showForm(onAdd) {
  form.hidden = false;
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    const dish = form.dish.value.trim();
    form.reset();
    attempt(() => onAdd(dish));
  });
}

/** Each entry has a key such as "dish/Salad". Its value is the person's name, or ''. */
export function showDishes(entries, onBring) {
  const items = entries.map(({ key, value }) => {
    const dish = key.slice('dish/'.length);
    const item = document.createElement('li');
    item.append(`${dish}: ${value || 'nobody yet'} `);
    if (onBring) item.append(createButton(dish, onBring));
    return item;
  });
  const focused = document.activeElement.id;
  document.querySelector('ul').replaceChildren(...items);
  document.getElementById(focused)?.focus(); // restores keyboard focus
}

function createButton(dish, onBring) {
  const button = document.createElement('button');
  button.id = encodeURIComponent(dish);
  button.textContent = 'I’ll bring it';
  button.ariaLabel = `I’ll bring it: ${dish}`;
  button.addEventListener('click', () => attempt(() => onBring(dish, nameField.value || 'Somebody')));
  return button;
}

export function showLink(url) {
  const link = document.querySelector('#invite').querySelector('a');
  link.href = url;
  link.hidden = false;
}
