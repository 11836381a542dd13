package raft.harness.explain.query;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits a filter into terms. The report's script "filter-syntax.js" does the same.
 *
 * <pre>
 * filter = terms { "or" terms }
 * terms  = term { ["and"] term }
 * term   = ["not" | "-" | "!"] [field ":"] value { "," value }
 * </pre>
 */
final class FilterSyntax {
    private static final Pattern WORD = Pattern.compile("(?:[^\\s\"]++|\"[^\"]*\")++");
    private static final Pattern FIELD = Pattern.compile("([a-zA-Z]+)[:=](.*)", Pattern.DOTALL);
    private static final Pattern VALUE = Pattern.compile("(?:[^,\"]++|\"[^\"]*\")++");

    /** A minus before a digit belongs to a number. */
    private static final Pattern NEGATED = Pattern.compile("(?:!|-(?!\\d))(.+)", Pattern.DOTALL);

    /** The lab prints "1.5 s" and "kill #2" with a space, and people paste that. */
    private static final Pattern PASTED =
            Pattern.compile(
                    "(?i)((?:time|took|duration):\\S*\\d) (?=(?:ms|s|min|m|h)\\b)"
                            + "|((?:during|fault):\\S+) (?=[#@]\\d)");

    /**
     * @param field in lower case; "" for a bare word
     * @param values an operation must match one of these
     */
    record Term(boolean isNegated, String field, List<String> values) {}

    private FilterSyntax() {}

    /** Returns the alternatives of a filter. An operation must match all terms of one. */
    static List<List<Term>> parse(String filter) throws FilterException {
        if (filter.chars().filter(c -> c == '"').count() % 2 == 1) {
            throw new FilterException("a quote is not closed; add a \"");
        }
        List<List<Term>> alternatives = new ArrayList<>();
        List<Term> terms = new ArrayList<>();
        boolean isNegated = false;
        String pending = "";
        for (String word : all(WORD, joined(filter))) {
            String keyword = word.toLowerCase(Locale.ROOT);
            if (keyword.equals("not")) {
                isNegated = !isNegated;
                pending = keyword;
            } else if (keyword.equals("or") || keyword.equals("and")) {
                if (terms.isEmpty() || !pending.isEmpty()) {
                    throw new FilterException("'" + keyword + "' needs a term before it");
                }
                if (keyword.equals("or")) {
                    alternatives.add(terms);
                    terms = new ArrayList<>();
                }
                pending = keyword;
            } else {
                terms.add(term(word, isNegated));
                isNegated = false;
                pending = "";
            }
        }
        if (!pending.isEmpty()) {
            throw new FilterException("'" + pending + "' needs a term after it");
        }
        alternatives.add(terms);
        return alternatives;
    }

    /** A range has two times, so this may take two rounds. */
    private static String joined(String filter) {
        String joined = PASTED.matcher(filter).replaceAll("$1$2");
        return joined.equals(filter) ? filter : joined(joined);
    }

    private static Term term(String word, boolean isNegated) throws FilterException {
        Matcher negated = NEGATED.matcher(word);
        if (negated.matches()) {
            return term(negated.group(1), !isNegated);
        }
        if (word.startsWith("(")) {
            throw new FilterException(
                    "a filter has no brackets; write alternatives as op:read,write or with 'or'");
        }
        Matcher field = FIELD.matcher(word);
        String name = field.matches() ? field.group(1).toLowerCase(Locale.ROOT) : "";
        List<String> values =
                all(VALUE, name.isEmpty() ? word : field.group(2)).stream()
                        .map(value -> value.replace("\"", ""))
                        .toList();
        if (values.isEmpty()) {
            throw new FilterException("'" + word + "' needs a value, without a space before it");
        }
        return new Term(isNegated, name, values);
    }

    private static List<String> all(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group()).toList();
    }
}
