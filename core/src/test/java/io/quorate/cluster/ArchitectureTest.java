// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import io.quorate.architecture.ClientLinks;
import io.quorate.architecture.CoreLayers;
import io.quorate.architecture.Floors;
import io.quorate.architecture.ProductAlone;

@AnalyzeClasses(packages = "io.quorate", importOptions = ProductAlone.class)
@ArchTag("sweep")
class ArchitectureTest {
    @ArchTest
    static final ArchTests FLOORS = ArchTests.in(Floors.class);

    @ArchTest
    static final ArchTests LAYERS = ArchTests.in(CoreLayers.class);

    @ArchTest
    static final ArchTests CLIENT_LINKS = ArchTests.in(ClientLinks.class);
}
