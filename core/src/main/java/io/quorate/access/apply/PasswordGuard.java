// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import io.quorate.access.Caller;
import io.quorate.internal.text.NearestName;
import io.quorate.internal.text.Text;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** Keeps a change of a SCRAM password from locking out the caller, the brokers or other users. */
record PasswordGuard(Caller caller, Set<String> brokerUsers) {
    /**
     * Why an existing password must not be replaced without consent.
     *
     * @param holders the users that have a password of the mechanism
     * @param brokersMayUse whether brokers may use the mechanism between themselves
     */
    Optional<String> againstReplacing(String user, Set<String> holders, BooleanSupplier brokersMayUse) {
        if (callerName().filter(user::equals).isPresent()) {
            return Optional.of("it is the caller's own password, so this client could"
                    + " not open new connections; consent to AVAILABILITY");
        }
        if (brokerUsers.contains(user)) {
            return Optional.of("brokers log in with it, and could not reconnect to each other until their"
                    + " sasl.jaas.config has the new one; consent to AVAILABILITY");
        }
        return objectionIfBrokersMayUseIt(holders, brokersMayUse);
    }

    /** Why a password must not be deleted, whatever the consent. */
    Optional<String> againstDeleting(String user, Set<String> users) {
        if (brokerUsers.contains(user)) {
            return Optional.of("brokers log in with it");
        }
        Optional<String> name = callerName();
        if (name.isEmpty()) {
            return Optional.of(
                    "it may be the caller's own password; name the caller with as(Caller.of(\"User:NAME\"))");
        }
        if (name.get().equals(user)) {
            return Optional.of("it is the caller's own password; delete it as another principal");
        }
        // A caller without a password logs in some other way, or is misspelt.
        return users.contains(name.get())
                ? Optional.empty()
                : NearestName.find(name.get(), List.of(user))
                        .map(meant -> "the caller " + name.get() + " is not a SCRAM user, and may be a misspelling of "
                                + meant);
    }

    /**
     * Objects if brokers may use the mechanism and their users are not known. The named broker users count as known only if each has a
     * password of the mechanism, because a misspelled name would protect nobody.
     */
    Optional<String> objectionIfBrokersMayUseIt(Set<String> holders, BooleanSupplier brokersMayUse) {
        if ((!brokerUsers.isEmpty() && holders.containsAll(brokerUsers)) || !brokersMayUse.getAsBoolean()) {
            return Optional.empty();
        }
        return Optional.of(
                "brokers may log in to each other with it: they use this mechanism, or their configs could not be read"
                        + " (DESCRIBE_CONFIGS on the cluster); "
                        + (brokerUsers.isEmpty()
                                ? ""
                                : "not all of " + new TreeSet<>(brokerUsers) + " have such a password; ")
                        + "name their users with brokersLogInAs(...), or consent to AVAILABILITY");
    }

    /** Why no password should be deleted before the {@linkplain FirstSnapshot first metadata snapshot}. */
    static String objectionInYoungCluster(Duration snapshotInterval) {
        return "the cluster is younger than its " + FirstSnapshot.SNAPSHOT_INTERVAL + " ("
                + Text.duration(snapshotInterval)
                + "), so a bug in Kafka can make a node lose all other users of this mechanism at its next start;"
                + " give the user a random password with setPassword(...) and delete it once every node has run for"
                + " that long, or consent to AVAILABILITY and restart no node for that long";
    }

    private Optional<String> callerName() {
        return caller.principal()
                .filter(principal -> principal.contains(":"))
                .map(principal ->
                        principal.substring(principal.indexOf(':') + 1).strip());
    }
}
