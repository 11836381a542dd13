package raft.checker.invariant;

import org.jspecify.annotations.Nullable;

import raft.checker.history.Value;

import java.math.BigDecimal;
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

    /** The first read of each account that was not among them at that time. */
    private final Map<String, Call> newAccounts = new LinkedHashMap<>();

    private @Nullable Call firstRead;
    private long total;
    private long readCount;
    private long wrongCount;
    private boolean hasBalances;
    private boolean transfersNameAccounts = true;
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
        Map<String, Value> transfer = entries(call.argument());
        for (String side : List.of("from", "to")) {
            Value account = transfer.get(side);
            if (account == null) {
                transfersNameAccounts = false;
            } else {
                accounts.add(Value.plain(account));
            }
        }
    }

    @Override
    public void succeeded(Call call) {
        if (!call.isRead()) {
            return;
        }
        if (!(call.result() instanceof Value.Seq || call.result() instanceof Value.Nil)) {
            throw call.misfit("a map from accounts to balances", call.result());
        }
        Map<String, Value> balances = entries(call.result());
        long sum = 0;
        for (Map.Entry<String, Value> entry : balances.entrySet()) {
            sum = Math.addExact(sum, judgeAccount(call, entry.getKey(), entry.getValue()));
        }
        if (firstRead == null) {
            firstRead = call;
            total = givenTotal == null ? sum : givenTotal;
            accounts.addAll(balances.keySet());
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
        if (!accounts.contains(account)) {
            newAccounts.putIfAbsent(account, read);
        }
        if (value instanceof Value.Nil) {
            wrongTotal =
                    wrongTotal == null
                            ? wrongBalance("Missing balance", read, account, value)
                            : wrongTotal;
            return 0;
        }
        long balance = number(read, value);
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

    /** SQL drivers return decimals such as 10M or 10.0, which the readers keep as texts. */
    private static long number(Call read, Value value) {
        try {
            return value instanceof Value.Int(long number)
                    ? number
                    : new BigDecimal(Value.plain(value).replaceFirst("M$", "")).longValueExact();
        } catch (NumberFormatException | ArithmeticException e) {
            throw read.misfit("whole numbers as balances", value);
        }
    }

    /** Reads a map. In older tests, a read is a list, and an account is a position in it. */
    private static Map<String, Value> entries(Value value) {
        Map<String, Value> entries = new LinkedHashMap<>();
        List<Value> all = value instanceof Value.Seq(List<Value> values) ? values : List.of();
        for (Value entry : all) {
            if (entry instanceof Value.Seq(List<Value> pair) && pair.size() == 2) {
                entries.put(Value.plain(pair.getFirst()), pair.getLast());
            } else {
                entries.put(Integer.toString(entries.size()), entry);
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
                    List.of(
                            "Reads whose total is not %s: %s of %s."
                                    .formatted(total, wrongCount, readCount)),
                    wrongTotal.wrong(),
                    wrongTotal.witnesses());
        }
        if (firstRead == null || !hasBalances) {
            return new Finding.NoEvidence(
                    "no read returned a balance, so nothing shows the bank's total");
        }
        newAccounts.keySet().removeAll(accounts);
        if (transfersNameAccounts && !newAccounts.isEmpty()) {
            Map.Entry<String, Call> first = newAccounts.entrySet().iterator().next();
            return new Finding.Broken(
                    "Unexpected account",
                    "%s found account %s, which is neither in the first read nor in any transfer"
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
}
