package raft.checker.invariant;

import org.jspecify.annotations.Nullable;

import raft.checker.history.Value;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Jepsen's bank test: transfers move money between accounts, so each read of all accounts has the
 * same total. A history does not say which total the test began with. Unless the user gives it, the
 * first read does, as in elle-cli.
 */
final class Bank implements Judge {
    private final @Nullable Long givenTotal;
    private final boolean allowsOverdraft;

    /**
     * The accounts of the first read and of all transfers. Some stores leave out empty accounts.
     */
    private final Set<String> accounts = new HashSet<>();

    /** The first read with money in each account that was not among them at that time. */
    private final Map<String, Call> newAccounts = new LinkedHashMap<>();

    private @Nullable Call firstRead;
    private long total;
    private long readCount;
    private long wrongCount;
    private boolean hasBalances;
    private boolean transfersNameAccounts = true;
    private boolean choosesAccounts;
    private final Set<Call> unanswered = new HashSet<>();
    private Finding.@Nullable Broken wrongTotal;
    private Finding.@Nullable Broken overdraft;

    Bank(@Nullable Long givenTotal, boolean allowsOverdraft) {
        this.givenTotal = givenTotal;
        this.allowsOverdraft = allowsOverdraft;
    }

    @Override
    public void invoked(Call call) {
        if (call.isRead()) {
            return;
        }
        List<String> sides = sides(call.argument());
        accounts.addAll(sides);
        unanswered.add(call);
        transfersNameAccounts &= sides.size() == 2;
    }

    private static List<String> sides(Value transfer) {
        return entries(transfer).stream()
                .filter(entry -> List.of("from", "to").contains(entry.getKey()))
                .filter(entry -> !(entry.getValue() instanceof Value.Nil))
                .map(entry -> Value.plain(entry.getValue()))
                .toList();
    }

    @Override
    public void succeeded(Call call) {
        if (!call.isRead()) {
            // The client may have chosen other accounts than those that it was asked for.
            unanswered.remove(call);
            accounts.addAll(sides(call.result()));
            choosesAccounts |= !sides(call.argument()).containsAll(sides(call.result()));
            return;
        }
        if (!(call.result() instanceof Value.Seq || call.result() instanceof Value.Nil)) {
            throw call.misfit("a map from accounts to balances", call.result());
        }
        List<Map.Entry<String, Value>> balances = entries(call.result());
        long sum = 0;
        for (Map.Entry<String, Value> entry : balances) {
            sum = Math.addExact(sum, judgeAccount(call, entry.getKey(), entry.getValue()));
        }
        if (firstRead == null) {
            firstRead = call;
            total = givenTotal == null ? sum : givenTotal;
            balances.forEach(entry -> accounts.add(entry.getKey()));
        }
        readCount++;
        wrongCount += sum == total ? 0 : 1;
        if (sum != total && wrongTotal == null) {
            String expected =
                    givenTotal == null
                            ? "in %s to %s".formatted(firstRead, total)
                            : "the bank began with " + total;
            wrongTotal =
                    new Finding.Broken(
                            "Wrong total",
                            "the balances in %s sum to %s, but %s".formatted(call, sum, expected),
                            List.of(),
                            call,
                            givenTotal == null ? List.of(firstRead) : List.of());
        }
    }

    /** Notes what is wrong with one account of a read, and returns its balance. */
    private long judgeAccount(Call read, String account, Value value) {
        hasBalances = true;
        if (value instanceof Value.Nil) {
            wrongTotal =
                    wrongTotal == null
                            ? wrongBalance("Missing balance", read, account, value)
                            : wrongTotal;
            return 0;
        }
        long balance = read.number(value);
        if (balance != 0 && !accounts.contains(account)) {
            newAccounts.putIfAbsent(account, read);
        }
        if (balance < 0 && !allowsOverdraft && overdraft == null) {
            overdraft = wrongBalance("Negative balance", read, account, value);
        }
        return balance;
    }

    private static Finding.Broken wrongBalance(
            String kind, Call read, String account, Value balance) {
        return new Finding.Broken(
                kind,
                "%s found %s in account %s"
                        .formatted(read, Value.plain(balance), Value.shortened(account)),
                List.of(),
                read,
                List.of());
    }

    /** Reads a map. In older tests, a read is a list, and an account is a position in it. */
    private static List<Map.Entry<String, Value>> entries(Value value) {
        List<Map.Entry<String, Value>> entries = new ArrayList<>();
        List<Value> all = value instanceof Value.Seq(List<Value> values) ? values : List.of();
        for (Value entry : all) {
            if (entry instanceof Value.Seq(List<Value> pair) && pair.size() == 2) {
                entries.add(Map.entry(Value.plain(pair.getFirst()), pair.getLast()));
            } else {
                entries.add(Map.entry(Integer.toString(entries.size()), entry));
            }
        }
        return entries;
    }

    @Override
    public Finding finish() {
        if (wrongTotal != null) {
            return new Finding.Broken(
                    wrongTotal.kind(),
                    wrongTotal.claim(),
                    wrongTotals(),
                    wrongTotal.wrong(),
                    wrongTotal.witnesses());
        }
        if (firstRead == null || !hasBalances) {
            return new Finding.NoEvidence(
                    "no read returned a balance, so nothing shows the bank's total");
        }
        newAccounts.keySet().removeAll(accounts);
        boolean mayHideAccount =
                choosesAccounts && unanswered.stream().anyMatch(call -> !call.hasFailed());
        if (transfersNameAccounts && !mayHideAccount && !newAccounts.isEmpty()) {
            Map.Entry<String, Call> first = newAccounts.entrySet().iterator().next();
            return new Finding.Broken(
                    "Unexpected account",
                    "%s found money in account %s, which is neither in the first read nor in any transfer"
                            .formatted(first.getValue(), Value.shortened(first.getKey())),
                    List.of(),
                    first.getValue(),
                    List.of(firstRead));
        }
        if (overdraft != null) {
            return overdraft;
        }
        return new Finding.Holds(
                givenTotal != null
                        ? List.of()
                        : List.of(
                                "Every read has the total "
                                        + total
                                        + ". If the bank began with another one, give it with"
                                        + " --initial."));
    }

    private List<String> wrongTotals() {
        if (wrongCount == 0) {
            return List.of();
        }
        String count =
                "Reads whose total is not %s: %s of %s.".formatted(total, wrongCount, readCount);
        return givenTotal != null
                ? List.of(count)
                : List.of(
                        count,
                        "If the first read is the wrong one, give the right total with --initial.");
    }
}
