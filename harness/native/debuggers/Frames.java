import sun.jvm.hotspot.HotSpotAgent;
import sun.jvm.hotspot.oops.BooleanField;
import sun.jvm.hotspot.oops.Field;
import sun.jvm.hotspot.oops.InstanceKlass;
import sun.jvm.hotspot.oops.IntField;
import sun.jvm.hotspot.oops.LocalVariableTableElement;
import sun.jvm.hotspot.oops.LongField;
import sun.jvm.hotspot.oops.Method;
import sun.jvm.hotspot.oops.ObjArray;
import sun.jvm.hotspot.oops.Oop;
import sun.jvm.hotspot.oops.OopField;
import sun.jvm.hotspot.oops.OopUtilities;
import sun.jvm.hotspot.oops.TypeArray;
import sun.jvm.hotspot.runtime.BasicType;
import sun.jvm.hotspot.runtime.JavaThread;
import sun.jvm.hotspot.runtime.JavaVFrame;
import sun.jvm.hotspot.runtime.StackValueCollection;
import sun.jvm.hotspot.runtime.VM;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Frames PID THREAD LIBRARY,... CLASS...: prints the frames of a JVM that stands still, with their objects.
 * The node's own JDK runs this file, so it keeps to Java 11.
 *
 * <p>The threads in a CLASS of the user come first, and among equals THREAD. Idle threads outside these classes are only named. Classes whose names begin like a LIBRARY, such as "java.", are left out.
 */
public final class Frames {
    private static final int DEPTH = 3;
    private static final int ELEMENTS_MAX = 5;
    private static final int TEXT_LENGTH_MAX = 60;

    private static final Pattern WAITING = Pattern.compile("(?:park|wait|sleep|accept|poll|epollWait|read|socketRead|socketAccept|waitFor).*");

private final List<String> libraries;
private final Set<String> userClasses;

    /** An object is printed once. */
    private final Set<Oop> printed = new HashSet<>();

    private Frames(List<String> libraries, Set<String> userClasses) { this.libraries = libraries; this.userClasses = userClasses; }

    public static void main(String[] words) {
        HotSpotAgent agent = new HotSpotAgent();
        agent.attach(Integer.parseInt(words[0]));
        List<JavaThread> threads = new ArrayList<>();
        for (int index = 0; index < VM.getVM().getThreads().getNumberOfThreads(); index++) {
            JavaThread thread = VM.getVM().getThreads().getJavaThreadAt(index);
            boolean isFirst = thread.getOSThread().threadId() == Integer.parseInt(words[1]);
            threads.add(isFirst ? 0 : threads.size(), thread);
        }
        Set<String> userClasses = Set.copyOf(List.of(words).subList(3, words.length));
new Frames(List.of(words[2].split(",")), userClasses).printThreads(threads);
agent.detach();
}

private void printThreads(List<JavaThread> threads) {
threads.stream().filter(this::isInUserCode).forEach(this::printThread);
Map<String, Integer> idle = new TreeMap<>();
for (JavaThread thread : threads) {
if (isInUserCode(thread) || classes(thread).stream().noneMatch(this::isOwn)) {
continue;
}
if (thread != threads.get(0) && isWaiting(thread)) {
idle.merge(thread.getThreadName().replaceAll("\\d+", "N"), 1, Integer::sum);
} else {
printThread(thread);
}
}
if (!idle.isEmpty()) {
System.out.println("\nIdle threads of libraries:");
idle.forEach((name, count) -> System.out.println("  " + count + " x \"" + name + "\""));
}
}

/** Without any source, all code may be the user's. */
private boolean isInUserCode(JavaThread thread) {
return userClasses.isEmpty() || classes(thread).stream().filter(this::isOwn).anyMatch(name -> userClasses.contains(name.replaceAll(".*/|\\$.*", "")));
}

private static boolean isWaiting(JavaThread thread) {
Method innermost = thread.getLastJavaVFrameDbg().getMethod();
return innermost.isNative() && WAITING.matcher(innermost.getName().asString()).matches();
}

private static List<String> classes(JavaThread thread) {
List<String> names = new ArrayList<>();
for (JavaVFrame frame = thread.getLastJavaVFrameDbg(); frame != null; frame = frame.javaSender()) {
names.add(frame.getMethod().getMethodHolder().getName().asString());
}
return names;
}

    private boolean isOwn(String className) {
        return libraries.stream().noneMatch(className.replace('/', '.')::startsWith);
    }

    private void printThread(JavaThread thread) {
        String title = "\nThread \"" + thread.getThreadName() + "\"\n";
        JavaVFrame frame = thread.getLastJavaVFrameDbg();
        for (; frame != null; frame = frame.javaSender()) {
            Method method = frame.getMethod();
            String holder = method.getMethodHolder().getName().asString();
            if (isOwn(holder) && !holder.contains("$$Lambda")) {
                System.out.printf(
                        "%s%s.%s, line %d%n",
                        title,
                        holder.replace('/', '.'),
                        method.getName().asString(),
                        method.getLineNumberFromBCI(frame.getBCI()));
                title = "";
                printLocals(frame);
            }
        }
    }

