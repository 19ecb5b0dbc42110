// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import static io.quorate.architecture.Golden.assertGolden;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.problem.Finding;
import io.quorate.problem.Finding.Level;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The texts of a cut-over check, as users see them. */
class CutoverTextsTest {
    private final CutoverReport blocked = new Move()
            .source(side -> side.acls(Move.notRead()).quotas(Move.notRead()))
            .rollback(Optional.empty())
            .check(Move.builder().acceptUnknown(CutoverRule.ACLS_EQUAL, "neither cluster has an authorizer"));

    @Test
    void reports() {
        assertGolden("cutover-ready", new Move().check().describe());
        assertGolden("cutover-blocked", blocked.describe());
    }

    @Test
    void exactlyTheObstaclesAreErrors() {
        assertThat(blocked.items())
                .filteredOn(item -> item.level() == Level.ERROR)
                .hasSize(2)
                .isEqualTo(blocked.obstacles());
        assertThat(blocked.item(CutoverRule.ACLS_EQUAL).level()).isEqualTo(Level.WARNING);
        assertThat(blocked.item(CutoverRule.DRAINED).level()).isEqualTo(Level.INFO);
        assertThat(blocked.item(CutoverRule.ROLLBACK_SAVED).message())
                .isEqualTo("ROLLBACK_SAVED: offsets of the source: no backup was given");
        assertThat(blocked.item(CutoverRule.ROLLBACK_SAVED).remedy()).startsWith("Take one now");
    }

    @Test
    void aFindingIsAnErrorExactlyIfItFailsTheCheck() {
        Move unread = new Move().source(side -> side.quotas(Move.notRead()));
        CutoverReport unknown = unread.check();
        CutoverReport accepted = unread.check(Move.builder().acceptUnknown(CutoverRule.QUOTAS_EQUAL, "managed"));
        CutoverReport broken = new Move()
                .rollback(Optional.empty())
                .check(Move.builder().acceptUnknown(CutoverRule.ROLLBACK_SAVED, "does not cover a failure"));

        assertThat(unknown.isGreen()).isFalse();
        assertThat(findings(unknown)).extracting(Finding::level).containsExactly(Level.ERROR);
        assertThat(accepted.isGreen()).isTrue();
        assertThat(findings(accepted)).extracting(Finding::level).containsExactly(Level.WARNING);
        assertThat(broken.isGreen()).isFalse();
        assertThat(findings(broken)).extracting(Finding::level).containsExactly(Level.ERROR);
        assertThat(findings(broken))
                .extracting(Finding::message)
                .containsExactly("offsets of the source: no backup was given");
        assertThat(findings(blocked))
                .extracting(Finding::level)
                .containsExactly(Level.WARNING, Level.ERROR, Level.ERROR);
    }

    private static List<? extends Finding> findings(CutoverReport report) {
        return report.items().stream().flatMap(item -> item.findings().stream()).toList();
    }
}
