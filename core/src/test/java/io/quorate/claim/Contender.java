// SPDX-License-Identifier: Apache-2.0
package io.quorate.claim;

import io.quorate.Quorate;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/** A process in which two instances compete for a role. It prints {@code held ID TOKEN FROM TO;} for the times at which one held it. */
final class Contender {
    private Contender() {}

    public static void main(String[] args) {
        ProcessHandle test = ProcessHandle.current().parent().orElseThrow();
        for (int instance = 0; instance < 2; instance++) {
            new Thread(() -> compete(args[0], test)).start();
        }
    }

    private static void compete(String servers, ProcessHandle test) {
        try (Quorate quorate = Quorate.connect(servers)) {
            Claims claims = quorate.claims().expiringAfter(Duration.ofSeconds(6));
            while (test.isAlive()) {
                try (HeldClaim claim = claims.takeRole("leader", "competing")) {
                    hold(claim);
                } catch (ClaimException e) {
                    System.out.println("refused: " + e.gap());
                }
                idle(ThreadLocalRandom.current().nextInt(300));
            }
        }
    }

    private static void hold(HeldClaim claim) {
        // Some last long enough to be renewed.
        long nanos = Duration.ofMillis(ThreadLocalRandom.current().nextInt(20) == 0 ? 1500 : 100)
                .toNanos();
        long from = System.nanoTime();
        // The time is taken before the check, so a pause cannot lengthen what is reported.
        for (long to = from; to - from < nanos && claim.isHeld(); to = System.nanoTime()) {
            System.out.println("held " + claim.id() + " " + claim.token() + " " + from + " " + to + ";");
            idle(10);
        }
    }

    private static void idle(int millis) {
        LockSupport.parkNanos(Duration.ofMillis(millis).toNanos());
    }
}
