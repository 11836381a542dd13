package raft.shell;

import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code ./raft completion}: a script that completes commands in bash and zsh. */
@Command(
        name = "completion",
        hidden = true,
        mixinStandardHelpOptions = true,
        description = "Print a completion script for bash and zsh",
        footer = {
            "Example: add this line to .bashrc or .zshrc:",
            "  source <(/PATH/TO/raft completion)"
        })
final class CompletionCommand implements Runnable {
    /**
     * Replaces a function of picocli's script that looks for the name of a command anywhere in the
     * line. That search goes wrong for 'sim', which is also a value of {@code --cluster}.
     */
    private static final String COMMAND_COMES_FIRST =
            """

            function CompWordsContainsArray() {
              [ "${COMP_WORDS[*]:1:$#}" = "$*" ]
            }
            """;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public void run() {
        String script = AutoComplete.bash("raft", spec.root().commandLine());
        spec.commandLine().getOut().print(script + COMMAND_COMES_FIRST);
    }
}
