/** Encryption, authentication and authorization for test clusters. */
@NullMarked
package io.quorate.testkit.security;

import org.jspecify.annotations.NullMarked;
