package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.support.files.ShellWords;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks the files of people's own tests. In their text here, ' stands for ", and / for a new row.
 */
@Tag("slow")
class FlatRecordsTest {
    private static final String STALE =
            """
            {'client':1,'op':'put','key':'k','value':'a','call_ns':10,'return_ns':20}
            {'client':1,'op':'put','key':'k','value':'b','call_ns':30,'return_ns':40}
            {'client':2,'op':'get','key':'k','value':'a','call_ns':50,'return_ns':60}
            """;

    private static final String STALE_CSV =
            "op,key,value,start,end,ok/put,k,a,1.5,2.5,true/put,k,b,3.5,4.5,true/get,k,a,5.5,6.5,true";

    private static final String PORCUPINE =
            """
            [{'call':1,'return':2,'input':{'op':1,'key':'k','value':'a'},'output':{}},
             {'call':3,'return':4,'input':{'op':2,'key':'k'},'output':{}},
             {'call':5,'return':6,'input':{'op':0,'key':'k'},'output':{'value':'a'}}]
            """;

    private static final String RUN =
            """
            {'schema':1,'run':'r','workload':'register','model':'cas-register','nodes':['n1'],'seed':1}
            {'time':100,'process':0,'type':'invoke','f':'write','key':'=k','value':'1'}
            {'time':200,'process':0,'type':'ok','f':'write','key':'=k','value':'1'}
            {'time':300,'process':1,'type':'invoke','f':'cas','key':'=k','value':['1','2']}
            {'time':400,'process':1,'type':'info','f':'cas','key':'=k','value':['1','2'],'error':'timeout'}
            {'time':500,'process':0,'type':'invoke','f':'write','key':'=k','value':'3'}
            {'time':600,'process':0,'type':'fail','f':'write','key':'=k','value':'3','error':'no leader'}
            {'time':700,'process':2,'type':'invoke','f':'read','key':'=k'}
            {'time':800,'process':2,'type':'ok','f':'read','key':'=k','value':'READ'}
            """;

    @TempDir private Path folder;

