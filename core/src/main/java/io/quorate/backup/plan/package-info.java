/** Plans a restore: the steps that bring a cluster in line with a backup. Nothing here changes a cluster. */
@NullMarked
package io.quorate.backup.plan;

import org.jspecify.annotations.NullMarked;
