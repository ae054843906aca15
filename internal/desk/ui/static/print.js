// Print buttons stay hidden without JavaScript, where the browser's own command serves.
for (const button of document.querySelectorAll('[data-print]')) {
  button.hidden = false;
  button.addEventListener('click', () => print());
}
