// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;

import io.quorate.internal.text.EncodedUserNames;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.clients.admin.AlterUserScramCredentialsOptions;
import org.apache.kafka.clients.admin.CreateAclsOptions;
import org.apache.kafka.clients.admin.DeleteAclsOptions;
import org.apache.kafka.clients.admin.DescribeAclsOptions;
import org.apache.kafka.clients.admin.DescribeClientQuotasOptions;
import org.apache.kafka.clients.admin.DescribeUserScramCredentialsOptions;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialsDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/**
 * The {@code Admin} calls for ACLs, client quotas and SCRAM users. Access operations, backups and restores get an instance from
 * {@link AdminCalls}, which describes how reads and writes report errors.
 *
 * <p>A call that needs ZooKeeper declares a probe: a harmless request whose response shows {@link ZooKeeperGuard} that ZooKeeper is
 * reachable again.
 */
public final class AccessCalls {
    private final AdminCalls calls;
    private final Admin admin;

    AccessCalls(AdminCalls calls) {
        this.calls = calls;
        this.admin = calls.admin();
    }

    /** Reads the ACLs that match the filter. The reply is an error on a cluster without an authorizer. */
    public Reply<Collection<AclBinding>> describeAcls(AclBindingFilter filter) {
        return calls.read(Call.withoutKeys(
                        "DescribeAcls",
                        timeoutMs -> admin.describeAcls(filter, new DescribeAclsOptions().timeoutMs(timeoutMs))
                                .values())
                .needsClusterAcl(AclOperation.DESCRIBE));
    }

    public Reply<Map<ClientQuotaEntity, Map<String, Double>>> describeQuotas() {
        return calls.read(Call.withoutKeys(
                        "DescribeClientQuotas",
                        timeoutMs -> admin.describeClientQuotas(
                                        ClientQuotaFilter.all(), new DescribeClientQuotasOptions().timeoutMs(timeoutMs))
                                .entities())
                .readsZooKeeper(key -> true, (client, keys) -> probeWithQuotaRead(client))
                .needsClusterAcl(AclOperation.DESCRIBE_CONFIGS));
    }

    /** Reads all SCRAM users, by the names with which they log in. */
    public Reply<Map<String, UserScramCredentialsDescription>> describeScramUsers() {
        return describeScramUsers(List.of()).map(this::withPlainNames);
    }

    /**
     * Decodes the names if the broker has listed them in their {@linkplain EncodedUserNames encoded form}. On newer brokers a percent sign
     * is part of the name, and no response tells the release. But every broker looks a single user up by its plain name, so the list is
     * encoded if one of its users is found only by the decoded name. That second request is sent only if a name could be encoded.
     */
    private Map<String, UserScramCredentialsDescription> withPlainNames(
            Map<String, UserScramCredentialsDescription> listed) {
        Map<String, String> decodedNames = new TreeMap<>();
        listed.keySet()
                .forEach(name -> EncodedUserNames.decode(name)
                        .filter(decoded -> !decoded.equals(name))
                        .ifPresent(decoded -> decodedNames.put(name, decoded)));
        if (decodedNames.isEmpty()) {
            return listed;
        }
        Set<String> bothForms = new TreeSet<>(decodedNames.keySet());
        bothForms.addAll(decodedNames.values());
        Set<String> found = describeScramUsers(List.copyOf(bothForms)).get().values().stream()
                .filter(user -> !user.credentialInfos().isEmpty())
                .map(UserScramCredentialsDescription::name)
                .collect(Collectors.toSet());
        if (decodedNames.entrySet().stream()
                .noneMatch(forms -> !found.contains(forms.getKey()) && found.contains(forms.getValue()))) {
            return listed;
        }
        Map<String, UserScramCredentialsDescription> users = new TreeMap<>();
        listed.forEach((name, user) -> {
            String plainName = decodedNames.getOrDefault(name, name);
            users.put(plainName, new UserScramCredentialsDescription(plainName, user.credentialInfos()));
        });
        return users;
    }

