package raft.harness.traffic.decode;

import static java.nio.charset.StandardCharsets.UTF_8;

import raft.harness.traffic.decode.Decoded.Part;

import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Arrays;

/** Parses one JSON value, or a Python literal that has the same meaning. */
final class JsonText {
    static final String ENCODING = "JSON";

    private static final JsonMapper JSON =
            JsonMapper.builder(factory())
                    .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .build();

    private JsonText() {}

    private static JsonFactory factory() {
        StreamReadConstraints limits =
                StreamReadConstraints.builder()
                        .maxNestingDepth(Limits.DEPTH)
                        .maxTokenCount(2L * Limits.VALUES)
                        .build();
        return JsonFactory.builder().streamReadConstraints(limits).build();
    }

    /** Reads a value. A tag in front of the value becomes the label. */
    static Decoded read(byte[] bytes) {
        int start = JsonScanner.afterTag(Input.of(bytes), 0);
        Unreadable.unless(start >= 0, "some text is not JSON");
        String tag = start == 0 ? "" : new String(bytes, 0, start, UTF_8).split("[ \t:|=#]", -1)[0];
        String text = new String(bytes, start, bytes.length - start, UTF_8);
        if (text.indexOf(0xfffd) >= 0) {
            text = strictly(bytes).substring(start);
        }
        return parse(text.endsWith("\0") ? text.substring(0, text.length() - 1) : text)
                .inCall(tag, Part.UNKNOWN, -1);
    }

    /** Decodes UTF-8, or the variant of Java's writeUTF, without replacing any character. */
    private static String strictly(byte[] bytes) {
        try {
            return Charset.forName("CESU-8").newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            String text = new String(bytes, UTF_8);
            Unreadable.unless(Arrays.equals(text.getBytes(UTF_8), bytes), "some JSON is not UTF-8");
            return text;
        }
    }

    private static Decoded parse(String text) {
        JsonNode body = tree(text);
        if (!body.isMissingNode()) {
            return Decoded.of(body, ENCODING);
        }
        body =
                text.startsWith("{") || text.startsWith("[")
                        ? tree(PythonLiteral.toJson(text))
                        : body;
        Unreadable.unless(!body.isMissingNode(), "some text is not JSON");
        return Decoded.of(body, "Python literals");
    }

    private static JsonNode tree(String text) {
        try {
            return JSON.readTree(text);
        } catch (StreamConstraintsException e) {
            throw new Unreadable(
                    "a JSON message is too deep, or its values too many or too long", true);
        } catch (JacksonException e) {
            return Values.MISSING;
        }
    }
}
