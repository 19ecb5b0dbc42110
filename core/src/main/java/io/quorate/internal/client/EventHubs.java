// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.client;

import java.util.regex.Pattern;

/** Recognises Azure Event Hubs by its host names, so that client settings and their checks can allow for the service's limits. */
public final class EventHubs {
    /** Matches the host of a namespace in the public cloud, or in the clouds for China, the US Government and Germany. */
    public static final Pattern HOST = Pattern.compile(
            ".+\\.servicebus\\.(windows\\.net|chinacloudapi\\.cn|usgovcloudapi\\.net|cloudapi\\.de)\\.?",
            Pattern.CASE_INSENSITIVE);

    private EventHubs() {}
}
