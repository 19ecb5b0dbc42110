// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Certificates from the JDK's keytool, as PEM files in one directory. */
record Pems(Path directory) {

    static final String LOOPBACK = "-ext san=ip:127.0.0.1";

    private static final String PASSWORD = "made-up";

    /** Writes NAME.pem with a key and a certificate, and returns its path. An authority is created at its first use. */
    String issue(String authority, String name, String options) throws Exception {
        Path file = directory.resolve(authority + ".jks");
        if (!Files.exists(file)) {
            keytool(file, "-alias ca -dname CN=" + authority + " -ext bc:c -startdate -1y -validity 3000");
        }
        keytool(file, "-alias " + name + " -dname CN=node -signer ca " + options);
        KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        Files.writeString(
                Path.of(trusting(authority)),
                pem("CERTIFICATE", store.getCertificate("ca").getEncoded()));
        return Files.writeString(
                        directory.resolve(name + ".pem"),
                        pem(
                                        "PRIVATE KEY",
                                        store.getKey(name, PASSWORD.toCharArray())
                                                .getEncoded())
                                + pem("CERTIFICATE", store.getCertificate(name).getEncoded()))
                .toString();
    }

    /** The path of an authority's own certificate. */
    String trusting(String authority) {
        return directory.resolve(authority + "-ca.pem").toString();
    }

    private static void keytool(Path store, String options) throws Exception {
        List<String> command = new ArrayList<>(
                List.of(System.getProperty("java.home") + "/bin/keytool", "-keystore", store.toString()));
        command.addAll(List.of(("-J-XX:TieredStopAtLevel=1 -genkeypair -keyalg EC -storetype JKS -storepass " + PASSWORD
                        + " -keypass " + PASSWORD + " " + options)
                .split(" ", -1)));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        byte[] output = process.getInputStream().readAllBytes();
        assertThat(process.waitFor())
                .as(new String(output, StandardCharsets.UTF_8))
                .isZero();
    }

    private static String pem(String type, byte[] content) {
        return "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END " + type
                + "-----\n";
    }
}
