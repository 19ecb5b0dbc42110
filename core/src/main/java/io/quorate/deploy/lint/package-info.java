/**
 * Checks Compose files, Kubernetes manifests and properties: {@link io.quorate.deploy.lint.ManifestLint} reports what will break at run
 * time. It takes file contents and returns findings.
 */
@NullMarked
package io.quorate.deploy.lint;

import org.jspecify.annotations.NullMarked;
