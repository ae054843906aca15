// The repair order's form: saves a draft and shows the server's checks while the user types, and uploads photos.
if (document.getElementById('visit')) {
  const form = document.getElementById('visit');
  const photos = document.getElementById('photos');
  const uploadError = photos.querySelector('.error');
  const uploading = document.getElementById('uploading');
  const liveRegions = [
    'connection', 'car', 'last', 'warnings', 'notes', 'unit', 'on-file', 'plan', 'totals', 'other-actions',
  ];
  let edits = 0;
  let timer = 0;

  // Drafts are posted one at a time, so that an older one never overwrites a newer one.
  let checks = Promise.resolve();
  let activeChecks = 0;
  let activeUploads = 0;
  let deferredSubmit = null; // the submit event that waits for checks and uploads

  const resumeSubmit = () => {
    if (!deferredSubmit || activeChecks || activeUploads) return;
    const button = deferredSubmit.submitter;
    deferredSubmit = null;
    uploading.hidden = true;
    form.requestSubmit(button);
  };

  // A region with controls has a key, so that the user's own input never causes its replacement.
  const version = (region) => region.dataset.key ?? region.innerHTML;

  const replaceRegions = (page, ids) => {
    for (const id of ids) {
      const current = document.getElementById(id);
      const updated = page.getElementById(id);
      if (!current || !updated || version(current) === version(updated)) continue;
      const focused = current === document.activeElement;
      current.replaceWith(updated);
      if (focused) updated.focus();
    }
  };

  // applyButton shows the result of a button without discarding text that was typed in the meantime.
  const applyButton = (page, button, typedSince) => {
    if (button.name === 'km') {
      document.getElementById('km').value = button.value;
      document.getElementById('km').focus();
    } else if (button.name === 'expand') {
      const filled = page.getElementById(button.value)?.querySelectorAll('input, select') ?? [];
      document.getElementById(button.value).querySelectorAll('input, select').forEach((field, i) => {
        if (filled[i] && (!field.value || !typedSince)) field.value = filled[i].value;
      });
    }
  };

  // Once the draft is stored, reloading the page must open it instead of posting it again or starting another.
  const showAddress = () => {
    if (['/visit', '/visit/check'].includes(location.pathname) && form.elements.revision.value !== '0') {
      history.replaceState(null, '', `/visit/${form.elements.id.value}?go=on`);
    }
  };
  showAddress();

  const postDraft = async (button) => {
    const editsSent = edits;
    const body = textFields(form);
    if (button) body.append(button.name, button.value);
    const response = await fetch('/visit/check', { method: 'POST', body });
    if (response.redirected) { // The session expired, or the visit was changed elsewhere.
      if (editsSent !== edits) return postDraft();
      form.dataset.kept = 'yes';
      deferredSubmit = null;
      location = response.url;
      return;
    }
    const page = new DOMParser().parseFromString(await response.text(), 'text/html');
    const updated = page.getElementById('visit');
    if (!updated) return;
    form.elements.revision.value = updated.elements.revision.value;
    if (editsSent === edits) form.dataset.kept = 'yes';
    if (button) applyButton(page, button, editsSent !== edits);
    // A warning that appears after Save was pressed must not count as seen.
    if (!deferredSubmit) {
      const marked = [...document.querySelectorAll('[data-live]')].map((region) => region.id);
      replaceRegions(page, [...liveRegions, ...marked, 'attachments']);
    }
    showAddress();
  };

  const check = (button) => {
    activeChecks++;
    // After a network error, the next keystroke tries again.
    checks = checks.then(() => postDraft(button)).catch(() => {}).then(() => {
      activeChecks--;
      resumeSubmit();
    });
  };

  form.addEventListener('input', () => {
    edits++;
    delete form.dataset.kept;
    clearTimeout(timer);
    timer = setTimeout(check, draftDelay);
  });

  form.addEventListener('change', ({ target }) => {
    if (target.list?.id === 'catalogue') check({ name: 'expand', value: target.closest('.part-line').id });
  });

  addEventListener('pagehide', () => {
    if (edits && !form.dataset.kept && !form.dataset.sent) navigator.sendBeacon('/visit/check', textFields(form));
  });

  form.addEventListener('submit', (event) => {
    clearTimeout(timer);
    if (['km', 'drop'].includes(event.submitter?.name)) {
      event.preventDefault();
      check(event.submitter);
    } else if (activeChecks || activeUploads) {
      event.preventDefault();
      deferredSubmit = event;
      uploading.hidden = !activeUploads;
    }
  });

  // upload returns a message if the file needs the user's attention.
  const upload = async (file) => {
    try {
      const body = await shrinkPhoto(file);
      const response = await fetch(`/visit/${form.elements.id.value}/papers`, { method: 'POST', body });
      if (response.redirected) return photos.dataset.signedOut;
      if (!response.ok) return await response.text();
      return response.headers.has('Milepost-Location') ? photos.dataset.location : '';
    } catch {
      return photos.dataset.interrupted;
    }
  };

  form.querySelector('label > .error')?.parentElement.control.focus();

  photos.hidden = false;
  photos.querySelector('[type=file]').addEventListener('change', async (event) => {
    uploadError.textContent = '';
    activeUploads++;
    for (const file of [...event.target.files]) {
      uploadError.textContent = await upload(file) || uploadError.textContent;
    }
    event.target.value = '';
    activeUploads--;
    if (uploadError.textContent) {
      deferredSubmit = null;
      uploading.hidden = true;
    }
    check();
  });
}

// Suggests parts from the catalogue while the user types a part number.
document.addEventListener('input', async ({ target }) => {
  if (target.list?.id !== 'catalogue' || target.value.length < 2) return;
  const typed = target.value;
  const response = await fetch('/orders/parts?' + new URLSearchParams({ q: typed })).catch(() => null);
  if (!response?.ok || response.redirected || target.value !== typed) return;
  target.list.replaceChildren(...(await response.json()).map((part) => new Option(part.label, part.number)));
});
