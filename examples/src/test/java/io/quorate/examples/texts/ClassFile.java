// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.texts;

import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a compiled class says: its name, from what it inherits, the fields and methods that it declares, and its string literals.
 *
 * <p>Read without loading it, so that libraries that it could use need not be there.
 */
record ClassFile(String name, List<String> parents, Set<String> members, List<String> literals) {
    static ClassFile read(byte[] bytes) {
        ClassModel model = java.lang.classfile.ClassFile.of().parse(bytes);
        List<String> parents = Stream.concat(model.superclass().stream(), model.interfaces().stream())
                .map(ClassEntry::asInternalName)
                .toList();
        Set<String> members = new HashSet<>();
        model.fields().forEach(field -> members.add(field.fieldName().stringValue()));
        model.methods().forEach(method -> members.add(method.methodName().stringValue()));
        List<String> literals = new ArrayList<>();
        for (PoolEntry entry : model.constantPool()) {
            if (entry instanceof StringEntry literal) {
                literals.add(literal.stringValue());
            }
        }
        return new ClassFile(model.thisClass().asInternalName(), parents, members, literals);
    }

    /** The name without its package and without the classes around it. */
    String simpleName() {
        return name.substring(Math.max(name.lastIndexOf('/'), name.lastIndexOf('$')) + 1);
    }
}
