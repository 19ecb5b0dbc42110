// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.Quorate;
import io.quorate.architecture.ImmutableValues;
import io.quorate.internal.facade.FeatureContexts;
import io.quorate.reassignment.throttle.TimeWindow;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;

class ImmutableValuesTest extends ImmutableValues {
    @Override
    protected List<Object> samples() {
        Quorate quorate = Quorate.using(standIn(Admin.class));
        return List.of(
                quorate,
                quorate.claims(),
                FeatureContexts.of(quorate),
                TimeWindow.daily(LocalTime.MIDNIGHT, LocalTime.NOON, ZoneOffset.UTC),
                TrafficRates.of(Map.of()));
    }
}
