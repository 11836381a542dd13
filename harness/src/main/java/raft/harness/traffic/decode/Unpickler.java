package raft.harness.traffic.decode;

import static raft.harness.traffic.decode.Values.NODES;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import raft.harness.traffic.decode.Pickled.Global;

import tools.jackson.databind.JsonNode;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs the stack machine of Python's pickle, but only records the calls that Python would make. */
final class Unpickler {
    private static final int NUMBER_BYTES = 1000;
    private static final int ARGUMENTS = 1000;
    private static final int BYTES_PER_STEP = 30;

    private final List<Object> stack = new ArrayList<>();
    private final Deque<Integer> marks = new ArrayDeque<>();
    private final Map<Long, Object> memo = new HashMap<>();
    private long work;

    /** Reads one pickle. A later one may refer to its values. */
    Decoded read(byte[] bytes) {
        Input in = Input.of(bytes);
        PickleScanner scanner = new PickleScanner(0);
        for (int opcode = scanner.step(in); opcode != '.'; opcode = scanner.step(in)) {
            Unreadable.unless(opcode >= 0, "a pickle is cut short");
            spend(1);
            run(opcode, scanner.argument(in));
        }
        boolean isComplete = stack.size() == 1 && marks.isEmpty();
        Unreadable.unless(
                isComplete && scanner.position() == bytes.length, "a pickle is malformed");
        return Decoded.of(PickleTree.of(pop()), "pickle");
    }

    long heldBytes() {
        return work * BYTES_PER_STEP;
    }

    /** Bounds the machine's memory. A value takes a few opcodes, and its key a few more. */
    private void spend(int steps) {
        work += steps;
        if (work > 4L * Limits.VALUES) {
            throw new Unreadable("a pickle has too many values", true);
        }
    }

    private void run(int opcode, byte[] argument) {
        switch (opcode) {
            case 0x80, 0x95, 0x98 -> {} // PROTO, FRAME and READONLY_BUFFER change no value.
            case '(' -> marks.push(stack.size());
            case '0' -> pop();
            case '1' -> popToMark();
            case '2' -> stack.add(stack.getLast());
            case 'p' -> memo.put(Long.parseLong(line(argument)), stack.getLast());
            case 'q', 'r' -> memo.put(unsigned(argument), stack.getLast());
            case 0x94 -> memo.put((long) memo.size(), stack.getLast());
            case 'g' -> stack.add(recall(Long.parseLong(line(argument))));
            case 'h', 'j' -> stack.add(recall(unsigned(argument)));
            case 'a' -> append(pop(1));
            case 'e', 0x90 -> append(popToMark());
            case 's' -> setItems(pop(2));
            case 'u' -> setItems(popToMark());
            case 'b' -> build(pop());
            default -> {
                stack.add(value(opcode, argument));
                spend(stack.getLast() instanceof Pickled ? 3 : 0);
            }
        }
    }

    private Object value(int opcode, byte[] argument) {
        return switch (opcode) {
            case 'N' -> NODES.nullNode();
            case 0x88, 0x89 -> NODES.booleanNode(opcode == 0x88);
            case 'K', 'M' -> Values.number(unsigned(argument));
            case 'J', 0x8a, 0x8b -> signed(argument);
            case 'I', 'L' -> decimal(line(argument));
            case 'F' ->
                    NODES.numberNode(
                            Double.parseDouble(
                                    line(argument)
                                            .replace("inf", "Infinity")
                                            .replace("nan", "NaN")));
            case 'G' -> NODES.numberNode(ByteBuffer.wrap(argument).getDouble());
            case 'X', 0x8c, 0x8d -> Values.string(argument);
            case 'V' -> NODES.stringNode(PickleText.unicode(line(argument)));
            case 'S' -> PickleText.quoted(line(argument));
            case 'T', 'U', 'B', 'C', 0x8e, 0x96 -> argument;
            case ']', ')', 0x8f -> Pickled.list(List.of());
            case 'l', 't', 0x91 -> Pickled.list(popToMark());
            case 0x85, 0x86, 0x87 -> Pickled.list(pop(opcode - 0x84));
            case '}' -> Pickled.dict(List.of());
            case 'd' -> Pickled.dict(popToMark());
            case 'c' -> global(argument);
            case 0x93 -> global(pop(2));
            case 'i' -> call(global(argument), popToMark(), false);
            case 'o' -> instance(popToMark());
            case 'R' -> reduce(pop(2), true);
            case 0x81 -> reduce(pop(2), false);
            case 0x92 -> reduce(pop(3), false);
            default -> throw new Unreadable("a pickle has an unknown opcode");
        };
    }

