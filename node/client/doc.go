// Package client calls the HTTPS API of milepost nodes and defines its request and response types. It links neither
// Raft nor a database.
//
// A client authenticates its node by a pinned TLS key. Responses are otherwise only as trustworthy as that node;
// fetch a proof file and use package verify for evidence. Resubmitting the same record is always safe.
package client
