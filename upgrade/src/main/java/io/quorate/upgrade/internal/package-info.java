// SPDX-License-Identifier: Apache-2.0
/**
 * Helpers that several packages of this module share. They are not API.
 *
 * <ul>
 *   <li>{@link ControllerConfigs}: which broker settings KRaft controllers read from their own files.
 *   <li>{@link AuthorizerSettings}: the settings of an authorizer, and how Kafka reads {@code super.users}.
 *   <li>{@link FormerControllers}: when the registration of a removed controller blocks a feature level, and the remedy.
 *   <li>{@link CsvResource}: reads the CSV tables in the jar.
 *   <li>{@link DisplayNames}: the words that messages use for enum constants.
 * </ul>
 */
@NullMarked
package io.quorate.upgrade.internal;

import org.jspecify.annotations.NullMarked;
