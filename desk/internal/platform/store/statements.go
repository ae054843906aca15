package store

import (
	"context"
	"database/sql"
	"sync"
)

// maxStatements limits the compiled statements of each connection. Further queries are compiled in each transaction.
const maxStatements = 600

// statementCache retains compiled statements between the transactions of one pool, because compiling a short query
// takes longer than running it. It is safe for concurrent use.
type statementCache struct {
	mu      sync.Mutex
	byQuery map[string]*sql.Stmt // package sql closes them with the pool
}

// get returns a retained statement, or nil. It also reports whether there is room for another.
func (c *statementCache) get(query string) (statement *sql.Stmt, room bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.byQuery[query], len(c.byQuery) < maxStatements
}

// retain compiles a query for later transactions, unless it is known or the cache is full. It needs a connection of its
// own, so the caller's transaction must have ended.
func (c *statementCache) retain(ctx context.Context, pool *sql.DB, query string) {
	if known, room := c.get(query); known != nil || !room {
		return
	}
	statement, err := pool.PrepareContext(ctx, query)
	if err != nil {
		return // the next transaction compiles the query itself, and reports any error
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byQuery == nil {
		c.byQuery = map[string]*sql.Stmt{}
	}
	if c.byQuery[query] != nil {
		statement.Close()
		return
	}
	c.byQuery[query] = statement
}
