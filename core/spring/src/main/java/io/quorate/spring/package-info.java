// SPDX-License-Identifier: Apache-2.0
/**
 * Spring Boot 3.5 and 4 integration: topics declared in {@code application.yml} are checked before any client produces or consumes. It is
 * configured through {@code quorate.*} properties (see {@code docs/spring-boot.md}); applications do not call this package.
 */
@NullMarked
package io.quorate.spring;

import org.jspecify.annotations.NullMarked;
