// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;

/** Supplies credentials from the JAAS options {@code who} and {@code proof}, which none of Kafka's handlers reads. */
public final class OptionsCallbackHandler implements AuthenticateCallbackHandler {
    private Map<String, ?> options = Map.of();

    /** Called by Kafka. */
    public OptionsCallbackHandler() {}

    @Override
    public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
        options = entries.getFirst().getOptions();
    }

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        String who = String.valueOf(options.get("who"));
        String proof = String.valueOf(options.get("proof"));
        for (Callback callback : callbacks) {
            switch (callback) {
                case NameCallback name -> name.setName(who);
                case PasswordCallback password -> password.setPassword(proof.toCharArray());
                case OAuthBearerTokenCallback token -> {
                    long now = System.currentTimeMillis();
                    token.token(new Token(proof, Set.of(), now + 600_000, who, now));
                }
                default -> throw new UnsupportedCallbackException(callback);
            }
        }
    }

    @Override
    public void close() {}

    private record Token(String value, Set<String> scope, long lifetimeMs, String principalName, Long startTimeMs)
            implements OAuthBearerToken {}
}
