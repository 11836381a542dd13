package raft.shell.history;

import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

import java.util.ArrayList;
import java.util.List;
import java.util.Stack;

/** Takes the value of {@code --filter}. Picocli would mistake "-ok" for the option "-o". */
final class FilterParameter implements IParameterConsumer {
    @Override
    public void consumeParameters(Stack<String> words, ArgSpec option, CommandSpec command) {
        if (words.isEmpty() || words.peek().startsWith("--")) {
            throw new MissingParameterException(
                    command.commandLine(),
                    option,
                    "--filter needs terms, for example --filter 'client:3 key:5'");
        }
        List<String> filters = new ArrayList<>(option.<List<String>>getValue());
        filters.add(words.pop());
        option.setValue(filters);
    }
}
