package raft.shell.history;

import raft.checker.model.Model;
import raft.checker.model.Models;

import java.io.File;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Finds a model by name: one of {@link Models}, or a model from the user's own class. */
final class ModelLoader {
    private ModelLoader() {}

    /**
     * Returns the model with this name.
     *
     * @param name as in {@link Models#named}, or the full name of a public class that implements
     *     {@code Supplier<Model>} and has a public constructor without parameters
     * @param path jars or folders with the class, as in a class path; may be empty
     * @throws IllegalArgumentException with one sentence that says what is wrong
     */
    static Model load(String name, String path) {
        if (!name.contains(".")) {
            return Models.named(name);
        }
        List<URL> urls = new ArrayList<>();
        for (String entry : path.isEmpty() ? new String[0] : path.split(File.pathSeparator, -1)) {
            Path place = Path.of(entry);
            if (!Files.exists(place)) {
                throw new IllegalArgumentException("--model-path " + entry + " does not exist");
            }
            try {
                urls.add(place.toUri().toURL());
            } catch (MalformedURLException e) {
                throw new IllegalArgumentException("cannot read --model-path " + entry, e);
            }
        }
        // The loader stays open, because the model may load more classes later.
        var loader =
                new URLClassLoader(urls.toArray(new URL[0]), ModelLoader.class.getClassLoader());
        try {
            Object made = loader.loadClass(name).getConstructor().newInstance();
            if (made instanceof Supplier<?> supplier && supplier.get() instanceof Model model) {
                return model;
            }
            throw new IllegalArgumentException(
                    "the class " + name + " must implement Supplier<Model>");
        } catch (ClassNotFoundException e) {
            throw new IllegalArgumentException(
                    "cannot find the class "
                            + name
                            + (path.isEmpty() ? "; name its jar with --model-path" : " at " + path)
                            + "; the built-in models are "
                            + String.join(", ", Models.names()),
                    e);
        } catch (ReflectiveOperationException | LinkageError e) {
            throw new IllegalArgumentException(
                    "cannot load the class "
                            + name
                            + " or call its public constructor without parameters ("
                            + e
                            + ")",
                    e);
        }
    }
}
