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
 * Lists the skipped tests of Maven's reports by their reasons. In CI, an unexpected reason is a
 * failure. This script is in Java, because the machine may have no Python.
 */
final class SkippedTests {
    private static final boolean IN_CI = !System.getProperty("ci", "").isEmpty();
    private static final boolean IS_ROOT = "0".equals(System.getProperty("uid"));

    private SkippedTests() {}

    public static void main(String[] reports) throws Exception {
        if (IN_CI && reports.length == 0) {
            fail("Maven left no test report; let it run tests");
        }
        Map<String, List<String>> skipped = classesByReason(reports);
        skipped.forEach(SkippedTests::print);
        List<String> unexpected =
                skipped.keySet().stream().filter(reason -> !isExpected(reason)).toList();
        if (unexpected.isEmpty()) {
            return;
        }
        if (IN_CI) {
            fail(
                    "CI may not skip tests for the reasons %s; give the tests what they need"
                            .formatted(unexpected));
        }
        if (!IS_ROOT) {
            System.out.println(
                    "As root on Debian or Ubuntu, this command installs what is missing.");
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

    /** Returns the class of each skipped test. */
    private static Map<String, List<String>> classesByReason(String[] reports) throws Exception {
        DocumentBuilder parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
        Map<String, List<String>> classes = new TreeMap<>();
        for (String report : reports) {
            NodeList skips = parser.parse(new File(report)).getElementsByTagName("skipped");
            for (int i = 0; i < skips.getLength(); i++) {
                Element skip = (Element) skips.item(i);
                String name = ((Element) skip.getParentNode()).getAttribute("classname");
                classes.computeIfAbsent(reason(skip), _ -> new ArrayList<>())
                        .add(name.substring(name.lastIndexOf('.') + 1));
            }
        }
        return classes;
    }

    private static String reason(Element skip) {
        String message = skip.getAttribute("message");
        String text = message.isBlank() ? skip.getTextContent() : message;
        String firstLine = text.strip().lines().findFirst().orElse("no reason given");
        return firstLine.replaceFirst("^(\\S+Exception: )?(Assumption failed: )?", "");
    }

    private static void print(String reason, List<String> classes) {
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
