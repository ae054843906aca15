// The check-in form: saves a draft and shows the server's checks while the user types, and uploads photos.
if (document.getElementById('visit')) {
  const form = document.getElementById('visit');
  const liveRegions = ['line', 'car', 'last', 'warnings', 'notes', 'unit'];
  let latestRequest = 0;
  let edits = 0;
  let timer = 0;
  let activeUploads = 0;
  let saveAfterUploads = false;

  // check posts the draft and replaces the given regions with those of the response.
  const check = async (regions, button) => {
    const request = ++latestRequest;
    const editsSent = edits;
    let page;
    try {
      const response = await fetch('/visit/check', { method: 'POST', body: textFields(form, button) });
      if (response.redirected) {
        location = response.url;
        return;
      }
      page = new DOMParser().parseFromString(await response.text(), 'text/html');
    } catch {
      return; // The next keystroke tries again.
    }
    if (request !== latestRequest || !page.getElementById('visit')) return;
    if (editsSent === edits) form.dataset.kept = 'yes';
    for (const id of regions) {
      const current = document.getElementById(id);
      const updated = page.getElementById(id);
      if (current && updated && current.innerHTML !== updated.innerHTML) current.replaceWith(updated);
    }
    if (button?.name === 'km') {
      form.elements.km.value = page.getElementById('km').value;
      form.elements.km.focus();
    }
    if (button?.name === 'more' || button?.name === 'recall') {
      document.querySelector('#lines .line:last-child input')?.focus();
    }
    if (location.pathname === '/visit' && (form.elements.vin?.value || form.elements.km?.value)) {
      history.replaceState(null, '', '/visit/' + form.elements.id.value);
    }
  };

  form.addEventListener('input', () => {
    edits++;
    delete form.dataset.kept;
    clearTimeout(timer);
    timer = setTimeout(check, draftDelay, liveRegions);
  });

  addEventListener('pagehide', () => {
    if (edits && !form.dataset.kept && !form.dataset.sent) navigator.sendBeacon('/visit/check', textFields(form));
  });

  form.addEventListener('submit', (event) => {
    clearTimeout(timer);
    if (event.submitter?.getAttribute('formaction') === '/visit/check') {
      event.preventDefault();
      check([...liveRegions, 'lines', 'attachments'], event.submitter);
    } else if (activeUploads) {
      event.preventDefault();
      saveAfterUploads = true;
      document.getElementById('uploading').hidden = false;
    } else {
      latestRequest++; // Ignore checks that are still in flight.
    }
  });

  const photos = document.getElementById('photos');
  const uploadError = photos.querySelector('.error');

  const upload = async (file) => {
    try {
      const body = await shrinkPhoto(file);
      const response = await fetch(`/visit/${form.elements.id.value}/papers`, { method: 'POST', body });
      if (response.redirected) uploadError.textContent = photos.dataset.signedOut;
      else if (!response.ok) uploadError.textContent = await response.text();
    } catch {
      uploadError.textContent = photos.dataset.interrupted;
    }
  };

  photos.hidden = false;
  photos.querySelector('[type=file]').addEventListener('change', async (event) => {
    uploadError.textContent = '';
    activeUploads++;
    for (const file of [...event.target.files]) await upload(file);
    event.target.value = '';
    activeUploads--;
    if (!activeUploads && saveAfterUploads) {
      saveAfterUploads = false;
      document.getElementById('uploading').hidden = true;
      if (!uploadError.textContent && form.reportValidity()) {
        form.requestSubmit();
        return;
      }
    }
    check([...liveRegions, 'attachments']);
  });
}
