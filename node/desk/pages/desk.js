// What the pages do by themselves where scripts run. Without it they work too.
'use strict'
{
  // Photos are made smaller here, and lose what they tell of when and where.
  const smaller = async (file) => {
    if (!file.type.startsWith('image/')) return file
    const picture = await createImageBitmap(file), scale = Math.min(1, 2400 / Math.max(picture.width, picture.height))
    const canvas = document.createElement('canvas')
    canvas.width = Math.round(picture.width * scale)
    canvas.height = Math.round(picture.height * scale)
    canvas.getContext('2d').drawImage(picture, 0, 0, canvas.width, canvas.height)
    return new Promise((done) => canvas.toBlob(done, 'image/jpeg', 0.85))
  }

  for (const input of document.querySelectorAll('.deed [type=file]')) {
    input.addEventListener('change', async () => {
      const all = new DataTransfer()
      for (const file of input.files) {
        try {
          const is = await smaller(file)
          all.items.add(is === file ? file : new File([is], file.name, { type: is.type }))
        } catch { all.items.add(file) } // the desk says what is wrong with it
      }
      input.files = all.files
    })
  }

  // What is typed in a case is kept, as it is for a car that comes in.
  for (const f of document.querySelectorAll('.deed')) {
    const address = (name, value) => { const u = new URL(location); u.searchParams.set(name, value); return u }
    const text = () => new URLSearchParams([...new FormData(f)].filter(([, is]) => typeof is === 'string'))
    let timer = 0
    const keep = (send) => { clearTimeout(timer); timer = 0; return send(address('keep', 'on'), text()) }
    f.addEventListener('input', () => {
      history.replaceState(null, '', address('typed', f.elements.id.value))
      clearTimeout(timer)
      timer = setTimeout(keep, 350, (to, body) => fetch(to, { method: 'POST', body }).then((is) => { if (is.redirected) location = is.url }, () => {}))
    })
    f.addEventListener('submit', () => { clearTimeout(timer); timer = 0 })
    addEventListener('pagehide', () => { if (timer) keep((to, body) => navigator.sendBeacon(to, body)) })
  }

  // Pressed twice is sent once.
  addEventListener('submit', (e) => {
    if (e.defaultPrevented || e.target.method !== 'post') return
    if (e.target.dataset.sent) e.preventDefault()
    e.target.dataset.sent = 'yes'
  })
  addEventListener('pageshow', () => { for (const f of document.forms) delete f.dataset.sent })

  // Moments are told by the reader's own clock.
  for (const t of document.querySelectorAll('time[data-due]')) {
    const how = t.dataset.due, at = new Date(t.dateTime), year = at.getFullYear() === new Date().getFullYear() ? undefined : 'numeric'
    const words = { weekday: how, day: 'numeric', month: how, year, hour: '2-digit', minute: '2-digit' }
    t.textContent = new Intl.DateTimeFormat('en-GB', words).format(at) + (how === 'long' ? ', your time' : '')
  }

  const form = document.getElementById('visit')
  // parts of the page on which a car comes in that follow what is typed
  const following = ['line', 'car', 'last', 'warnings', 'notes', 'unit']
  let asked = 0, typed = 0, timer = 0

  // look sends what is typed, which the desk keeps, and shows what it says to that.
  const look = async (button) => {
    const mine = ++asked, sent = typed
    const data = new FormData(form, button instanceof HTMLElement ? button : undefined)
    let page
    try {
      const answer = await fetch('/visit/check', { method: 'POST', body: new URLSearchParams(data) })
      if (answer.redirected) { location = answer.url; return }
      page = new DOMParser().parseFromString(await answer.text(), 'text/html')
    } catch { return } // the next keystroke tries again
    if (mine !== asked) return
    if (sent === typed) form.dataset.kept = 'yes'
    for (const id of button ? [...following, 'lines', 'papers'] : following) {
      const is = document.getElementById(id), then = page.getElementById(id)
      if (is && then && is.innerHTML !== then.innerHTML) is.replaceWith(document.adoptNode(then))
    }
    const km = page.getElementById('km')
    if (button?.name === 'km' && km) { form.elements.km.value = km.value; form.elements.km.focus() }
    if (button?.name === 'more' || button?.name === 'recall') document.querySelector('#lines .line:last-child input')?.focus()
    if (location.pathname === '/visit' && (form.elements.vin?.value || form.elements.km?.value)) history.replaceState(null, '', '/visit/' + form.elements.id.value)
  }

  if (form) {
    form.addEventListener('input', () => { typed++; delete form.dataset.kept; clearTimeout(timer); timer = setTimeout(look, 350) })
    addEventListener('pagehide', () => { // the last keystrokes before a reload
      if (!form.dataset.kept && !form.dataset.sent && timer) navigator.sendBeacon('/visit/check', new URLSearchParams(new FormData(form)))
    })
    let uploads = 0, saves = false // Save waits for photos that are on their way
    form.addEventListener('submit', (e) => {
      clearTimeout(timer)
      if (e.submitter?.formAction.endsWith('/visit/check')) { e.preventDefault(); look(e.submitter); return }
      if (uploads) { e.preventDefault(); saves = true; document.getElementById('uploading').hidden = false; return }
      asked++ // what is under way comes too late
    })

    const photos = document.getElementById('photos'), says = photos.querySelector('.wrong')
    photos.hidden = false
    photos.querySelector('input').addEventListener('change', async (e) => {
      e.stopPropagation()
      says.textContent = ''
      const files = [...e.target.files]
      uploads++
      for (const file of files) {
        try {
          const answer = await fetch('/visit/' + form.elements.id.value + '/papers', { method: 'POST', body: await smaller(file) })
          if (answer.redirected) says.textContent = 'You were signed out. Sign in, and choose it again.'
          else if (!answer.ok) says.textContent = await answer.text()
        } catch { says.textContent = 'This file can’t be read here. Choose a photo or a PDF.' }
      }
      e.target.value = ''
      if (!--uploads && saves) {
        saves = false
        document.getElementById('uploading').hidden = true
        if (!says.textContent && form.reportValidity()) { form.requestSubmit(); return }
      }
      look({ name: 'photo' })
    })
  }

  // Passkeys: the desk asks, the phone or computer answers.
  if (window.PublicKeyCredential?.parseCreationOptionsFromJSON) {
    const post = async (path, body) => {
      const answer = await fetch(path, { method: 'POST', body })
      if (!answer.ok) throw new Error(await answer.text())
      return answer
    }
    const offer = (id, act) => {
      const box = document.getElementById(id)
      if (!box) return
      const says = box.querySelector('.wrong'), way = document.getElementById('password-way')
      box.hidden = false
      if (way && !way.dataset.used) way.open = false
      box.querySelector('button').addEventListener('click', async () => {
        says.textContent = ''
        try { location = await act(box) } catch (e) {
          says.textContent = e.name === 'Error' ? e.message : 'That didn’t work. Try again, or use a password and a code.'
        }
      })
    }
    offer('passkey', async (box) => {
      const asked = await (await post('/passkey')).json()
      const shown = await navigator.credentials.get({ publicKey: PublicKeyCredential.parseRequestOptionsFromJSON(asked.publicKey) })
      await post('/passkey/used', JSON.stringify(shown))
      return box.dataset.next
    })
    offer('new-passkey', async (box) => {
      const about = box.closest('form')
      const asked = await (await post('/passkey/new', new URLSearchParams(about ? new FormData(about) : {}))).json()
      const made = await navigator.credentials.create({ publicKey: PublicKeyCredential.parseCreationOptionsFromJSON(asked.publicKey) })
      return (await post('/passkey/made', JSON.stringify(made))).text()
    })
  }

  // A history is filtered at once.
  for (const f of document.querySelectorAll('.filters')) {
    f.querySelector('button').hidden = true
    f.addEventListener('change', () => f.requestSubmit())
  }

  // Two minutes before a session ends, it says so.
  const idle = +document.body.dataset.idle
  if (idle) {
    const ending = document.getElementById('ending')
    const closing = document.getElementById('closing'), ends = Date.now() + 1000 * document.body.dataset.ends
    let since = Date.now()
    const fetched = window.fetch
    window.fetch = (...a) => { since = Date.now(); ending.hidden = true; return fetched(...a) }
    document.getElementById('stay').addEventListener('click', () => fetch('/stay', { method: 'POST' }))
    const watch = setInterval(() => {
      const gone = (Date.now() - since) / 1000, left = (ends - Date.now()) / 1000
      if (gone >= idle || left <= 0) {
        clearInterval(watch)
        location = '/signin?ended=1&next=' + encodeURIComponent(location.pathname + location.search)
      } else if (left <= 120) {
        if (closing.hidden) { closing.hidden = false; ending.hidden = true; closing.scrollIntoView() }
      } else if (gone >= idle - 120 && ending.hidden) { ending.hidden = false; document.getElementById('stay').focus() }
    }, 1000)
  }
}
