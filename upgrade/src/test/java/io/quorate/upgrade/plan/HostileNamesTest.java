// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.architecture.HostileNames;

class HostileNamesTest extends HostileNames {}