    private Object instance(List<Object> parts) {
        return call(parts.getFirst(), parts.subList(1, parts.size()), false);
    }

    /** Takes a callable, a tuple of arguments and, for NEWOBJ_EX, a dict of keyword arguments. */
    private Object reduce(List<Object> parts, boolean isCall) {
        List<Object> arguments = new ArrayList<>(((Pickled) parts.get(1)).items);
        if (parts.size() == 3 && !((Pickled) parts.get(2)).entries.isEmpty()) {
            arguments.add(parts.get(2));
        }
        return call(parts.get(0), arguments, isCall);
    }

    private Object call(Object callable, List<Object> arguments, boolean isCall) {
        Unreadable.unless(arguments.size() <= ARGUMENTS, "a pickled object has too many arguments");
        spend(arguments.size());
        Global maker = (Global) callable;
        if (maker.name().equals("_reconstructor") && maker.module().matches("copy_?reg")) {
            // The arguments are the class, its built-in base, and the value of that base.
            Pickled object = Pickled.object((Global) arguments.get(0), List.of());
            String base = ((Global) arguments.get(1)).name();
            if (arguments.get(2) instanceof Pickled value) {
                spend(value.items.size() + value.entries.size());
                (base.equals("tuple") ? object.arguments : object.items).addAll(value.items);
                object.entries.addAll(value.entries);
            } else if (!base.equals("object")) {
                object.arguments.add(arguments.get(2));
            }
            return object;
        }
        if (maker.name().equals("getattr") && arguments.getFirst() instanceof Global owner) {
            // Old protocols name a nested class in this way, and some Pythons an enum's member.
            return new Global(owner.module(), ((JsonNode) arguments.get(1)).stringValue());
        }
        Pickled object = Pickled.object(maker, arguments);
        object.isCall = isCall;
        return object;
    }

    private void append(List<Object> items) {
        ((Pickled) stack.getLast()).items.addAll(items);
    }

    private void setItems(List<Object> entries) {
        ((Pickled) stack.getLast()).entries.addAll(entries);
    }

    private void build(Object state) {
        Pickled object = (Pickled) stack.getLast();
        Unreadable.unless(object.maker != null && object.state == null, "a pickle is malformed");
        object.state = state;
    }

    private Object recall(long key) {
        Object value = memo.get(key);
        if (value == null) {
            throw new Unreadable("a pickle refers to a value that it does not have");
        }
        return value;
    }

    private Object pop() {
        return pop(1).getFirst();
    }

    private List<Object> pop(int count) {
        List<Object> top = stack.subList(stack.size() - count, stack.size());
        List<Object> taken = new ArrayList<>(top);
        top.clear();
        return taken;
    }

    private List<Object> popToMark() {
        return pop(stack.size() - marks.pop());
    }

    private static Global global(byte[] lines) {
        String[] parts = new String(lines, UTF_8).split("\n", -1);
        return new Global(parts[0], parts[1]);
    }

    private static Global global(List<Object> parts) {
        return new Global(
                ((JsonNode) parts.get(0)).stringValue(), ((JsonNode) parts.get(1)).stringValue());
    }

    private static String line(byte[] argument) {
        return new String(argument, 0, argument.length - 1, ISO_8859_1);
    }

    private static long unsigned(byte[] argument) {
        return Input.of(argument).littleEndian(0, argument.length);
    }

    private static JsonNode signed(byte[] littleEndian) {
        Unreadable.unless(littleEndian.length <= NUMBER_BYTES, "a number is too long");
        byte[] bytes = new byte[littleEndian.length];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = littleEndian[bytes.length - 1 - i];
        }
        return Values.number(bytes.length == 0 ? BigInteger.ZERO : new BigInteger(bytes));
    }

    private static JsonNode decimal(String digits) {
        Unreadable.unless(digits.length() <= NUMBER_BYTES, "a number is too long");
        return switch (digits) {
            case "00" -> NODES.booleanNode(false);
            case "01" -> NODES.booleanNode(true);
            default -> Values.number(new BigInteger(digits.replace("L", "")));
        };
    }
}
