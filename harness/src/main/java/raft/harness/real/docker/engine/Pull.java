package raft.harness.real.docker.engine;

import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.command.PullImageCmd;
import com.github.dockerjava.api.model.PullResponseItem;
import com.github.dockerjava.api.model.ResponseItem;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Pulls one image. A pull may take any time, as long as it makes progress. */
final class Pull extends ResultCallback.Adapter<PullResponseItem> {
    private static final Duration REPORT_EVERY = Duration.ofSeconds(3);
    private static final Duration SILENCE_MAX = Duration.ofMinutes(3);

    private record Layer(long bytes, long totalBytes) {}

    private final Map<String, Layer> layers = new ConcurrentHashMap<>();

    /** The library's own wait cannot be repeated: its timeout closes the stream. */
    private final CountDownLatch ended = new CountDownLatch(1);

    private volatile long heardNanos = System.nanoTime();
    private volatile @Nullable String error;

    private Pull() {}

    /**
     * Pulls an image, with the user's login.
     *
     * @throws EngineException with the registry's own words, if the pull fails
     */
    static void run(Engine engine, String image, Consumer<String> progress) throws EngineException {
        run(engine, new ImageName(image), progress, REPORT_EVERY, SILENCE_MAX);
    }

    static void run(
            Engine engine,
            ImageName image,
            Consumer<String> progress,
            Duration reportEvery,
            Duration silenceMax)
            throws EngineException {
        progress.accept("pulling " + image);
        Logins.Found found = Logins.of(engine.settings(), image);
        String error;
        try (Pull pull = new Pull()) {
            PullImageCmd command =
                    engine.streams().pullImageCmd(image.repository()).withTag(image.version());
            if (found.login() != null) {
                command.withAuthConfig(found.login());
            }
            error =
                    command.exec(pull)
                            .await(
                                    words -> progress.accept("pulling " + image + ": " + words),
                                    reportEvery,
                                    silenceMax);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EngineException("interrupted while " + image + " was pulled", e);
        } catch (IOException | RuntimeException e) {
            error = Engine.rootMessage(e);
        }
        if (error != null) {
            throw failure(image, error, found.problem());
        }
    }

    /** Waits for the end of the pull. Returns its error, or null. */
    private @Nullable String await(
            Consumer<String> progress, Duration reportEvery, Duration silenceMax)
            throws InterruptedException {
        String shown = "";
        while (!ended.await(reportEvery.toMillis(), TimeUnit.MILLISECONDS)) {
            if (System.nanoTime() - heardNanos > silenceMax.toNanos()) {
                return "nothing arrived for " + silenceMax.toSeconds() + " s";
            }
            long total = layers.values().stream().mapToLong(Layer::totalBytes).sum();
            long done = layers.values().stream().mapToLong(Layer::bytes).sum();
            String words = done / 1_000_000 + " of " + total / 1_000_000 + " MB";
            if (total > 0 && !words.equals(shown)) {
                progress.accept(words);
                shown = words;
            }
        }
        return error;
    }

    @Override
    public void onNext(PullResponseItem item) {
        heardNanos = System.nanoTime();
        ResponseItem.ErrorDetail failure = item.getErrorDetail();
        ResponseItem.ProgressDetail detail = item.getProgressDetail();
        if (failure != null) {
            error = String.valueOf(failure.getMessage()).strip().replaceAll("\\s+", " ");
        } else if ("Download complete".equals(item.getStatus()) && item.getId() != null) {
            layers.computeIfPresent(
                    item.getId(), (_, layer) -> new Layer(layer.totalBytes, layer.totalBytes));
        } else if ("Downloading".equals(item.getStatus())
                && item.getId() != null
                && detail != null
                && detail.getCurrent() != null
                && detail.getTotal() != null) {
            layers.put(item.getId(), new Layer(detail.getCurrent(), detail.getTotal()));
        }
    }

    @Override
    public void onError(Throwable failure) {
        if (error == null) {
            error = Engine.rootMessage(failure);
        }
        ended.countDown();
    }

    @Override
    public void onComplete() {
        ended.countDown();
    }

    /**
     * Chooses the remedy by the error's words, because engines pass on a registry's error only as
     * text.
     */
    private static EngineException failure(ImageName image, String error, String helperProblem) {
        String words = error.replace(image.repository(), "").toLowerCase(Locale.ROOT);
        String login = "'docker login" + (image.isOnHub() ? "" : " " + image.registry()) + "'";
        String problem = "cannot pull " + image;
        String remedy;
        if (words.matches(
                ".*(toomanyrequests|too many requests|rate limit|(status|http|code):? 429).*")) {
            remedy = "the registry limits pulls, so wait a while, or run " + login;
        } else if (words.matches(
                ".*(unauthorized|denied|authentication|credentials|(status|http|code):?"
                        + " 40[13]).*")) {
            remedy =
                    helperProblem.isEmpty()
                            ? "check the name; if the image is private, run " + login
                            : "no login was sent, because " + helperProblem;
        } else if (words.matches(".*(no match(ing manifest| for platform)|no image found).*")) {
            remedy = "choose or build an image for the Docker daemon's architecture";
        } else {
            problem = "there is no image " + image + " here, and it cannot be pulled";
            boolean unknown =
                    words.matches(
                            ".*(not found|(manifest|name) unknown|invalid reference|lowercase).*");
            remedy =
                    (unknown ? "check its name and tag" : "check the network")
                            + ", build it, or load it with 'docker load'";
        }
        return new EngineException(problem + " (" + error + ")", remedy, null);
    }
}
