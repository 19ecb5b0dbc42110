// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.context.annotation.Bean;

/** Applies {@code quorate.clients.producer} and {@code quorate.clients.consumer}, on every line of Spring Boot. */
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@ConditionalOnBean(QuorateProperties.class)
final class ClientPresetsAutoConfiguration {
    @Bean
    static ClientPresetsPostProcessor quorateClientPresets(ObjectProvider<QuorateProperties> properties) {
        return new ClientPresetsPostProcessor(() -> properties.getObject().clientsInEffect());
    }

    @Bean
    ListenerOverrides quorateListenerOverrides(
            ClientPresetsPostProcessor presets, ConfigurableListableBeanFactory beans) {
        return new ListenerOverrides(presets, beans);
    }
}
