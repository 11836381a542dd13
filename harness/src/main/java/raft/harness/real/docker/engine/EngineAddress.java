package raft.harness.real.docker.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.support.os.OperatingSystem;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;
import java.util.concurrent.TimeoutException;

/**
 * Where the Docker engine is expected, and what to do if it does not answer there.
 *
 * @param context the Docker context that names this address, or ""
 */
public record EngineAddress(URI uri, String context) {
    private static final Set<String> USUAL_SOCKETS =
            Set.of("/var/run/docker.sock", "/run/docker.sock");

    /** Returns the engine's socket, or null if the engine listens on a TCP port. */
    public @Nullable Path socket() {
        return uri.getScheme().equals("unix") ? Path.of(uri.getPath()) : null;
    }

    /** Explains why a connection to this address failed. */
    EngineException silence(Exception failure, OperatingSystem system) {
        Path socket = socket();
        if (socket != null && isForbidden(socket)) {
            return new EngineException("no permission on " + socket, access(socket), failure);
        }
        String problem = "no Docker daemon answers at " + (socket == null ? uri : socket);
        if (socket == null || isTimeout(failure)) {
            problem +=
                    " ("
                            + (isTimeout(failure)
                                    ? "no answer in time"
                                    : Engine.rootMessage(failure))
                            + ")";
        }
        if (!context.isEmpty()) {
            return new EngineException(
                    problem,
                    "start the daemon of the Docker context '"
                            + context
                            + "', or choose another with 'docker context use'",
                    failure);
        }
        if (socket == null || !USUAL_SOCKETS.contains(socket.toString())) {
            return new EngineException(problem, "start that daemon, or check DOCKER_HOST", failure);
        }
        return new EngineException.NotRunning(
                problem,
                system.isLinux() ? "run docker/engine up" : "start Docker Desktop or Colima",
                failure);
    }

    /** Whether the socket, or a folder on the way to it, is closed to this user. */
    private static boolean isForbidden(Path socket) {
        try {
            socket.getFileSystem().provider().checkAccess(socket, AccessMode.WRITE);
            return false;
        } catch (IOException e) {
            return e instanceof AccessDeniedException;
        }
    }

    /** Says how this user can get access to a socket. */
    private static String access(Path socket) {
        try {
            PosixFileAttributes file = Files.readAttributes(socket, PosixFileAttributes.class);
            String group = file.group().getName();
            if (file.permissions().contains(PosixFilePermission.GROUP_WRITE)
                    && !group.equals("root")
                    && !group.equals(file.owner().getName())) {
                return "run 'sudo usermod -aG "
                        + group
                        + " "
                        + System.getProperty("user.name")
                        + "' and log in again";
            }
            return "run the lab as " + file.owner().getName() + ", who owns this socket";
        } catch (IOException e) {
            return "run the lab as the user who runs that daemon";
        }
    }

    private static boolean isTimeout(Throwable failure) {
        for (Throwable t = failure; t != null; t = t.getCause()) {
            if (t instanceof TimeoutException || t instanceof SocketTimeoutException) {
                return true;
            }
        }
        return false;
    }
}