    private void printLocals(JavaVFrame frame) {
        StackValueCollection locals = frame.getLocals();
        for (int slot = 0; slot < locals.size(); slot++) {
            LocalVariableTableElement variable = variable(frame, slot);
            String name = slot == 0 && !frame.getMethod().isStatic() ? "this" : "local " + slot;
            String type = "";
            if (variable != null) {
                var constants = frame.getMethod().getConstants();
                name = constants.getSymbolAt(variable.getNameCPIndex()).asString();
                type = constants.getSymbolAt(variable.getDescriptorCPIndex()).asString();
            }
            if (locals.get(slot).getType() == BasicType.getTObject()) {
                print("  ", name, VM.getVM().getObjectHeap().newOop(locals.oopHandleAt(slot)), 0);
            } else if (frame.isInterpretedFrame() && type.matches("[IJZ]")) {
                System.out.println("  " + name + " = " + primitive(locals, slot, type));
            }
        }
    }

    /** The interpreter keeps a long in the second of its two slots. */
    private static Object primitive(StackValueCollection locals, int slot, String type) {
        if (type.equals("J")) {
            return locals.get(slot + 1).getInteger();
        }
        int value = (int) locals.get(slot).getInteger();
        return type.equals("Z") ? (Object) (value != 0) : (Object) value;
    }

    /** Returns null if the class was compiled without -g. */
    private static LocalVariableTableElement variable(JavaVFrame frame, int slot) {
        if (frame.getMethod().hasLocalVariableTable()) {
            for (LocalVariableTableElement one : frame.getMethod().getLocalVariableTable()) {
                int offset = frame.getBCI() - one.getStartBCI();
                if (one.getSlot() == slot && offset >= 0 && offset < one.getLength()) {
                    return one;
                }
            }
        }
        return null;
    }

    private void print(String indent, String name, Object value, int depth) {
        System.out.println(indent + name + " = " + words(value));
        if (!(value instanceof Oop) || depth == DEPTH || !printed.add((Oop) value)) {
            return;
        }
        Oop object = (Oop) value;
        if (object.isInstance() && isOwn(className(object)) && !isEnum(object)) {
            for (Field field : ((InstanceKlass) object.getKlass()).getAllFields()) {
                if (!field.isStatic()) {
                    print(indent + "  ", field.getID().getName(), read(field, object), depth + 1);
                }
            }
        }
    }

    private static String className(Oop object) {
        return object.getKlass().getName().asString();
    }

    private static boolean isEnum(Oop object) {
        return field(object, "ordinal") != null && field(object, "name") instanceof Oop;
    }

    /** Puts a value on one line. That includes the boxes and collections of the JDK. */
    private static String words(Object value) {
        if (!(value instanceof Oop)) {
            return String.valueOf(value);
        }
        Oop object = (Oop) value;
        String name = className(object);
        String simple = name.replaceAll(".*/", "");
        if (name.equals("java/lang/String")) {
            String text = OopUtilities.stringOopToString(object);
            boolean isLong = text.length() > TEXT_LENGTH_MAX;
            return '"' + (isLong ? text.substring(0, TEXT_LENGTH_MAX) + "…" : text) + '"';
        }
        if (object instanceof TypeArray) {
            return elements((TypeArray) object);
        }
        if (!object.isInstance()) {
            return "an array of " + ((ObjArray) object).getLength();
        }
        if (isEnum(object)) {
            return OopUtilities.stringOopToString((Oop) field(object, "name"));
        }
        if (name.matches("java/lang/(Long|Integer|Boolean)|.*/Atomic(Long|Integer|Boolean)")) {
            return words(field(object, "value"));
        }
        if (name.startsWith("java/util/") && field(object, "table") instanceof ObjArray) {
            return simple + " " + entries((ObjArray) field(object, "table"));
        }
        if (name.equals("java/util/HashSet")) {
            return words(field(object, "map")).replace("HashMap", simple).replace("=Object", "");
        }
        Object size = name.startsWith("java/util/") ? field(object, "size") : null;
        return simple + (size == null ? "" : " of " + size);
    }

    private static String elements(TypeArray array) {
        String type = className(array);
        if (!type.matches("\\[[IJ]") || array.getLength() > 2 * ELEMENTS_MAX) {
            return "an array of " + array.getLength();
        }
        List<Long> all = new ArrayList<>();
        for (int index = 0; index < array.getLength(); index++) {
            all.add(type.equals("[J") ? array.getLongAt(index) : array.getIntAt(index));
        }
        return all.toString();
    }

    private static String entries(ObjArray table) {
        List<String> all = new ArrayList<>();
        for (int index = 0; index < table.getLength() && all.size() <= ELEMENTS_MAX; index++) {
            for (Oop node = table.getObjAt(index); node != null; node = (Oop) field(node, "next")) {
                Object value =
                        field(node, "val") == null ? field(node, "value") : field(node, "val");
                all.add(words(field(node, "key")) + "=" + words(value));
            }
        }
        String first = String.join(", ", all.subList(0, Math.min(ELEMENTS_MAX, all.size())));
        return "{" + first + (all.size() > ELEMENTS_MAX ? ", …}" : "}");
    }

    /** Returns null if there is no such field. */
    private static Object field(Oop object, String name) {
        for (Field field : ((InstanceKlass) object.getKlass()).getAllFields()) {
            if (!field.isStatic() && field.getID().getName().equals(name)) {
                return read(field, object);
            }
        }
        return null;
    }

    private static Object read(Field field, Oop object) {
        if (field instanceof LongField) {
            return ((LongField) field).getValue(object);
        }
        if (field instanceof IntField) {
            return ((IntField) field).getValue(object);
        }
        if (field instanceof BooleanField) {
            return ((BooleanField) field).getValue(object);
        }
        return field instanceof OopField ? ((OopField) field).getValue(object) : "…";
    }
}
