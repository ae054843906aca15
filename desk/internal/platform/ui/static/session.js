// Warn two minutes before the session ends, and leave the page when it has ended. Another tab may have extended the
// session, so the server is consulted first. GET /session does not count as activity: idle tabs cannot keep each other
// signed in.
if (document.body.dataset.idle) {
  const warningPeriod = 120_000;
  const pollInterval = 5_000;
  const idleWarning = document.getElementById('ending');
  const limitWarning = document.getElementById('closing');
  const stayButton = document.getElementById('stay');
  let idleAt, endsAt;
  let polledAt = 0;

  const setRemaining = ({ idle, total }) => {
    idleAt = Date.now() + 1000 * idle;
    endsAt = Date.now() + 1000 * total;
  };
  const remaining = () => Math.min(idleAt, endsAt) - Date.now();

  const poll = async () => {
    polledAt = Date.now();
    try {
      const response = await fetch('/session', { signal: AbortSignal.timeout(pollInterval) });
      setRemaining(await response.json());
    } catch {
      // Without a connection, the last known deadlines apply.
    }
    if (remaining() <= 0) {
      clearInterval(timer);
      location = '/signin?ended=1&next=' + encodeURIComponent(location.pathname + location.search);
      return;
    }
    const nearLimit = endsAt - Date.now() <= warningPeriod;
    const nearIdle = !nearLimit && remaining() <= warningPeriod;
    const newlyNearLimit = nearLimit && limitWarning.hidden;
    const newlyNearIdle = nearIdle && idleWarning.hidden;
    limitWarning.hidden = !nearLimit;
    idleWarning.hidden = !nearIdle;
    if (newlyNearLimit) limitWarning.scrollIntoView();
    if (newlyNearIdle) stayButton.focus();
  };

  setRemaining({ idle: document.body.dataset.idle, total: document.body.dataset.ends });
  const timer = setInterval(() => {
    if (remaining() <= warningPeriod && Date.now() - polledAt >= pollInterval) poll();
  }, 1000);
  stayButton.addEventListener('click', () => fetch('/stay', { method: 'POST' }).finally(poll));
}
