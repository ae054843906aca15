// Print buttons need JavaScript, so they start hidden. Without JavaScript, users print from the browser's menu.
for (const button of document.querySelectorAll('[data-print]')) {
  button.hidden = false;
  button.addEventListener('click', () => print());
}
