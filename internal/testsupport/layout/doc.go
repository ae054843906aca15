// Package layout contains the tests of the module's structure. It has no code of its own.
//
// The tests check the direction of imports between the layers and between the desk's areas, and the list of packages
// that other modules can import. They read the import declarations of every Go file, whatever its build constraints.
// Test files and the module node/thirdparty may import any layer.
package layout
