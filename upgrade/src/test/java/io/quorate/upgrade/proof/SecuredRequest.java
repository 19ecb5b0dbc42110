// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import io.quorate.cluster.Endpoint;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import java.util.Map;

/** The request that the guide prints, with the values that it takes as given. */
record SecuredRequest(
        String keyStore, String trustStore, String storePassword, String user, String password, String encoderSecret) {
    MigrationRequest.Builder to(Map<Integer, Endpoint> endpoints, String logDir) {
        String login = " required username=\"" + user + "\" password=\"" + password + "\"";
        String scram = "org.apache.kafka.common.security.scram.ScramLoginModule" + login + ";";
        String plain = "org.apache.kafka.common.security.plain.PlainLoginModule" + login;
        String accepted = " user_" + user + "=\"" + password + "\";";
        MigrationRequest.Builder secured = MigrationRequest.to(endpoints)
                .listener("CONTROLLER", "SASL_SSL")
                .controllerSetting("log.dirs", logDir)
                .controllerSetting("ssl.keystore.location", keyStore)
                .controllerSetting("ssl.keystore.password", storePassword)
                .controllerSetting("ssl.truststore.location", trustStore)
                .controllerSetting("ssl.truststore.password", storePassword)
                // All nodes log in to the controllers.
                .controllerSetting("sasl.mechanism.controller.protocol", "PLAIN")
                .controllerSetting("listener.name.controller.sasl.enabled.mechanisms", "PLAIN")
                .controllerSetting("listener.name.controller.plain.sasl.jaas.config", plain + accepted)
                .brokerSetting("sasl.mechanism.controller.protocol", "PLAIN")
                .brokerSetting("listener.name.controller.plain.sasl.jaas.config", plain + ";")
                // The controllers log in to the inter-broker listener, which is named SASL_SSL here.
                .controllerSetting("sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-256")
                .controllerSetting("sasl.enabled.mechanisms", "SCRAM-SHA-256")
                .controllerSetting("listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config", scram)
                // The controllers enforce ACLs, and decode the brokers' dynamic passwords.
                .controllerSetting("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .controllerSetting("super.users", "User:" + user)
                .controllerSetting("password.encoder.secret", encoderSecret);
        return secured;
    }
}
