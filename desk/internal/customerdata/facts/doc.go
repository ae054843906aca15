// Package facts stores the off-log data that business functions supply, such as surveys and finance agreements.
//
// [Kinds] defines each kind's owner and typed fields. A fact is stored once, is validated against its kind, and is
// deleted with its customer. Callers check permissions.
package facts