    private Path write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text.replace('\'', '"').replace('/', '\n'));
    }

    private static Commands.Ended run(List<String> words) {
        var out = new StringWriter();
        var err = new StringWriter();
        int status = Commands.execute(out, err, words.toArray(String[]::new));
        return new Commands.Ended(status, out.toString(), err.toString());
    }

    private static JsonNode check(Path file, String... options) {
        List<String> words = new ArrayList<>(List.of("check", file.toString(), "-o", "json"));
        words.addAll(List.of(options));
        return JsonMapper.shared().readTree(run(words).out());
    }

    private JsonNode check(String text, String... options) throws IOException {
        return check(write("history", text), options);
    }

    private static String verdict(JsonNode result) {
        return result.path("verdict").asString();
    }

    /** Returns the value of --fields in the command with which a refusal ends. */
    private static String suggestion(JsonNode refusal) {
        assertThat(verdict(refusal)).isEqualTo("error");
        String command = refusal.path("error").asString().lines().toList().getLast();
        return ShellWords.split(command).getLast();
    }

    @Test
    void firstLineSaysHowTheFileWasRead() throws IOException {
        Path file = write("history.jsonl", STALE);
        Commands.Ended ended = run(List.of("check", file.toString()));
        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.err()).isEmpty();
        assertThat(ended.out().replaceAll("\\s+", " "))
                .startsWith(
                        "Read "
                                + file
                                + " as JSON Lines with client=client, operation=op, key=key,"
                                + " value=value, start=call_ns, end=return_ns "
                                + file
                                + ": violation");
    }

    @ParameterizedTest
    @ValueSource(strings = {"why", "history import"})
    void otherCommandsReportTheLayoutAsData(String command) throws IOException {
        Path file = write("history.jsonl", STALE.replace("call_ns", "t0"));
        Commands.Ended ended =
                new Commands(folder.resolve("runs"))
                        .run((command + " " + file + " --fields start=t0:ns -o json").split(" "));
        assertThat(ended.status()).isEqualTo(1);
        JsonNode layout = JsonMapper.shared().readTree(ended.out()).path("readAs");
        assertThat(layout.path("format").asString()).isEqualTo("JSON Lines");
        assertThat(layout.path("fields").path("start").asString()).isEqualTo("t0");
    }

    @ParameterizedTest
    @CsvSource({
        "Client ID,Op Type,Start Time (ms),End Time (ms)",
        "clientId,kind,invokeUnixNano,completeUnixNano",
        "worker,OPERATION,started_at,finished_at",
        "process,type,StartNS,EndNS",
        "pid,method,begin_us,latency_us"
    })
    void knowsUsualNamesInAnyStyle(String client, String op, String start, String end)
            throws IOException {
        JsonNode result =
                check(
                        String.join(",", client, op, "key,value", start, end)
                                + "/1,SET,k,a,1,2/1,SET,k,b,10,11/2,GET,k,a,30,31");
        assertThat(verdict(result)).isEqualTo("violation");
        assertThat(result.at("/readAs/fields/start").asString()).isEqualTo(start);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    violation | 1700000000.000000001 | 1700000000.000000002 | 1700000000.000000003
                    valid     | 1700000000.000000001 | 1700000000.000000003 | 1700000000.000000003
                    violation | -30 | -20 | -10
                    violation | 1e-3 | 2e-3 | 0.003
                    violation | 2026-01-01T10:00:00Z | 2026-01-01T11:00:00.5+01:00 | 2026-01-01 10:00:01
                    valid     | 2026-01-01T10:00:00Z | 0001-01-01T00:00:00Z | 2026-01-01T10:00:01Z
                    valid     | 1 | 0 | 3
                    valid     | 0 | -1 | 3
                    valid     | 1 | null | 3
                    valid     | 1 | 9223372036854775807 | 3
                    """)
    void timesKeepTheirOrder(String verdict, String start, String end, String later)
            throws IOException {
        String rows =
                "op,value,start,end/put,x,%s,%s/put,a,%s,%s/get,,%s,%s"
                        .formatted(later, later, start, end, later, later);
        assertThat(verdict(check(rows))).isEqualTo(verdict);
    }

    @Test
    void roundedStartPlusDurationInventsNoOrder() throws IOException {
        String rows = "op,value,start_ms,latency_us/put,a,10,500/get,,%d,100";
        assertThat(verdict(check(rows.formatted(11)))).isEqualTo("valid");
        assertThat(verdict(check(rows.formatted(12)))).isEqualTo("violation");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    valid     | op,value,result,start,end/write,1,ok,1,2/read,1,ok,3,4
                    valid     | op,value,result,start,end/write,1,timeout,1,2/write,2,ok,3,4/read,,1,5,6
                    valid     | op,value,result,start,end/read,,None,1,2/write,1,,3,4/read,,timeout,5,6
                    violation | op,value,result,start,end/write,1,,1,2/read,,NotFound,3,4
                    valid     | op,value,result,start,end/write,none,,1,2/read,,none,3,4
                    violation | op,value,result,start,end/put,a,,1,2/get,,client-1,3,4
                    violation | op,value,status,start,end/put,a,200,1,2/get,,404,3,4
                    valid     | op,value,start,end/append,1,1,2/append,2,3,4/get,12,5,6
                    valid     | op,value,from,to,swapped,start,end/write,1,,,,1,2/cas,,2,3,,3,4/read,1,,,,5,6
                    violation | op,value,from,to,swapped,start,end/write,1,,,,1,2/cas,,1,3,0,3,4
                    valid     | op,value,expected,result,start,end/write,1,,,1,2/cas,3,2,FALSE,3,4/read,,,1,5,6
                    valid     | op,value,ok,start,end/put,a,true,1,2/put,b,,3,4/get,a,true,5,6
                    valid     | op,value,timed_out,start,end/put,a,0,1,2/put,b,1,3,4/get,a,0,5,6
                    valid     | {'op':'write','value':0,'start':1,'end':2}{'op':'read','found':true,'start':3,'end':4}
                    valid     | {'seed':1}{'op':'put','value':{'a':1},'start':1,'end':2}{'op':'get','value':{'a':1},'start':3,'end':4}
                    violation | {'op':{'Put':{'key':'k','value':'a'}},'start':{'secs':1,'nanos':5},'end':{'secs':1,'nanos':6}}{'op':{'Get':{'key':'k'}},'result':null,'start':{'secs':2,'nanos':0},'end':{'secs':3,'nanos':0}}
                    violation | op,value,status,start,end/put,a,ok,1,2/put,b,ok,3,4/get,a,returned,5,6
                    valid     | op,value,output,start,end/1,a,,1,2/2,b,,3,4/0,,ab,5,6
                    violation | op,value,output,start,end/1,a,,1,2/2,b,,3,4/0,,ab,5,6/0,,a,7,8
                    valid     | op,value,start,end/read,-1,1,2/write,1,3,4
                    violation | op,value,start,end/write,1,1,2/read,-1,3,4
                    violation | op,value,start,end/read,-1,1,2/write,-1,3,4
                    valid     | op,value,applied,start,end/put,a,true,1,2/put,b,false,3,4/get,a,false,5,6
                    violation | op,value,applied,start,end/put,a,false,1,2/put,b,false,3,4/get,a,false,5,6
                    valid     | op,value,status,start,end/put,a,ok,1,2/put,b,,3,4/get,a,ok,5,6
                    error     | op,value,status,start,end/put,a,ok,1,2/put,b,,3,4/get,b,ok,5,6
                    violation | op,value,status,start,end/put,a,,1,2/put,b,,3,4/put,c,timeout,3,4/get,a,,5,6
                    valid     | op,value,result,start,end/put,a,OK,1,2/put,b,,3,4/get,,a,5,6
                    valid     | op,value,result,start,end/put,a,OK,1,2/put,b,try n2,3,4/get,,a,5,6
                    valid     | op,value,result,start,end/put,a,,1,2/get,,REDIRECT n2,3,4/get,,a,5,6
                    valid     | op,value,status,start,end/put,a,200,1,2/put,b,202,3,4/get,a,200,5,6/get,b,200,7,8
                    valid     | op,value,start_ms,response_time_ms/put,a,100,20/get,,110,2/get,a,130,2
                    violation | op,value,invoke_time,response_time/put,a,1,2/get,,3,4
                    valid     | op,value,expected,previous,start,end/put,a,,,1,2/cas,b,x,a,3,4/cas,c,a,a,5,6/get,c,,,7,8
                    valid     | {'op':'put','value':'a','start':1,'end':Infinity}{'op':'get','start':2,'end':3}{'op':'put','value':'b','start':4,'end':NaN}
                    valid     | {'op':'write','value':0,'start':1,'end':2}{'op':'cas','value':1,'swapped':true,'start':3,'end':4}{'op':'cas','expected':1,'value':2,'swapped':true,'start':5,'end':6}
                    violation | {'Input':{'Op':'put','Value':'a'},'Call':1,'Return':2,'Result':{'found':true}}{'Input':{'Op':'get'},'Call':3,'Return':4,'Result':{'found':false}}
                    valid     | {'Input':{'Op':'put','Value':'a'},'Call':1}{'Input':{'Op':'get'},'Call':3,'Return':4,'Result':{'value':'a'}}
                    valid     | {'input':{'op':'put','value':'a'},'call':1,'return':2,'output':{}}{'input':{'op':'put','value':'b'},'call':3,'return':4,'output':null}{'input':{'op':'get'},'call':5,'return':6,'output':'a'}
                    violation | {'input':{'op':'put','value':'a'},'call':1,'return':2,'output':null}{'input':{'op':'put','value':'b'},'call':3,'return':4,'output':'a'}{'input':{'op':'get'},'call':5,'return':6,'output':'a'}
                    valid     | {'input':{'op':'cas','old':'x','new':'a'},'call':1,'return':2,'output':{}}{'input':{'op':'cas','old':null,'new':'b'},'call':3,'return':4,'output':{'swapped':true}}
                    violation | {'kind':1,'value':'a','call':1,'return':2}{'kind':1,'value':'b','call':3,'return':4}{'kind':0,'value':'a','call':5,'return':6}
                    """)
    void readsValuesAndOutcomes(String verdict, String text) throws IOException {
        JsonNode result = check(text);
        assertThat(verdict(result)).as(result.toString()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    start=t0,end=t1     | what,key,value,t0,t1/put,k,a,1,2/get,m,,3,4
                    result=value        | op,value,output,start,end/put,a,,1,2/get,a,9,3,4
                    ok=0                | op,value,status,start,end/put,a,0,1,2/get,a,0,5,6
                    append=1,get=2      | op,value,output,start,end/1,a,,1,2/1,b,,3,4/2,,ab,5,6
                    put=0,get=1         | op,value,start,end/0,a,1,2/1,a,3,4
                    expected=value      | op,value,new,start,end/write,1,,1,2/cas,1,2,3,4/read,2,,5,6
                    """)
    void doubtIsRefusedWithACommandThatSettlesIt(String fields, String text) throws IOException {
        assertThat(suggestion(check(text))).isEqualTo(fields);
        JsonNode settled = check(text, "--fields", fields);
        assertThat(verdict(settled)).as(settled.toString()).isEqualTo("valid");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    key=FIELD         | key=item         | op,item,value,start,end/put,k,a,1,2/get,m,,3,4
                    start=FIELD       | start=call       | op,value,start,call,end/put,a,1,1,2/get,a,3,3,4
                    ROLE=timestamp_ms | end=timestamp_ms | op,value,timestamp_ms,latency_ms/put,a,3,2/get,a,30,4
                    outcome=FIELD     | outcome=good     | op,value,good,start,end/put,a,true,1,2/put,b,false,3,4/get,a,true,5,6
                    ok=0,MEANING=1    | ok=0,unknown=1   | op,value,status,start,end/put,a,0,1,2/put,b,1,3,4/get,a,0,5,6
                    MEANING=false     | unknown=false    | op,value,old,ok,start,end/write,1,,true,1,2/write,2,,false,3,4/cas,3,1,false,5,6
                    ROLE=result       | swapped=result   | op,value,expected,result,start,end/put,5,,,1,2/cas,6,7,0,3,4/get,,,5,5,6
                    ROLE=result       | previous=result  | op,value,expected,result,start,end/put,a,,,1,2/cas,b,x,a,3,4/get,,,a,5,6
                    expected=FIELD    | expected=        | op,value,start,end/read,0,1,2/cas,1,3,4/read,1,5,6
                    expected=FIELD    | expected=,ignore=after | op,value,after,start,end/cas,a,a,1,2/read,a,,5,6
                    ROLE=response_time_ms   | duration=response_time_ms | op,value,start_ms,response_time_ms/put,a,0,2/put,b,5,10/get,a,12,14
                    get=0,put=1,OPERATION=2 | get=0,put=1,delete=2      | op,value,start,end/1,a,1,2/0,a,3,4/2,,5,6/0,,7,8
                    """)
    void guessIsAPlaceholderThatDoesNotRun(String printed, String filled, String text)
            throws IOException {
        assertThat(suggestion(check(text))).isEqualTo(printed);
        Path file = write("history", text);
        assertThat(run(List.of("check", file.toString(), "--fields", printed)).err())
                .contains("is a placeholder");
        JsonNode settled = check(text, "--fields", filled);
        assertThat(verdict(settled)).as(settled.toString()).isEqualTo("valid");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    the value that 1 read returned  | unknown=got          | op,value,status,start,end/put,a,ok,1,2/get,a,got,3,4
                    of 1 operation suggest append=2 | get=0,put=1,delete=2 | op,value,output,start,end/1,a,,1,2/2,b,,3,4/0,,ab,5,6
                    the value of 1 delete           | delete=drop          | op,value,start,end/put,a,1,2/drop,b,3,4
                    write skip=flush                | ignore=flush         | op,value,start,end/put,a,1,2/flush,,3,4
                    remove skip=flsh                | skip=flsh            | op,value,start,end/put,a,1,2/flush,,3,4
                    """)
    void entryThatContradictsTheDataIsReported(String report, String fields, String text)
            throws IOException {
        assertThat(check(text, "--fields", fields).toString()).contains(report);
    }

    @Test
    void unknownOperationIsNamedAndCanBeSkipped() throws IOException {
        String text =
                """
                {'input':{'kind':'set','key':'k','value':'a'},'output':{},'call':1,'return':2}
                {'input':{'kind':'hset','fields':{'f':'1'}},'output':{'added':1},'call':3,'return':4}
                {'input':{'kind':'get','key':'k'},'output':{'value':'a'},'call':5,'return':6}
                """;
        assertThat(check(text).path("error").asString()).contains("operation hset;", "skip=");
        assertThat(check(text, "--fields", "client=").path("error").asString())
                .contains("operation hset;");
        JsonNode skipped = check(text, "--fields", "skip=hset");
        assertThat(verdict(skipped)).isEqualTo("valid");
        assertThat(skipped.path("warnings")).hasSize(1);
        assertThat(skipped.at("/warnings/0").asString()).contains("1 operation", "changes data");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ignore=trial | op,value,trial,start,end/put,a,1,1,2/get,,2,3,4
                    swapped=     | op,value,expected,status,start,end/put,a,,ok,1,2/cas,b,x,ok,3,4
                    """)
    void violationThatMayBeAMisreadingNeedsTheUsersWord(String fields, String text)
            throws IOException {
        assertThat(check(text).path("error").asString()).contains("--fields " + fields);
        assertThat(verdict(check(text, "--fields", fields))).isEqualTo("violation");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ignore=took_hold | op,value,expected,status,took_hold,start,end/put,a,,ok,,1,2/cas,b,x,ok,false,3,4/cas,c,y,fail,,5,6
                    ignore=dry       | op,value,status,dry,start,end/put,a,ok,false,1,2/put,b,ok,true,3,4/get,a,ok,,5,6
                    ignore=table     | op,key,table,value,start,end/put,k,t1,a,1,2/put,k,t2,b,3,4/get,k,t1,a,5,6
                    swapped=         | op,value,expected,previous,status,start,end/put,a,,,ok,1,2/cas,b,x,a,ok,3,4/cas,c,y,,fail,5,6
                    swapped=         | op,value,expected,updated,ok,start,end/put,a,,true,true,1,2/cas,b,a,,true,3,4/get,a,,,true,5,6
                    value=           | op,value,result,start,end/put,1,,1,2/get,,v=1,3,4
                    """)
    void noModelSettlesADoubtAboutFields(String entry, String text) throws IOException {
        for (JsonNode refusal : List.of(check(text), check(text, "--model", "key-value"))) {
            assertThat(refusal.path("error").asString())
                    .as(refusal.toString())
                    .contains("--fields " + entry)
                    .doesNotContain("--model");
        }
    }

    @Test
    void ignoredFieldMattersOnlyIfItCouldExplainAViolation() throws IOException {
        String rows =
                "op,value,status,dry,start,end/put,a,ok,false,1,2/put,b,ok,%s,3,4/get,%s,ok,,5,6";
        assertThat(verdict(check(rows.formatted("true", "b")))).isEqualTo("valid");
        assertThat(verdict(check(rows.formatted("false", "a")))).isEqualTo("violation");
        assertThat(verdict(check(rows.formatted("true", "a"), "--fields", "ignore=dry")))
                .isEqualTo("violation");
    }

    @Test
    void unknownDenialOfPorcupinesCasIsNoViolation() throws IOException {
        String text =
                """
                {'input':{'op':'put','value':'a'},'output':{},'call':1,'return':2}
                {'input':{'op':'cas','old':'x','new':'b'},'output':{'matched':false},'call':3,'return':4}
                """;
        assertThat(check(text).path("error").asString()).contains("swapped=output.matched");
        assertThat(verdict(check(text, "--fields", "swapped=output.matched"))).isEqualTo("valid");
        assertThat(verdict(check(text.replace("matched", "exchanged")))).isEqualTo("valid");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    valid     | op,value,expected,exchanged,start,end/put,a,,,1,2/cas,b,x,false,3,4/get,a,,,5,6
                    valid     | {'op':'cas','value':'b','expected':'','swapped':false,'found':false,'start':1,'end':2}{'op':'put','value':'a','start':3,'end':4}
                    valid     | op,value,expected,swapped,start,end/cas,1,0,true,1,2/read,1,,,3,4
                    valid     | op,value,status,start,end/read,,timeout,1,2/read,0,ok,3,4/write,1,ok,5,6
                    valid     | op,value,expect,ok,start,end/put,a,,true,1,2/put,b,a,true,3,4/put,c,b,true,5,6
                    violation | op,value,expect,ok,start,end/put,a,,true,1,2/put,b,a,true,3,4/put,c,a,true,5,6
                    valid     | op,value,result,start,end/put,7,ok:null,1,2/put,8,err:Timeout,3,4/get,,ok:7,5,6/get,,ok:8,7,8
                    violation | op,value,result,start,end/put,7,ok:null,1,2/get,,ok:null,3,4
                    valid     | op,value,result,start,end/put,a,Ok(()),1,2/get,,Err(Timeout),3,4/get,,Ok(Some(a)),5,6
                    violation | op,value,result,start,end/put,7,Ok(()),1,2/get,,Ok(7),3,4/get,,Ok(None),5,6
                    valid     | op,value,result,start,end/put,ok:7,,1,2/get,,ok:7,3,4
                    valid     | {'op':'put','value':1,'result':{'Err':'Timeout'},'start':1,'end':2}{'op':'get','result':{'Ok':1},'start':3,'end':4}
                    violation | {'op':'put','value':1,'result':{'Ok':null},'start':1,'end':2}{'op':'get','result':{'Ok':1},'start':3,'end':4}{'op':'get','result':{'Ok':null},'start':5,'end':6}
                    valid     | {'op':'put','value':'a','result':'ok','start':1,'end':2}{'op':'get','result':null,'start':3,'end':4}{'op':'get','result':{'value':'a'},'start':5,'end':6}
                    violation | {'op':'put','value':'a','start':1,'end':2}{'op':'get','result':null,'start':3,'end':4}{'op':'get','result':{'value':'a'},'start':5,'end':6}
                    valid     | what,key,value,start,end/put,k,a,1,2/get,m,,3,4
                    valid     | op,key,value,answer,start,end/put,k,a,,1,2/get,k,,a,3,4
                    valid     | op,key,text,result,start,end/put,k,a,,1,2/get,k,,a,3,4
                    valid     | op,value,result,start,end/put,a,,1,2/get,zz,a,3,4
                    valid     | {'a':{'b':{'c':{'do':'put','key':'k','value':'a'}}},'start':1,'end':2}{'a':{'b':{'c':{'do':'get','key':'k'}}},'result':'a','start':3,'end':4}
                    """)
    void readsWhatTheDataProves(String verdict, String text) throws IOException {
        JsonNode result = check(text);
        assertThat(verdict(result)).as(result.toString()).isEqualTo(verdict);
    }

    @Test
    void uncheckedConditionOfAPutIsCounted() throws IOException {
        String rows = "op,value,old,start,end/put,a,,1,2/put,b,x,3,4";
        assertThat(check(rows).at("/warnings/0").asString()).contains("expected value of 1 write");
    }

    @Test
    void porcupinesPutWithoutAValueIsRefusedWithACommand() throws IOException {
        String text = "{'input':{'op':'put','write':'a'},'output':{},'call':1,'return':2}";
        assertThat(suggestion(check(text))).isEqualTo("value=FIELD");
        assertThat(verdict(check(text, "--fields", "value=input.write"))).isEqualTo("valid");
    }

    @Test
    void missingOutcomeIsCountedUntilItIsCalledOk() throws IOException {
        String rows = "op,value,status,start,end/put,a,ok,1,2/put,b,,3,4/get,a,ok,5,6";
        assertThat(check(rows).at("/warnings/0").asString()).contains("1 operation", "ok=");
        assertThat(verdict(check(rows, "--fields", "ok="))).isEqualTo("violation");
    }

    @Test
    void keyAsNumberAndAsTextCausesAWarning() throws IOException {
        String text = STALE.replaceFirst("'k'", "1").replace("'k'", "'1'");
        assertThat(check(text).at("/warnings/0").asString()).contains("two keys");
    }

    @Test
    void zeroThatIsNeverWrittenStandsForNoValue() throws IOException {
        String rows = "op,value,start,end/read,0,1,2/write,1,3,4";
        assertThat(verdict(check(rows))).isEqualTo("valid");
        assertThat(verdict(check(rows, "--initial", "0"))).isEqualTo("valid");
        assertThat(verdict(check(rows + "/read,0,5,6"))).isEqualTo("violation");
        assertThat(verdict(check("op,value,start,end/read,0,1,2/add,1,3,4/read,1,5,6")))
                .isEqualTo("valid");
    }

    @Test
    void durationWithoutUnitIsRefused() throws IOException {
        String rows = "op,value,start_ms,latency/put,a,10,5/get,,14,1";
        assertThat(suggestion(check(rows))).isEqualTo("duration=latency:UNIT");
        assertThat(verdict(check(rows, "--fields", "duration=latency:ms"))).isEqualTo("valid");
        assertThat(verdict(check(rows, "--fields", "duration=latency:us"))).isEqualTo("violation");
    }

    @Test
    void usersWordsDecideOutcomes() throws IOException {
        String rows = "op,value,status,start,end/put,a,ok,1,2/put,b,meh,3,4/get,b,ok,5,6";
        assertThat(verdict(check(rows, "--fields", "unknown=meh"))).isEqualTo("valid");
        assertThat(verdict(check(rows, "--fields", "failed=meh"))).isEqualTo("violation");
        String absent = "op,value,start,end/read,-9,1,2/write,1,3,4";
        assertThat(verdict(check(absent, "--fields", "nil=-9"))).isEqualTo("valid");
    }

    @Test
    void fieldsApplyToPorcupinesOperationsAndReachNestedFields() throws IOException {
        JsonNode result =
                check(
                        PORCUPINE.replace("key", "name"),
                        "--fields",
                        "get=0,put=1,delete=2,key=input.name");
        assertThat(verdict(result)).isEqualTo("violation");
        assertThat(result.at("/readAs/words/delete/0").asString()).isEqualTo("2");
    }

    @Test
    void fieldsReachTheElementsOfAList() throws IOException {
        String text =
                "{'args':['put','k','a'],'start':1,'end':2}/{'args':['get','%s'],'result':null,'start':3,'end':4}";
        String fields = "operation=args.0,key=args.1,value=args.2";
        assertThat(verdict(check(text.formatted("k"), "--fields", fields))).isEqualTo("violation");
        assertThat(verdict(check(text.formatted("m"), "--fields", fields))).isEqualTo("valid");
    }

    @Test
    void unusedFieldIsCountedUntilItIsIgnored() throws IOException {
        String text = STALE.replace("'op':'put'", "'op':'put','ttl':5,'node':'n1'");
        JsonNode warnings = check(text).path("warnings");
        assertThat(warnings).hasSize(1);
        assertThat(warnings.get(0).asString()).contains("\"ttl\" in 2 records", "ignore=ttl");
        assertThat(check(text, "--fields", "ignore=ttl").has("warnings")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"strat=call_ns,strat=call_ns", "start=t9,\"t9\"", "'key=a,key=b',two fields"})
    void mistypedFieldsAreRefused(String fields, String cause) throws IOException {
        Commands.Ended ended =
                run(List.of("check", write("h", STALE).toString(), "--fields", fields));
        assertThat(ended.status()).isEqualTo(254);
        assertThat(ended.err()).contains(cause);
    }

    @Test
    void readsEachKindOfRecordInsideAWrapper() throws IOException {
        String flat = "[" + STALE.strip().replace('\n', ',') + "]";
        String porcupine = PORCUPINE.replace("'op':2", "'op':1,'value':'b'");
        String jepsen =
                "[{'process':0,'type':'invoke','f':'write','value':1},{'process':0,'type':'ok','f':'write','value':1},"
                    + "{'process':0,'type':'invoke','f':'read'},{'process':0,'type':'ok','f':'read','value':2}]";
        for (String list : List.of(flat, porcupine, jepsen)) {
            String wrapped =
                    "{'schema':3,'nodes':[{'id':1}],'run':{'steps':%s},'end':7}".formatted(list);
            assertThat(verdict(check(wrapped))).as(wrapped).isEqualTo("violation");
        }
        String two = "{'first':%s,'second':%s}".formatted(flat, flat);
        assertThat(suggestion(check(two))).isEqualTo("records=FIELD");
        assertThat(check(two, "--fields", "records=first").path("warnings")).hasSize(1);
        JsonNode both = check(two, "--fields", "records=first,records=second");
        assertThat(both.path("operations").asInt()).isEqualTo(6);
    }

    @Test
    void filesOfClientsAreJoinedAsTheAdviceSays() throws IOException {
        String one = "[{'op':'put','key':'k','value':'a','start':1,'end':2}]";
        String other = "[{'op':'get','key':'k','value':'a','start':3,'end':4}]";
        String first = write("1.json", one).toString();
        String second = write("2.json", other).toString();
        String csv = write("3.csv", "op,key,value,start,end/put,k,a,1,2").toString();
        Commands.Ended apart = run(List.of("check", csv, first, second, "--model", "key-value"));
        assertThat(apart.status()).isEqualTo(1);
        assertThat(apart.out()).doesNotContain("--initial");
        assertThat(apart.err())
                .contains("cat " + first + " " + second + " | ", " check - --model key-value");

        assertThat(verdict(check(one + "\ufeff" + other))).isEqualTo("valid");
        assertThat(verdict(check("{'ops':" + one + "}/{'ops':" + other + "}"))).isEqualTo("valid");
        assertThat(
                        verdict(
                                check(
                                        "op,value,start,end/put,a,1,2/\ufeffop,start,end,value/get,3,4,a")))
                .isEqualTo("valid");
    }

    @Test
    void readsCsvAsExcelSavesIt() throws IOException {
        String german = STALE_CSV.replace(',', ';').replace('.', ',').replace("true", "TRUE");
        String text = ("sep=;/Run 7;;;;;/;;;;;/" + german + "/;;;;;/").replace("/", "\r\n");
        Path file = Files.writeString(folder.resolve("h.csv"), text, StandardCharsets.UTF_16);
        JsonNode result = check(file);
        assertThat(verdict(result)).isEqualTo("violation");
        assertThat(result.path("operations").asInt()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    spreadsheet has rounded the times | op,value,start,end/put,a,1.7E+18,1.7E+18
                    spreadsheet has rounded 1.2E+17   | op,value,start,end/put,1.2E+17,1,2
                    only 15 exact digits   | op,value,start,end/put,a,1700000000123450000,1700000000123460000
                    separator of thousands | op;value;start;end/put;a;1;2/put;b;999;1.234
                    is not a time          | op,value,start,end/put,a,00:01.2,00:01.3
                    ends before it starts  | op,value,start,end/put,a,5,4
                    5 cells                | op,value,start,end/put,a,b,1,2
                    last row is incomplete | op,value,start,end/put,a,1,2/get,a
                    no row names the columns | put,a,1,2/get,a,3,4
                    """)
    void damagedCsvNamesTheCause(String cause, String text) throws IOException {
        assertThat(run(List.of("check", write("h.csv", text).toString())).err()).contains(cause);
    }

    private Path exported(String read, String... options) throws IOException {
        Path csv = folder.resolve("export.csv");
        List<String> words = new ArrayList<>(List.of("history", "export", "--format", "csv"));
        words.addAll(
                List.of(
                        write("run.jsonl", RUN.replace("READ", read)).toString(),
                        "--file",
                        csv.toString()));
        words.addAll(List.of(options));
        assertThat(run(words).status()).isZero();
        return csv;
    }

    @ParameterizedTest
    @CsvSource({"1,valid", "2,valid", "3,violation"})
    void exportedCsvKeepsItsVerdict(String read, String verdict) throws IOException {
        JsonNode result = check(exported(read));
        assertThat(verdict(result)).isEqualTo(verdict);
        assertThat(result.has("part")).isFalse();
    }

    @Test
    void exportedCsvKeepsTheOrderOfEqualTimes() throws IOException {
        Path csv = exported("1");
        String stale = Files.readString(csv).replace(",unknown,", ",ok,").replace("timeout", "");
        Files.writeString(csv, stale.replaceAll("0\\.000000\\d00", "0.5"));
        assertThat(verdict(check(csv))).isEqualTo("violation");
    }

    @Test
    void exportedTransactionsWithoutTimesKeepTheirVerdict() throws IOException {
        String history =
                """
                {:process 0 :type :invoke :f :txn :value [[:append 1 1] [:append 2 1]]}
                {:process 0 :type :ok :f :txn :value [[:append 1 1] [:append 2 1]]}
                {:process 1 :type :invoke :f :txn :value [[:r 1 nil] [:r 2 nil]]}
                {:process 1 :type :ok :f :txn :value [[:r 1 [1]] [:r 2 [SEEN]]]}
                """;
        for (String seen : List.of("1", "")) {
            Path edn = write("h.edn", history.replace("SEEN", seen));
            String csv = run(List.of("history", "export", edn.toString(), "--format", "csv")).out();
            assertThat(verdict(check(csv))).isEqualTo(seen.isEmpty() ? "violation" : "valid");
        }
    }

    @Test
    void filteredCsvIsOnlyAPart() throws IOException {
        JsonNode filtered = check(exported("2", "--filter", "op:read"));
        assertThat(verdict(filtered)).isEqualTo("insufficient-evidence");

        Path csv = exported("2");
        Files.write(
                csv,
                Files.readAllLines(csv).stream().filter(row -> !row.contains(",cas,")).toList());
        JsonNode edited = check(csv);
        assertThat(verdict(edited)).isEqualTo("insufficient-evidence");
        assertThat(edited.path("part").asBoolean()).isTrue();
    }
}
