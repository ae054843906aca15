// Package command holds what the groups of commands share: common flags, operands, connections to a node, prompts,
// output and exit statuses. It defines no command.
//
// Commands read and write only through their cli.Context, and take the time from Now, so that tests can run them in
// one process. Passphrase is the exception: it reads from the terminal.
package command
