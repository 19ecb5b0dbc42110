// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

/**
 * A generated deployment file. The same topology (declared cluster layout) always produces identical content.
 *
 * @param path its path, relative to the output directory
 * @param content its text
 */
public record RenderedFile(String path, String content) {}
