/**
 * One node of the library under test, such as Hazelcast. If a method throws an exception, the
 * operation may still have taken effect.
 */
interface Store {
    /** Returns null if the key does not exist. */
    String get(String key) throws Exception;

    void set(String key, String value) throws Exception;

    /**
     * @param expected null if the key must not exist
     */
    boolean compareAndSet(String key, String expected, String value) throws Exception;

    /** Returns whether the key existed. */
    boolean delete(String key) throws Exception;

    /** Returns this node's current view of its role, its term and the leader. */
    default Status status() {
        return new Status("follower", 0, null);
    }

    /**
     * @param role "leader" or "follower"
     * @param leader the leader's name, or null if unknown
     */
    record Status(String role, long term, String leader) {}
}
