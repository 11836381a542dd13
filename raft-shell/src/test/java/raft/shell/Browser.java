package raft.shell;

import org.junit.jupiter.api.Assumptions;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

/**
 * Drives the system's Chromium without a window, through the installed chromedriver. Downloads
 * nothing. Records all requests of a page and all messages of its console.
 */
final class Browser implements AutoCloseable {
    private static final Logger DRIVER_LOG = Logger.getLogger("org.openqa.selenium");
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final ChromeDriver driver;

    private Browser(ChromeDriver driver) {
        this.driver = driver;
    }

    /** Starts the browser. If none is installed, skips the test. */
    static Browser require() {
        Path chromium = program("chromium", "chromium-browser", "google-chrome");
        Path driver = program("chromedriver");
        if (chromium == null || driver == null) {
            String words = "no Chromium or no driver; run apt-get install chromium chromium-driver";
            System.err.println("skipped, there is " + words);
            return Assumptions.abort("there is " + words);
        }
        ChromeOptions options = new ChromeOptions();
        options.setBinary(chromium.toFile());
        options.addArguments(
                "--headless=new",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--disable-background-networking",
                "--disable-component-update",
                "--no-first-run",
                "--force-device-scale-factor=1",
                "--window-size=1280,900");
        if ("root".equals(System.getProperty("user.name"))) {
            // Chromium does not start as root with its sandbox.
            options.addArguments("--no-sandbox");
        }
        // Selenium warns about newer versions of Chromium, which does not matter here.
        DRIVER_LOG.setLevel(Level.SEVERE);
        LoggingPreferences kept = new LoggingPreferences();
        kept.enable(LogType.PERFORMANCE, Level.ALL);
        kept.enable(LogType.BROWSER, Level.ALL);
        options.setCapability("goog:loggingPrefs", kept);
        ChromeDriverService service =
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(driver.toFile())
                        .usingAnyFreePort()
                        .build();
        ChromeDriver started = new ChromeDriver(service, options);
        started.manage().timeouts().scriptTimeout(PATIENCE);
        return new Browser(started);
    }

