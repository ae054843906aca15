// Package repository contains the tests of the module's structure and of its manual. It has no code of its own.
//
// The first check the direction of imports between the layers and between the desk's areas, and the list of packages
// that other modules can import. They read the import declarations of every Go file, whatever its build constraints.
// Test files and the module node/thirdparty may import any layer. They also check that code names record types by
// their constants, and reads only fields that exist.
//
// The others check relative links and heading anchors, both in the repository and in the copy that packages install,
// but fetch no external URL. They also check that the index lists every page, that guides contain no test commands or
// benchmarks, and that releases are named by version rather than by commit.
package repository
