// Package wire implements a node's single TCP port. All traffic uses TLS 1.3 with pinned Ed25519 keys (see
// certs.ServerConfig), and ALPN separates Raft from HTTPS.
//
// # Guarantees
//
// Only keys accepted by Config.RaftPeer reach Raft, and Raft only connects to keys returned by Config.PinsOf. HTTPS
// clients may be anonymous; certs.PinOf(*r.TLS) identifies a client that presented a key. Accept and Dial return
// connections whose handshake is complete, because Raft's transport sets no deadline for it.
//
// Once the callbacks reject a key and CloseKey has been called, that key has no connection and cannot open one.
// CloseStrangers does the same for the incoming Raft connections of unregistered keys.
//
// A flood of new connections uses at most MaxComputing cores, and slow clients do not delay other handshakes. No key
// holder or address can occupy all HTTPS connections.
//
// # Assumptions
//
// Callbacks must return promptly and be safe for concurrent use. The caller authorises requests and sets
// http.Server's ReadHeaderTimeout and IdleTimeout. Floods from many addresses need a firewall, although established
// Raft connections survive them.
//
// # Idle connections
//
// Raft connections have no idle deadline, because a pooled connection may not be needed until the next election. TCP
// keepalive detects a lost peer after about 25 s. On Linux, a Raft connection also closes if data stays
// unacknowledged for 15 s. HTTPS connections are exempt, since a client may pause a download.
package wire
