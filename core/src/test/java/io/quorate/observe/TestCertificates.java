// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** An authority and certificates from the JDK's keytool, as PKCS12 files named after their aliases, and {@code ca.pem}. */
public final class TestCertificates {
    static final String PASSWORD = "store-s3cret";

    private TestCertificates() {}

    static void writeTo(Path directory) throws Exception {
        keytool(directory, "ca -dname CN=test-ca -ext bc:c -startdate -60d -validity 365");
        keytool(directory, "good -signer ca -dname CN=good -ext san=ip:127.0.0.1");
        keytool(directory, "expired -signer ca -dname CN=old -ext san=ip:127.0.0.1 -startdate -30d -validity 5");
        keytool(directory, "elsewhere -signer ca -dname CN=other -ext san=dns:localhost,dns:other.example");
        char[] password = PASSWORD.toCharArray();
        KeyStore all = KeyStore.getInstance(directory.resolve("all").toFile(), password);
        for (String alias : List.of("good", "expired", "elsewhere")) {
            extract(directory, alias);
        }
        for (String type : List.of("JKS", "PKCS12")) {
            KeyStore trust = KeyStore.getInstance(type);
            trust.load(null, null);
            trust.setCertificateEntry("ca", all.getCertificate("ca"));
            store(trust, directory.resolve("ca." + type));
        }
        String encoded =
                Base64.getEncoder().encodeToString(all.getCertificate("ca").getEncoded());
        Files.writeString(
                directory.resolve("ca.pem"),
                "-----BEGIN CERTIFICATE-----\n" + encoded + "\n-----END CERTIFICATE-----\n");
    }

    /** Adds a keystore with the names of {@code good}, so that a broker accepts one in place of the other. */
    static void writeLikeGood(Path directory, String alias, String validity) throws Exception {
        keytool(directory, alias + " -signer ca -dname CN=good -ext san=ip:127.0.0.1 " + validity);
        extract(directory, alias);
    }

    /** A self-signed certificate that is valid from now on. */
    public static X509Certificate validFor(Path directory, int days) throws Exception {
        keytool(directory, "days" + days + " -dname CN=node -validity " + days);
        return (X509Certificate) KeyStore.getInstance(directory.resolve("all").toFile(), PASSWORD.toCharArray())
                .getCertificate("days" + days);
    }

    private static void extract(Path directory, String alias) throws Exception {
        char[] password = PASSWORD.toCharArray();
        KeyStore all = KeyStore.getInstance(directory.resolve("all").toFile(), password);
        KeyStore one = KeyStore.getInstance("PKCS12");
        one.load(null, null);
        one.setKeyEntry(alias, all.getKey(alias, password), password, all.getCertificateChain(alias));
        store(one, directory.resolve(alias));
    }

    private static void store(KeyStore store, Path file) throws Exception {
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, PASSWORD.toCharArray());
        }
    }

    private static void keytool(Path directory, String arguments) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        String common = "-J-XX:TieredStopAtLevel=1 -keystore all -storepass " + PASSWORD + " -genkeypair -keyalg EC";
        command.addAll(List.of((common + " -alias " + arguments).split(" ", -1)));
        Process process =
                new ProcessBuilder(command).directory(directory.toFile()).start();
        assertThat(process.waitFor()).as(arguments).isZero();
    }
}
