// Show times in the reader's own time zone.
for (const element of document.querySelectorAll('time[data-due]')) {
  const page = document.documentElement;
  const length = element.dataset.due;
  const time = new Date(element.dateTime);
  const text = time.toLocaleString(page.lang === 'en' ? 'en-GB' : page.lang, {
    weekday: length,
    day: 'numeric',
    month: length,
    year: time.getFullYear() === new Date().getFullYear() ? undefined : 'numeric',
    hour: '2-digit',
    minute: '2-digit',
  });
  element.textContent = length === 'long' ? page.dataset.localTime.replace('%s', text) : text;
}
