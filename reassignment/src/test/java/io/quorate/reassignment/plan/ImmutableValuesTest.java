// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.Quorate;
import io.quorate.architecture.ImmutableValues;
import io.quorate.internal.facade.FeatureContexts;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.throttle.TimeWindow;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;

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

    @Override
    protected Map<Class<?>, Supplier<Object>> recipes() {
        return Map.of(
                ReplicaMapBuilder.class,
                () -> new ReplicaMapBuilder(List.of(new PlacementBroker(
                                1,
                                null,
                                PlacementBroker.Status.AVAILABLE,
                                1,
                                List.of(new LogDirRoom("/a", OptionalLong.empty(), false, OptionalLong.empty())))))
                        .topic("0", new Uuid(9, 9), 1)
                        .partition(1, 1));
    }
}
