package raft.harness.clients.zookeeper;

import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetDataResponse;
import org.apache.zookeeper.proto.SyncRequest;
import org.apache.zookeeper.proto.SyncResponse;

import raft.harness.system.network.ClientNetwork;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * A session for virtual time, in which the library's own threads and sockets cannot work. It sends
 * the library's records, one request at a time.
 *
 * <p>It sends no pings. If the node has ended an idle session, the next operation opens a new one.
 */
final class JuteZnodes implements Znodes {
    private static final int PASSWORD_BYTES = 16;

    private final ClientNetwork network;
    private final InetSocketAddress address;
    private JuteLink link;
    private int requestCount;

    JuteZnodes(ClientNetwork network, InetSocketAddress address)
            throws IOException, InterruptedException {
        this.network = network;
        this.address = address;
        this.link = openSession(network, address);
    }

    private static JuteLink openSession(ClientNetwork network, InetSocketAddress address)
            throws IOException, InterruptedException {
        JuteLink link = new JuteLink(network, address);
        try {
            link.awaitConnection();
            link.send(
                    new ConnectRequest(
                            0,
                            0,
                            SESSION_TIMEOUT_MILLIS,
                            0,
                            new byte[PASSWORD_BYTES],
                            /* readOnly= */ false));
            ConnectResponse response = new ConnectResponse();
            response.deserialize(link.receive(), "");
            if (response.getTimeOut() <= 0) {
                throw new IOException("no session");
            }
            return link;
        } catch (IOException | InterruptedException e) {
            link.close();
            throw e;
        }
    }

    @Override
    public boolean isReady() throws InterruptedException {
        try {
            if (!link.isIdle()) {
                link.close();
                link = openSession(network, address);
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private <T extends Record> T call(int operation, Record request, T response)
            throws KeeperException, InterruptedException {
        try {
            link.send(new RequestHeader(++requestCount, operation), request);
            InputArchive reply = link.receive();
            ReplyHeader header = new ReplyHeader();
            header.deserialize(reply, "");
            if (header.getXid() != requestCount) {
                throw new IOException("the reply to another request");
            }
            requireSuccess(header.getErr());
            response.deserialize(reply, "");
            return response;
        } catch (IOException e) {
            throw new KeeperException.ConnectionLossException();
        }
    }

    private static void requireSuccess(int error) throws KeeperException {
        if (error != 0) {
            throw KeeperException.create(KeeperException.Code.get(error));
        }
    }

    @Override
    public byte[] get(String path, Stat stat) throws KeeperException, InterruptedException {
        var response = call(OpCode.getData, new GetDataRequest(path, false), new GetDataResponse());
        stat.setVersion(response.getStat().getVersion());
        return response.getData();
    }

    @Override
    public void set(String path, byte[] data, int version)
            throws KeeperException, InterruptedException {
        var _ =
                call(
                        OpCode.setData,
                        new SetDataRequest(path, data, version),
                        new SetDataResponse());
    }

    @Override
    public void create(String path, byte[] data) throws KeeperException, InterruptedException {
        var request =
                new CreateRequest(path, data, Znodes.forEveryone(), CreateMode.PERSISTENT.toFlag());
        var _ = call(OpCode.create, request, new CreateResponse());
    }

    @Override
    public void commitNothing() throws KeeperException, InterruptedException {
        var request = new MultiOperationRecord(List.of(Op.check("/", ANY_VERSION)));
        for (OpResult result : call(OpCode.multi, request, new MultiResponse())) {
            if (result instanceof OpResult.ErrorResult failed) {
                requireSuccess(failed.getErr());
            }
        }
    }

    @Override
    public void sync(String path) throws KeeperException, InterruptedException {
        var _ = call(OpCode.sync, new SyncRequest(path), new SyncResponse());
    }

    /** The node lets the session expire. */
    @Override
    public void close() {
        link.close();
    }
}
