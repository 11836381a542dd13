package raft.harness.traffic.decode;

import static raft.harness.traffic.decode.Values.NODES;

import static java.nio.charset.StandardCharsets.UTF_8;

import raft.harness.traffic.decode.Decoded.Part;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.StringReader;
import java.util.Arrays;
import java.util.Base64;

import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** Reads a call or an answer of XML-RPC. */
final class XmlRpc {
    static final String ENCODING = "XML-RPC";

    private final XMLStreamReader xml;
    private final Limits limits = new Limits();

    private XmlRpc(XMLStreamReader xml) {
        this.xml = xml;
    }

    static Decoded read(byte[] bytes) {
        Unreadable.unless(bytes.length > 0 && bytes[0] == '<', "it is not XML");
        // The parser prints to standard error if it has to decode bad bytes itself.
        String text = new String(bytes, UTF_8);
        Unreadable.unless(Arrays.equals(text.getBytes(UTF_8), bytes), "some XML is not UTF-8");
        Unreadable.unless(!text.contains("<!DOCTYPE"), "some XML has a document type");
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        // The JDK counts each "&lt;" against these limits. Without a document type, none can grow.
        factory.setProperty("jdk.xml.maxGeneralEntitySizeLimit", 0);
        factory.setProperty("jdk.xml.totalEntitySizeLimit", 0);
        try {
            return new XmlRpc(factory.createXMLStreamReader(new StringReader(text))).message();
        } catch (XMLStreamException e) {
            throw new Unreadable("some XML is malformed");
        }
    }

    private Decoded message() throws XMLStreamException {
        xml.nextTag();
        boolean isCall = xml.getLocalName().equals("methodCall");
        Unreadable.unless(
                isCall || xml.getLocalName().equals("methodResponse"), "it is not XML-RPC");
        String method = "";
        if (isCall) {
            enter("methodName");
            method = xml.getElementText().strip();
        }
        ArrayNode parameters = NODES.arrayNode();
        if (hasChild()) {
            if (!isCall && xml.getLocalName().equals("fault")) {
                return Decoded.of(Values.MISSING, ENCODING);
            }
            expect("params");
            while (hasChild()) {
                expect("param");
                enter("value");
                parameters.add(value(1));
                leave();
            }
            leave();
        }
        while (xml.hasNext()) {
            xml.next();
        }
        return Decoded.of(Values.parameters(parameters), ENCODING).inCall(method, Part.UNKNOWN, -1);
    }

    /** Reads from the start of a value element to its end. */
    private JsonNode value(int depth) throws XMLStreamException {
        limits.count(depth);
        StringBuilder text = new StringBuilder();
        while (xml.next() != XMLStreamConstants.START_ELEMENT) {
            if (xml.isEndElement()) {
                return NODES.stringNode(text.toString());
            }
            text.append(xml.getEventType() == XMLStreamConstants.COMMENT ? "" : xml.getText());
        }
        JsonNode value =
                switch (xml.getLocalName()) {
                    case "struct" -> struct(depth);
                    case "array" -> array(depth);
                    default -> scalar(xml.getLocalName(), xml.getElementText());
                };
        leave();
        return value;
    }

    private JsonNode struct(int depth) throws XMLStreamException {
        ObjectNode struct = NODES.objectNode();
        while (hasChild()) {
            enter("name");
            String name = xml.getElementText();
            enter("value");
            struct.set(name, value(depth + 1));
            leave();
        }
        return struct;
    }

    private JsonNode array(int depth) throws XMLStreamException {
        ArrayNode array = NODES.arrayNode();
        enter("data");
        while (hasChild()) {
            expect("value");
            array.add(value(depth + 1));
        }
        leave();
        return array;
    }

    private static JsonNode scalar(String type, String text) {
        return switch (type) {
            case "int", "i4", "i8" -> Values.number(Long.parseLong(text.strip()));
            case "boolean" -> NODES.booleanNode(Integer.parseInt(text.strip()) != 0);
            case "double" -> NODES.numberNode(Double.parseDouble(text));
            case "string", "dateTime.iso8601" -> NODES.stringNode(text);
            case "base64" -> Values.string(Base64.getMimeDecoder().decode(text));
            case "nil" -> NODES.nullNode();
            default -> throw new Unreadable("a type of XML-RPC is unknown");
        };
    }

    private boolean hasChild() throws XMLStreamException {
        return xml.nextTag() == XMLStreamConstants.START_ELEMENT;
    }

    private void enter(String name) throws XMLStreamException {
        xml.nextTag();
        expect(name);
    }

    private void expect(String name) throws XMLStreamException {
        xml.require(XMLStreamConstants.START_ELEMENT, null, name);
    }

    private void leave() throws XMLStreamException {
        Unreadable.unless(!hasChild(), "it is not XML-RPC");
    }
}
