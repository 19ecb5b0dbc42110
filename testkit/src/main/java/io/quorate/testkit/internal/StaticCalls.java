// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.internal;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Redirects static calls in a class file, without changing its code. It is packed into the jars of Java agents, so it is one class that uses only the JDK. */
public final class StaticCalls {
    private StaticCalls() {}

    /** Appends a class to the constant pool, and makes it the owner of a method, such as {@code min(JJ)J} (JVM specification, 4.4). */
    public static byte[] redirect(byte[] classFile, String method, Class<?> owner) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(classFile));
        // Skip the magic number and the version. Then note where each entry of the constant pool starts.
        in.skipNBytes(8);
        int count = in.readUnsignedShort();
        int[] starts = new int[count];
        String[] texts = new String[count];
        for (int i = 1; i < count; i++) {
            starts[i] = classFile.length - in.available();
            switch (in.readUnsignedByte()) {
                case 1 -> texts[i] = in.readUTF(); // Utf8
                case 7, 8, 16, 19, 20 -> in.skipNBytes(2);
                case 15 -> in.skipNBytes(3);
                case 3, 4, 9, 10, 11, 12, 17, 18 -> in.skipNBytes(4);
                case 5, 6 -> {
                    in.skipNBytes(8);
                    i++; // a Long or a Double takes two indexes
                }
                default -> throw new IOException("Unknown entry in the constant pool");
            }
        }
        byte[] head = Arrays.copyOf(classFile, classFile.length - in.available());
        // Two entries are appended below: the name of the new owner at index count, and its Class entry at count + 1.
        ByteBuffer pool = ByteBuffer.wrap(head).putChar(8, (char) (count + 2));
        boolean found = false;
        for (int start : starts) {
            // A Methodref is its tag, the index of its class, and the index of its name and type.
            if (head[start] == 10) {
                int nameAndType = starts[pool.getChar(start + 3)];
                if (method.equals(texts[pool.getChar(nameAndType + 1)] + texts[pool.getChar(nameAndType + 3)])) {
                    pool.putChar(start + 1, (char) (count + 1));
                    found = true;
                }
            }
        }
        if (!found) {
            throw new IOException("The class does not call " + method);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.write(head);
        out.writeByte(1);
        out.writeUTF(owner.getName().replace('.', '/'));
        out.writeByte(7);
        out.writeShort(count);
        in.transferTo(out);
        return bytes.toByteArray();
    }
}
