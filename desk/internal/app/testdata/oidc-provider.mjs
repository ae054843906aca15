// Runs the certified provider from npm's oidc-provider on loopback, with its development login page, and prints its URL.
// Arguments: the package's directory, the desk's client secret and the desk's redirect URI.
import { createServer } from 'node:http';
import { pathToFileURL } from 'node:url';

const [directory, secret, redirectURI] = process.argv.slice(2);
const { default: Provider } = await import(pathToFileURL(`${directory}/lib/index.js`));
const server = createServer().listen(0, '127.0.0.1', () => {
  const issuer = `http://127.0.0.1:${server.address().port}`;
  const provider = new Provider(issuer, {
    clients: [{ client_id: 'desk', client_secret: secret, redirect_uris: [redirectURI] }],
    claims: { openid: ['sub'], email: ['email'], profile: ['name'] },
    // A login name with an @ has a mailbox.
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, name: 'Sam', ...(sub.includes('@') && { email: sub }) }) }),
  });
  server.on('request', provider.callback());
  console.log(`issuer ${issuer}`);
});
