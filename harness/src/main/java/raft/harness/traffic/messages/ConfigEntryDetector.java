package raft.harness.traffic.messages;

import raft.harness.traffic.messages.DialectAssumption.MembershipEntry;
import raft.harness.traffic.messages.FieldFlattener.Field;

import tools.jackson.databind.JsonNode;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects the log entries that may be configuration changes. An entry's form is the set of its
 * words: the names of its fields, and the first word of each text. The commands of clients have a
 * few frequent forms. Any other entry was written by the program itself, and may mean anything.
 */
final class ConfigEntryDetector {
    private static final int FORMS_MAX = 200;
    private static final int FREQUENT = 8;
    private static final int TEXT_MAX = 100;

    /** It leaves out encoded data, whose letters change their case at random. */
    private static final Pattern FIRST_WORD =
            Pattern.compile(
                    "[\\W_]*([a-z_-]{3,}+|[A-Z_-]{3,}+|[a-z]*+(?:[A-Z][a-z]{2,}+)++)(?![\\w=+/])");

    private static final Pattern OF_CLIENTS =
            Pattern.compile("(?i)read|write|cas|get|put|set|txn|append|key|no.?op|nothing");

    private final UserFieldNames names;
    private final VoterEvidence voterEvidence;
    private final List<MembershipEntry> assumed;
    private final Map<Set<String>, Long> forms = new LinkedHashMap<>();

    /** The highest index that was counted, by the term of the entry. */
    private final TreeMap<Long, Long> counted = new TreeMap<>();

    private long entryCount;

    ConfigEntryDetector(UserFieldNames names, Dialect dialect, VoterEvidence voterEvidence) {
        this.names = names;
        this.voterEvidence = voterEvidence;
        this.assumed = dialect.all(MembershipEntry.class);
    }

    void see(Rpc append) {
        for (int i = 0; append.hasEntries() && i < append.entryTerms.length; i++) {
            long term = append.entryTerms[i] == Rpc.NONE ? append.term : append.entryTerms[i];
            long index = append.prevIndex + 1 + i;
            Long highest = counted.get(term);
            if (highest == null || index > highest) {
                counted.put(term, index);
                count(wordsOf(append.entries.get(i)), index, highest == null);
            }
        }
        LeaderTerms.trim(counted);
    }

    /**
     * @param beginsTerm a new leader first writes an empty entry, or its unchanged configuration
     */
    private void count(Set<String> words, long index, boolean beginsTerm) {
        entryCount++;
        if (!beginsTerm && (forms.size() < FORMS_MAX || forms.containsKey(words))) {
            forms.merge(words, 1L, Long::sum);
        }

        if (words.stream().anyMatch(names::changesMembers)
                || assumed.contains(new MembershipEntry(words))) {
            voterEvidence.entryChanges("an entry has changed the members", index);
        }
    }

    private static Set<String> wordsOf(JsonNode entry) {
        Set<String> words = new TreeSet<>();
        addWord(entry, words);
        for (Field field : FieldFlattener.of(entry, _ -> false)) {
            String name = FieldFlattener.lastPart(field.path());
            boolean isEmpty = !field.value().isNumber() && !ScalarParser.isSet(field.value());
            if (!isEmpty && !name.isEmpty() && Character.isLetter(name.charAt(0))) {
                words.add(name);
            }
            addWord(field.value(), words);
        }
        return words;
    }

    private static void addWord(JsonNode value, Set<String> words) {
        if (value.isString()) {
            String text = value.asString();
            Matcher word = FIRST_WORD.matcher(text.substring(0, Math.min(text.length(), TEXT_MAX)));
            if (word.lookingAt()) {
                words.add(word.group(1));
            }
        }
    }

    /** Returns the forms that are not known to be commands of clients. */
    List<MembershipEntry> unexplained() {
        return forms.keySet().stream()
                .filter(words -> !isCommand(words))
                .filter(words -> !ownWords(words).isEmpty())
                .filter(words -> ownWords(words).stream().noneMatch(names::ignores))
                .map(MembershipEntry::new)
                .toList();
    }

    private boolean isCommand(Set<String> words) {
        long count = forms.getOrDefault(words, 0L);
        return (count > FREQUENT && count * FREQUENT > entryCount)
                || (words.stream().anyMatch(OF_CLIENTS.asMatchPredicate())
                        && words.stream().noneMatch(ProtocolDeviationDetector::namesMembers));
    }

    /** Returns the words of a form that no command has, the longest first. */
    List<String> ownWords(Set<String> words) {
        Set<String> own = new TreeSet<>(words);
        forms.keySet().stream().filter(this::isCommand).forEach(own::removeAll);
        return own.stream()
                .filter(word -> !RaftFieldsExtractor.isPlace(word))
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }
}
