import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;

/**
 * Counts the tests in Maven's reports, and lists the skipped ones by their reasons. In CI, an
 * unexpected reason is a failure. This script is in Java, because the machine may have no Python.
 */
final class TestSummary {
    private static final boolean IN_CI = !System.getProperty("ci", "").isEmpty();
    private static final boolean IS_ROOT = "0".equals(System.getProperty("uid"));
    private static final boolean BUILD_FAILED = Integer.getInteger("status", 0) != 0;

    private int passedCount;
    private int failedCount;

    /** The class of each skipped test, by the reason. */
    private final Map<String, List<String>> skipped = new TreeMap<>();

    private TestSummary() {}

    public static void main(String[] reports) throws Exception {
        DocumentBuilder parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
        TestSummary summary = new TestSummary();
        for (String report : reports) {
            Element suite = parser.parse(new File(report)).getDocumentElement();
            NodeList tests = suite.getElementsByTagName("testcase");
            for (int i = 0; i < tests.getLength(); i++) {
                summary.add((Element) tests.item(i));
            }
        }
        summary.print();
    }

    private void add(Element test) {
        if (test.getElementsByTagName("skipped").item(0) instanceof Element skip) {
            String name = test.getAttribute("classname");
            skipped.computeIfAbsent(reason(skip), _ -> new ArrayList<>())
                    .add(name.substring(name.lastIndexOf('.') + 1));
        } else if (has(test, "failure") || has(test, "error")) {
            failedCount++;
        } else {
            passedCount++;
        }
    }

    private static boolean has(Element test, String outcome) {
        return test.getElementsByTagName(outcome).getLength() > 0;
    }

    private void print() {
        skipped.forEach(TestSummary::printSkipped);
        List<String> unexpected =
                skipped.keySet().stream().filter(reason -> !isExpected(reason)).toList();
        if (!unexpected.isEmpty() && !IN_CI && !IS_ROOT) {
            System.out.println(
                    "As root on Debian or Ubuntu, './raft dev verify --all' installs what is"
                            + " missing.");
        }
        int skippedCount = skipped.values().stream().mapToInt(List::size).sum();
        System.out.printf(
                "Tests: %d passed, %d failed, %d skipped, in %d s%n",
                passedCount, failedCount, skippedCount, Integer.getInteger("seconds", 0));
        if (BUILD_FAILED) {
            fail("the build FAILED, so further tests may not have run; see the errors above");
        }
        if (passedCount + failedCount + skippedCount == 0 && Boolean.getBoolean("tests.required")) {
            fail("Maven left no test report; check the names of the tests that you chose");
        }
        if (IN_CI && !unexpected.isEmpty()) {
            fail(
                    "CI may not skip tests for the reasons %s; give the tests what they need"
                            .formatted(unexpected));
        }
    }

    private static boolean isExpected(String reason) {
        // This data is beside the repository, and only on some machines.
        return reason.contains("no shared data at ")
                // The caller of CI decides whether it runs under nohup.
                || reason.contains("these tests run under nohup")
                // GitHub runs the tests as an ordinary user.
                || (!IS_ROOT && reason.matches(".*\\b(needs|only) root\\b.*"));
    }

    private static String reason(Element skip) {
        String message = skip.getAttribute("message");
        String text = message.isBlank() ? skip.getTextContent() : message;
        String firstLine = text.strip().lines().findFirst().orElse("no reason given");
        return firstLine.replaceFirst("^(\\S+Exception: )?(Assumption failed: )?", "");
    }

    private static void printSkipped(String reason, List<String> classes) {
        String tests = classes.size() == 1 ? "1 test" : classes.size() + " tests";
        List<String> names = classes.stream().distinct().sorted().toList();
        System.out.println("Skipped " + tests + ": " + reason);
        System.out.println("  in " + String.join(", ", names));
    }

    private static void fail(String sentence) {
        System.err.println("raft: " + sentence);
        System.exit(1);
    }
}
