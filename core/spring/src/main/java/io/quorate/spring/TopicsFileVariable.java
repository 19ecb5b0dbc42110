// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Keeps Spring Boot from binding {@code QUORATE_TOPICS_FILE} as a topic named {@code file}. The variable spells both
 * {@code quorate.topics-file} and {@code quorate.topics.file}, and means the first.
 */
final class TopicsFileVariable extends AbstractBindHandler {
    private static final ConfigurationPropertyName AS_TOPIC = ConfigurationPropertyName.of("quorate.topics.file");

    TopicsFileVariable(BindHandler parent) {
        super(parent);
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        return name.equals(AS_TOPIC) && isSetByVariable(context) ? null : super.onStart(name, target, context);
    }

    private static boolean isSetByVariable(BindContext context) {
        for (ConfigurationPropertySource source : context.getSources()) {
            if (source.getConfigurationProperty(AS_TOPIC) != null) {
                return source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource;
            }
        }
        return false;
    }
}
