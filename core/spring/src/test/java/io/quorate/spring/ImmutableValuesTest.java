// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.architecture.ImmutableValues;

class ImmutableValuesTest extends ImmutableValues {}
