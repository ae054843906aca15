// Offer passkeys in browsers that support them.
if (window.PublicKeyCredential?.parseCreationOptionsFromJSON) {
  // A ServerError carries a message that the desk has already translated.
  class ServerError extends Error {}

  const post = async (path, body) => {
    const response = await fetch(path, { method: 'POST', body });
    if (!response.ok) throw new ServerError(await response.text());
    return response;
  };

  const base64url = (data) => {
    const bytes = ArrayBuffer.isView(data) ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength) : new Uint8Array(data);
    return btoa(String.fromCharCode(...bytes)).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  };

  // serialise avoids the credential's toJSON, which throws for the objects that some password managers return.
  const serialise = (credential) => {
    const response = { transports: credential.response.getTransports?.() };
    for (const name of ['clientDataJSON', 'attestationObject', 'authenticatorData', 'signature', 'userHandle']) {
      if (credential.response[name]) response[name] = base64url(credential.response[name]);
    }
    return JSON.stringify({ id: credential.id, rawId: base64url(credential.rawId), type: credential.type, response });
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
    await post('/passkey/used', serialise(await navigator.credentials.get({ publicKey })));
    return section.dataset.next;
  });

  offer('new-passkey', async (section) => {
    const form = section.closest('form');
    const options = await (await post('/passkey/new', form && textFields(form))).json();
    const publicKey = PublicKeyCredential.parseCreationOptionsFromJSON(options.publicKey);
    const response = await post('/passkey/made', serialise(await navigator.credentials.create({ publicKey })));
    return response.text();
  });
}
