// A menu closes on Escape, and when a click or the focus goes elsewhere.
function closeMenus(except) {
  for (const menu of document.querySelectorAll('details.menu[open]')) menu.open = menu.contains(except);
}
for (const type of ['click', 'focusin']) addEventListener(type, (event) => closeMenus(event.target));
addEventListener('keydown', (event) => {
  if (event.key !== 'Escape') return;
  event.target.closest('details.menu')?.querySelector('summary').focus();
  closeMenus(null);
});
