// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.TopologySecurity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** One self-signed certificate for the pods of a cluster and for its clients. Its key store is also the trust store. */
record PodCertificate(Path store, String password) {
    static final String PRINCIPAL = "User:node";

    static PodCertificate create(Path store, List<String> hosts) throws IOException, InterruptedException {
        String password = UUID.randomUUID().toString();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
        command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-dname", "CN=node", "-storepass", password));
        command.addAll(List.of("-keystore", store.toString(), "-ext", "san=dns:" + String.join(",dns:", hosts)));
        assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
        return new PodCertificate(store, password);
    }

    /** The manifest of the Secret that the pods mount. */
    String secret(String namespace) throws IOException {
        String content = Base64.getEncoder().encodeToString(Files.readAllBytes(store));
        return """
                apiVersion: v1
                kind: Secret
                metadata: {name: kafka-secrets, namespace: %s}
                data: {%s: "%s", %s: "%s", %s: "%s"}
                """.formatted(
                        namespace,
                        TopologySecurity.KEY_STORE,
                        content,
                        TopologySecurity.TRUST_STORE,
                        content,
                        TopologySecurity.STORE_PASSWORD,
                        Base64.getEncoder().encodeToString(password.getBytes(StandardCharsets.UTF_8)));
    }

    Map<String, Object> clientSettings() {
        return Map.of(
                "security.protocol",
                "SSL",
                "ssl.keystore.type",
                "PKCS12",
                "ssl.keystore.location",
                store.toString(),
                "ssl.keystore.password",
                password,
                "ssl.truststore.type",
                "PKCS12",
                "ssl.truststore.location",
                store.toString(),
                "ssl.truststore.password",
                password);
    }
}
