// Offer passkeys in browsers that support them.
if (window.PublicKeyCredential?.parseCreationOptionsFromJSON) {
  // A ServerError carries a message that the desk has already translated.
  class ServerError extends Error {}

  const post = async (path, body) => {
    const response = await fetch(path, { method: 'POST', body });
    if (!response.ok) throw new ServerError(await response.text());
    return response;
  };

  // offer reveals a section whose button runs a WebAuthn ceremony. The ceremony returns the URL to open next.
  const offer = (id, ceremony) => {
    const section = document.getElementById(id);
    if (!section) return;
    section.hidden = false;
    const passwordForm = document.getElementById('with-password');
    if (passwordForm && !passwordForm.dataset.used) passwordForm.open = false;
    const message = section.querySelector('.error');
    section.querySelector('button').addEventListener('click', async (event) => {
      event.preventDefault();
      message.textContent = '';
      try {
        location = await ceremony(section);
      } catch (error) {
        message.textContent = error instanceof ServerError ? error.message : message.dataset.failed;
      }
    });
  };

  offer('passkey', async (section) => {
    const options = await (await post('/passkey')).json();
    const publicKey = PublicKeyCredential.parseRequestOptionsFromJSON(options.publicKey);
    await post('/passkey/used', JSON.stringify(await navigator.credentials.get({ publicKey })));
    return section.dataset.next;
  });

  offer('new-passkey', async (section) => {
    const form = section.closest('form');
    const options = await (await post('/passkey/new', form && textFields(form))).json();
    const publicKey = PublicKeyCredential.parseCreationOptionsFromJSON(options.publicKey);
    const response = await post('/passkey/made', JSON.stringify(await navigator.credentials.create({ publicKey })));
    return response.text();
  });
}
