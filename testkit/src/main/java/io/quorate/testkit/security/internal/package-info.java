/**
 * Generates throwaway certificates, passwords and users, and the matching node and client properties. Internal: it changes without notice.
 */
@NullMarked
package io.quorate.testkit.security.internal;

import org.jspecify.annotations.NullMarked;
