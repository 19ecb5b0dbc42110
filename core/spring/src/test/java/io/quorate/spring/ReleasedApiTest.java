// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.architecture.ReleasedApi;

class ReleasedApiTest extends ReleasedApi {}
