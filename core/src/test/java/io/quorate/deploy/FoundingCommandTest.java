// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ClusterTopologyBuilder;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the founding command with a stub for kubectl. */
@Tag("sweep")
class FoundingCommandTest extends ScriptFixture {
    @Test
    void theCommandGivesThePermitsOnlyWhenTheLastPodWaits() throws Exception {
        assertThat(found("*node-2*test*) [ $(cat clock) -gt 600 ];;"))
                .containsSubsequence(
                        "wait for one: kafka-node-2",
                        "permit kafka-node-0",
                        "permit kafka-node-1",
                        "permit kafka-node-2")
                .endsWith("status 0\n");
    }

    @Test
    void theCommandEndsWithoutAPermitIfAPodNeverStarts() throws Exception {
        assertThat(found("*node-2*) exit 1;;"))
                .contains("Gave up")
                .doesNotContain("permit kafka")
                .endsWith("status 1\n");
    }

    @Test
    void theCommandGivesNoPermitToAReplacedVolumeBesideAFormattedController() throws Exception {
        assertThat(found("*get*node-2*) printf 0;;"))
                .doesNotContain("permit kafka")
                .endsWith("status 0\n");
    }

    @Test
    void theCommandRepeatsAPermitThatFailed() throws Exception {
        assertThat(found("*node-1*touch*) [ $(cat clock) -gt 600 ] && echo permit $4;;"))
                .containsSubsequence("Cannot create", "permit kafka-node-1", "permit kafka-node-2")
                .endsWith("status 0\n");
    }

    @Test
    void theCommandFailsWithoutAPermitIfABrokerHasMetadata() throws Exception {
        write("data/__cluster_metadata-0/00000000000000000000.log", "a batch");

        assertThat(foundWithBrokers())
                .contains("kafka-broker-1 has metadata", "Controller disks are lost")
                .doesNotContain("permit kafka")
                .endsWith("status 1\n");
    }

    @Test
    void theCommandIsNotHeldUpByBrokersThatWaitForTheFirstQuorum() throws Exception {
        assertThat(foundWithBrokers()).contains("permit kafka-controller-2").endsWith("status 0\n");

        write("data/meta.properties", "cluster.id=q1Sh-9_ISia_zwGINzRvyQ");
        write("data/__cluster_metadata-0/00000000000000000000.log", "");
        write("data/__cluster_metadata-0/quorum-state", "{}");
        assertThat(foundWithBrokers()).contains("permit kafka-controller-2").endsWith("status 0\n");
    }

    @Test
    void aRunningBrokerThatCannotBeAskedPreventsThePermits() throws Exception {
        assertThat(foundWithBrokers("*get*broker-0*) echo '{\"startedAt\":\"now\"}';; *broker-0*) exit 1;;"))
                .contains("Gave up", "kafka-broker-0")
                .doesNotContain("permit kafka")
                .endsWith("status 1\n");
    }

    @Test
    void aBrokerWhosePodCannotBeReadPreventsThePermits() throws Exception {
        assertThat(foundWithBrokers("*broker-0*) exit 1;;"))
                .doesNotContain("permit kafka")
                .endsWith("status 1\n");
    }

    @Test
    void aSilentBrokerIsAskedUntilItAnswersOrStops() throws Exception {
        for (String branches : List.of(
                "*get*broker-0*) echo running;; *broker-0*) [ $(cat clock) -gt 600 ];;",
                "*get*broker-0*) [ $(cat clock) -gt 600 ] || echo running;; *broker-0*) exit 1;;")) {
            assertThat(foundWithBrokers(branches))
                    .containsSubsequence("have stopped: kafka-broker-0", "permit kafka-controller-2")
                    .endsWith("status 0\n");
        }
    }

    @Test
    void aControllerThatWasFormattedWhileABrokerWasSilentPreventsThePermits() throws Exception {
        assertThat(foundWithBrokers("*broker-0*) [ $(cat clock) -gt 600 ];;"
                        + " *get*controller-1*) [ $(cat clock) -le 600 ] || printf 0;;"))
                .contains("kafka-controller-1 is formatted")
                .doesNotContain("permit kafka");
    }

    /** The first broker's container does not run. */
    private String foundWithBrokers() throws Exception {
        return foundWithBrokers("*get*broker-0*) ;; *broker-0*) exit 1;;");
    }

    /** The second broker has the volume {@code data}. */
    private String foundWithBrokers(String branches) throws Exception {
        return found(
                base().controllers(1, 2, 3).brokers(4, 5),
                branches + " *get*broker-1*) echo running;;"
                        + " *broker-1*) shift 8; \"$1\" \"$2\" \"$3\" \".${4#/var/lib/kafka}\";;");
    }

    private String found(String branch) throws Exception {
        return found(three(), branch);
    }

    /** Runs the founding command. All pods wait, unless the given branch of {@code kubectl} differs. Each pause takes five minutes. */
    private String found(ClusterTopologyBuilder topology, String branch) throws Exception {
        write("clock", "0");
        write("kubectl", "case \"$*\" in " + branch + " *touch*) echo permit $4;; esac");
        return run("kubectl() { sh ./kubectl \"$@\"; }; date() { cat clock; };"
                + " sleep() { echo $(($(cat clock) + 300)) > clock; }; "
                + manifests(topology).foundingCommand().orElseThrow() + "; echo status $?");
    }
}
