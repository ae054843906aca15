// Milliseconds between the last keystroke and saving a draft.
const draftDelay = 350;

// textFields returns the values of a form without its files.
function textFields(form, submitter) {
  return new URLSearchParams([...new FormData(form, submitter)].filter(([, value]) => typeof value === 'string'));
}

function currentURLWith(name, value) {
  const url = new URL(location);
  url.searchParams.set(name, value);
  return url;
}

// followDraft switches to the copy that the desk has made if another tab changed the same draft.
function followDraft(form, id) {
  if (id === form.elements.id.value) return;
  form.elements.id.value = id;
  history.replaceState(null, '', currentURLWith('typed', id));
  const notice = form.querySelector('[data-conflict]');
  notice.textContent = notice.dataset.conflict;
}

// Save drafts while the user types. The address names the draft, so that a reload restores it.
for (const form of document.querySelectorAll('form[data-autosave]')) {
  let timer = 0;
  const cancel = () => {
    clearTimeout(timer);
    timer = 0;
  };
  const save = async () => {
    cancel();
    try {
      const response = await fetch(currentURLWith('keep', 'on'), { method: 'POST', body: textFields(form) });
      if (response.redirected) location = response.url;
      else if (response.ok) followDraft(form, await response.json());
    } catch {
      // The next keystroke tries again.
    }
  };
  form.addEventListener('input', () => {
    history.replaceState(null, '', currentURLWith('typed', form.elements.id.value));
    cancel();
    timer = setTimeout(save, draftDelay);
  });
  form.addEventListener('submit', cancel);
  addEventListener('pagehide', () => {
    if (timer) navigator.sendBeacon(currentURLWith('keep', 'on'), textFields(form));
  });
}

// A double click submits once.
addEventListener('submit', (event) => {
  if (event.defaultPrevented || event.target.method !== 'post') return;
  if (event.target.dataset.sent) event.preventDefault();
  event.target.dataset.sent = 'yes';
});
addEventListener('pageshow', () => {
  for (const form of document.forms) delete form.dataset.sent;
});

// Let users check a password as they type it.
const showPassword = document.getElementById('show-password');
if (showPassword) {
  showPassword.hidden = false;
  showPassword.addEventListener('change', (event) => {
    document.getElementById('password').type = event.target.checked ? 'text' : 'password';
  });
}

// A filter applies as soon as an option is chosen. Typed filters wait for Enter or the button.
for (const form of document.querySelectorAll('form.filters')) {
  form.querySelector('button').hidden = !form.querySelector('input:not([type=hidden])');
  form.addEventListener('change', (event) => event.target.matches('select') && form.requestSubmit());
}

// After a change of language, return to the draft if one has been started on this page.
const initialURL = location.href;
document.getElementById('language').addEventListener('submit', (event) => {
  if (location.href !== initialURL) event.target.elements.back.value = location.pathname + location.search;
});

// A link such as /billing#seller unfolds the form of that name.
for (const folded of document.querySelectorAll('details[data-form]')) {
  if (location.hash !== '#' + folded.dataset.form) continue;
  folded.open = true;
  folded.querySelector('summary').focus();
}
