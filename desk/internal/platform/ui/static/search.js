// The header's search: a keyboard shortcut, and suggestions while the user types.
if (document.getElementById('search')) {
  const field = document.getElementById('search');
  const list = document.getElementById('suggestions');
  const announcement = field.form.querySelector('[role=status]');
  const delay = 120;
  let timer = 0;
  let request = new AbortController();
  let loading = null; // settles when the suggestions match the field

  const options = () => [...list.children];
  const selected = () => list.querySelector('[aria-selected=true]');

  const select = (option) => {
    for (const other of options()) other.ariaSelected = String(other === option);
    if (option) field.setAttribute('aria-activedescendant', option.id);
    else field.removeAttribute('aria-activedescendant');
    option?.scrollIntoView({ block: 'nearest' });
  };

  const show = (visible) => {
    list.hidden = !visible || options().length === 0;
    field.ariaExpanded = String(!list.hidden);
    select(null);
  };

  const option = ({ url, plate, text, detail, kind }, index) => {
    const element = (tag, className, ...content) => {
      const created = Object.assign(document.createElement(tag), { className });
      created.append(...content);
      return created;
    };
    const name = element('span', '', element('bdi', '', text), element('small', '', detail));
    const link = element('a', '', plate ? element('bdi', 'plate', plate) : '', name, element('small', '', kind));
    return Object.assign(link, { href: url, id: `suggestion-${index}`, role: 'option', tabIndex: -1 });
  };

  const suggest = async (signal) => {
    try {
      const response = await fetch('/search/suggestions?q=' + encodeURIComponent(field.value), { signal });
      const { suggestions, summary } = await response.json();
      list.replaceChildren(...suggestions.map(option));
      announcement.textContent = summary;
      show(document.activeElement === field);
    } catch {
      // Without suggestions, Enter still searches.
      if (!signal.aborted) list.replaceChildren();
    }
  };

  const load = () => {
    clearTimeout(timer);
    loading ??= suggest(request.signal);
    return loading;
  };

  Object.assign(field, { role: 'combobox', ariaAutoComplete: 'list', ariaExpanded: 'false' });
  field.setAttribute('aria-controls', list.id);

  field.addEventListener('input', () => {
    request.abort();
    request = new AbortController();
    loading = null;
    select(null);
    clearTimeout(timer);
    timer = setTimeout(load, delay);
  });

  // Keys are handled in order and wait for the suggestions, so that a fast typist never chooses an outdated one.
  let keys = Promise.resolve();
  field.addEventListener('keydown', (event) => {
    if (event.isComposing) return;
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step) {
      event.preventDefault();
      keys = keys.then(load).then(() => {
        if (list.hidden) show(true);
        const positions = [null, ...options()];
        select(positions.at((positions.indexOf(selected()) + step) % positions.length));
      });
    } else if (event.key === 'Escape' && !list.hidden) {
      event.preventDefault();
      show(false);
    }
  });

  field.form.addEventListener('submit', (event) => {
    event.preventDefault();
    keys = keys.then(() => (selected() ? selected().click() : field.form.submit()));
  });

  // The field retains the focus while a suggestion is clicked.
  list.addEventListener('mousedown', (event) => event.preventDefault());
  field.addEventListener('blur', () => show(false));

  addEventListener('keydown', (event) => {
    const command = event.ctrlKey || event.metaKey;
    const typing = event.target.matches('input:not([type=checkbox], [type=radio]), textarea, select');
    if (command ? event.key !== 'k' : event.key !== '/' || typing) return;
    event.preventDefault();
    field.focus();
    field.select();
  });
}
