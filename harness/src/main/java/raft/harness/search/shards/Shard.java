package raft.harness.search.shards;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The part of a long search that one of several machines runs. Together, all shards run everything
 * exactly once.
 *
 * @param number from 1 to {@code of}
 */
public record Shard(int number, int of) implements Comparable<Shard> {
    /** The whole search. */
    public static final Shard ALL = new Shard(1, 1);

    private static final Pattern FORM = Pattern.compile("(\\d{1,4})/([1-9]\\d{0,3})");

    public Shard {
        if (number < 1 || number > of) {
            throw new IllegalArgumentException("there is no shard " + number + " of " + of);
        }
    }

    /**
     * Parses a text such as "2/3". Some schedulers number their jobs from 0, so shard 0 is accepted
     * too. It means the last shard.
     *
     * @throws IllegalArgumentException with a sentence for the user
     */
    public static Shard parse(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a shard number and a total, for example 1/3");
        }
        int number = Integer.parseInt(matcher.group(1));
        int of = Integer.parseInt(matcher.group(2));
        if (number > of) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a shard: its first number must be at most " + of);
        }
        return new Shard(number == 0 ? of : number, of);
    }

    /** Returns all shards of a search. */
    public static List<Shard> split(int of) {
        List<Shard> all = new ArrayList<>();
        for (int number = 1; number <= of; number++) {
            all.add(new Shard(number, of));
        }
        return all;
    }

    /**
     * Returns this shard's part of a list. The shards take the elements in turn. If the shards stop
     * early, together they have still covered the start of the list.
     */
    public <T> List<T> part(List<T> all) {
        List<T> mine = new ArrayList<>();
        for (int i = number - 1; i < all.size(); i += of) {
            mine.add(all.get(i));
        }
        return mine;
    }

    @Override
    public int compareTo(Shard other) {
        return Comparator.comparingInt(Shard::of)
                .thenComparingInt(Shard::number)
                .compare(this, other);
    }

    /** Returns for example "2/3". */
    @Override
    public String toString() {
        return number + "/" + of;
    }
}
