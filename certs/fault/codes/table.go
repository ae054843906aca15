package codes

// Exit statuses that a code can produce.
var (
	refused  = []int{1}    // a node or a check rejected the input
	failed   = []int{2}    // the command could not run
	either   = []int{1, 2} // 1 if reported by a node or a check, 2 if found in the command's own input
	degraded = []int{3}    // used only by `milepost cluster status --check` and `milepost monitor --once`
	never    []int         // the code never terminates a command
)

// sections lists the error codes in the order used by docs/reference/errors.md.
var sections = []Section{
	temporaryErrors,
	requestErrors,
	documentErrors,
	recordFormatErrors,
	recordPermissionErrors,
	caseErrors,
	keyErrors,
	readErrors,
	proposalErrors,
	verificationErrors,
	outsideErrors,
	attachmentErrors,
	nodeErrors,
	storageErrors,
	commandErrors,
}