    /** An empty list asks for all users. A named user that does not exist is described without credentials. */
    private Reply<Map<String, UserScramCredentialsDescription>> describeScramUsers(List<String> names) {
        return calls.read(Call.withoutKeys(
                        "DescribeUserScramCredentials",
                        timeoutMs -> admin.describeUserScramCredentials(
                                        names, new DescribeUserScramCredentialsOptions().timeoutMs(timeoutMs))
                                .all())
                .readsZooKeeper(key -> true, (client, keys) -> probeWithScramUserRead(client))
                .needsClusterAcl(AclOperation.DESCRIBE));
    }

    /** The ZooKeeper probe for reads and writes of quotas. */
    private static KafkaFuture<?> probeWithQuotaRead(Admin client) {
        return client.describeClientQuotas(ClientQuotaFilter.all()).entities();
    }

    /**
     * The ZooKeeper probe for reads and writes of SCRAM users, and also for writes of ACLs. A read of ACLs would show nothing about
     * ZooKeeper, because brokers answer it from memory. ALTER on the cluster, which a write of ACLs needs, also permits this read.
     */
    private static KafkaFuture<?> probeWithScramUserRead(Admin client) {
        return client.describeUserScramCredentials().all();
    }

    /** Sets or deletes one credential. It takes a single change, because a request may name a user only once. */
    public void alterScramCredential(UserScramCredentialAlteration change) {
        calls.write(Call.withoutKeys(
                        "AlterUserScramCredentials",
                        timeoutMs -> admin.alterUserScramCredentials(
                                        List.of(change), new AlterUserScramCredentialsOptions().timeoutMs(timeoutMs))
                                .all())
                .writesZooKeeper(key -> true, (client, keys) -> probeWithScramUserRead(client))
                .needsClusterAcl(AclOperation.ALTER));
    }

    /** Creates the ACLs, and returns the error of each one that failed. An ACL that exists already is not a failure. */
    public Map<AclBinding, KafkaException> createAcls(Collection<AclBinding> acls) {
        return calls.write(
                acls,
                new Call<AclBinding, Void>(
                                "CreateAcls",
                                (batch, timeoutMs) ->
                                        admin.createAcls(batch, new CreateAclsOptions().timeoutMs(timeoutMs))
                                                .values()::get)
                        .writesZooKeeper(key -> true, (client, keys) -> probeWithScramUserRead(client))
                        .needsClusterAcl(AclOperation.ALTER));
    }

    /** Deletes exactly these ACLs, and returns the error of each one that failed. An ACL that is already gone is not a failure. */
    public Map<AclBinding, KafkaException> deleteAcls(Collection<AclBinding> acls) {
        return calls.write(
                acls,
                new Call<AclBinding, AclBinding>("DeleteAcls", (batch, timeoutMs) -> {
                            var futures = admin.deleteAcls(
                                            batch.stream()
                                                    .map(AclBinding::toFilter)
                                                    .toList(),
                                            new DeleteAclsOptions().timeoutMs(timeoutMs))
                                    .values();
                            return acl -> requireNonNull(futures.get(acl.toFilter()))
                                    .thenApply(matches -> {
                                        // Kafka reports a failed deletion inside a successful result.
                                        for (var match : matches.values()) {
                                            if (match.exception() != null) {
                                                throw match.exception();
                                            }
                                        }
                                        return acl;
                                    });
                        })
                        .writesZooKeeper(key -> true, (client, keys) -> probeWithScramUserRead(client))
                        .needsClusterAcl(AclOperation.ALTER));
    }

    public Map<ClientQuotaEntity, KafkaException> alterQuotas(
            Map<ClientQuotaEntity, List<ClientQuotaAlteration.Op>> changes, WriteMode mode) {
        return calls.write(
                changes.keySet(),
                new Call<ClientQuotaEntity, Void>(
                                "AlterClientQuotas",
                                (batch, timeoutMs) -> admin.alterClientQuotas(
                                                batch.stream()
                                                        .map(entity ->
                                                                new ClientQuotaAlteration(entity, changes.get(entity)))
                                                        .toList(),
                                                new AlterClientQuotasOptions()
                                                        .timeoutMs(timeoutMs)
                                                        .validateOnly(mode == WriteMode.VALIDATE_ONLY))
                                        .values()::get)
                        .writesZooKeeper(key -> true, (client, keys) -> probeWithQuotaRead(client))
                        .needsClusterAcl(AclOperation.ALTER_CONFIGS));
    }
}
