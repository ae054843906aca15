package store

import (
	"context"
	"database/sql"
	"sync"
)

// maxStatements limits the compiled statements of each connection.
const maxStatements = 600

// statementCache retains compiled statements between the transactions of one pool, because compiling a short query
// takes longer than running it. It is safe for concurrent use.
type statementCache struct {
	mu      sync.Mutex
	byQuery map[string]*sql.Stmt // package sql closes them with the pool
}

// get returns a retained statement, or nil.
func (c *statementCache) get(query string) *sql.Stmt {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.byQuery[query]
}

// retain compiles a query for later transactions, unless it is known. It needs a connection of its own, so the caller's
// transaction must have ended. A full cache drops an arbitrary statement, so that rare queries cannot occupy it forever.
func (c *statementCache) retain(ctx context.Context, pool *sql.DB, query string) {
	if c.get(query) != nil {
		return
	}
	statement, err := pool.PrepareContext(ctx, query)
	if err != nil {
		return // the next transaction compiles the query itself, and reports any error
	}
	if surplus := c.add(query, statement); surplus != nil {
		surplus.Close() // transactions that use it can finish
	}
}

// add stores a statement, and returns the statement that it displaces, or nil.
func (c *statementCache) add(query string, statement *sql.Stmt) (surplus *sql.Stmt) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byQuery == nil {
		c.byQuery = map[string]*sql.Stmt{}
	}
	if c.byQuery[query] != nil {
		return statement
	}
	if len(c.byQuery) >= maxStatements {
		for other, displaced := range c.byQuery {
			delete(c.byQuery, other)
			surplus = displaced
			break
		}
	}
	c.byQuery[query] = statement
	return surplus
}