    private static Path program(String... names) {
        List<String> folders =
                List.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator));
        return Stream.of(names)
                .flatMap(name -> folders.stream().map(folder -> Path.of(folder, name)))
                .filter(Files::isExecutable)
                .findFirst()
                .orElse(null);
    }

    @Override
    public void close() {
        driver.quit();
    }

    /** Opens one of our pages and waits until it is completely drawn. */
    void open(String url) {
        driver.get(url);
        until("document.documentElement.dataset.ready === 'true'");
    }

    void leave() {
        driver.get("about:blank");
    }

    String url() {
        return driver.getCurrentUrl();
    }

    /** Returns the value of a JavaScript expression. */
    Object value(String expression) {
        return driver.executeScript("return " + expression);
    }

    double number(String expression) {
        return ((Number) Objects.requireNonNull(value(expression))).doubleValue();
    }

    /**
     * Returns the middle of an operation's bar in a report, relative to the middle of the timeline.
     */
    int[] middleOf(String operation) {
        value(
                "document.getElementById('canvas').scrollIntoView({block: 'center', behavior:"
                        + " 'instant'})");
        return new int[] {
            (int) number("(p => Math.round(p.x - p.width / 2))(raft.place(" + operation + "))"),
            (int) number("(p => Math.round(p.y - p.height / 2))(raft.place(" + operation + "))")
        };
    }

    /** Clicks an operation's bar in a report. */
    void clickOperation(String operation) {
        int[] place = middleOf(operation);
        hands().moveToElement(find("#canvas"), place[0], place[1]).click().perform();
    }

    String text(String selector) {
        return find(selector).getText();
    }

    WebElement find(String selector) {
        return driver.findElement(By.cssSelector(selector));
    }

    int count(String selector) {
        return driver.findElements(By.cssSelector(selector)).size();
    }

    Actions hands() {
        return new Actions(driver);
    }

    /** Waits until a JavaScript expression is true. */
    void until(String expression) {
        driver.executeAsyncScript(
                "const done = arguments[arguments.length - 1]; (function look() { if ("
                        + expression
                        + ") done(true); else requestAnimationFrame(look); })();");
    }

    /** Returns the result of a promise. */
    Object promised(String expression) {
        return driver.executeAsyncScript(
                "const done = arguments[arguments.length - 1]; ("
                        + expression
                        + ").then(done, e => done('failed: ' + e));");
    }

    /** Turns the mouse wheel while Ctrl is held. The driver's own wheel action cannot do that. */
    void ctrlWheel(double x, double y, int deltaY) {
        command(
                "Input.dispatchMouseEvent",
                Map.of(
                        "type",
                        "mouseWheel",
                        "x",
                        x,
                        "y",
                        y,
                        "deltaX",
                        0,
                        "deltaY",
                        deltaY,
                        "modifiers",
                        2));
    }

    void size(int width, int height) {
        command(
                "Emulation.setDeviceMetricsOverride",
                Map.of(
                        "width",
                        width,
                        "height",
                        height,
                        "deviceScaleFactor",
                        1,
                        "mobile",
                        width < 600));
    }

    /** Sets the medium ("print", or "" for the screen) and the preferred colour scheme. */
    void media(String type, boolean dark) {
        // Without reduced motion, elements would still move when a test clicks them.
        List<Map<String, String>> wishes =
                List.of(
                        Map.of("name", "prefers-color-scheme", "value", dark ? "dark" : "light"),
                        Map.of("name", "prefers-reduced-motion", "value", "reduce"));
        command("Emulation.setEmulatedMedia", Map.of("media", type, "features", wishes));
    }

    /** Returns the printed page as a PDF. */
    byte[] printed() {
        return Base64.getDecoder()
                .decode((String) command("Page.printToPDF", Map.of()).get("data"));
    }

    private Map<String, Object> command(String name, Map<String, Object> parameters) {
        return driver.executeCdpCommand(name, parameters);
    }

    /** Returns the addresses that the page has requested since the last call. */
    List<String> requests() {
        List<String> urls = new ArrayList<>();
        for (LogEntry entry : driver.manage().logs().get(LogType.PERFORMANCE)) {
            JsonNode message = JsonMapper.shared().readTree(entry.getMessage()).path("message");
            if (message.path("method").asString("").equals("Network.requestWillBeSent")) {
                urls.add(message.path("params").path("request").path("url").asString(""));
            }
        }
        return urls;
    }

    /** Returns the console's messages since the last call. */
    List<String> complaints() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .map(LogEntry::getMessage)
                .toList();
    }

    /** Returns the accessibility problems that axe-core finds: rule, reason and place. */
    List<String> inaccessible() throws IOException {
        try (InputStream script = Browser.class.getResourceAsStream("/axe.min.js")) {
            driver.executeScript(
                    new String(
                            Objects.requireNonNull(script).readAllBytes(), StandardCharsets.UTF_8));
        }
        Object found =
                promised(
                        "axe.run().then(r => r.violations.map(v => v.id + ' (' + v.help + '): ' +"
                                + " v.nodes.map(n => n.target.join(' ') + ' ' + n.any.map(a =>"
                                + " a.message).join(' ')).slice(0, 4).join(' | ')))");
        List<String> words = new ArrayList<>();
        if (found instanceof List<?> list) {
            list.forEach(each -> words.add(String.valueOf(each)));
        } else {
            words.add(String.valueOf(found));
        }
        return words;
    }

    /** Saves a screenshot for the documentation, if {@code -Draft.pictures=FOLDER} is set. */
    void picture(String name) throws IOException {
        String folder = System.getProperty("raft.pictures");
        if (folder != null) {
            Files.createDirectories(Path.of(folder));
            Files.write(Path.of(folder, name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
        }
    }
}
