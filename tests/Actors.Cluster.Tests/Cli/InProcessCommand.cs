using System.Text;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Cli;

/// <summary>
/// Calls the entry point of the <c>actors</c> command in this process, which compiles its code only once. A test of standard input,
/// signals, variables or <c>watch</c> needs <see cref="ActorsProcess"/>.
/// </summary>
internal static class InProcessCommand
{
    private static readonly CapturingWriter Output = new(Console.Out);
    private static readonly CapturingWriter Errors = new(Console.Error);

    static InProcessCommand()
    {
        Console.SetOut(Output);
        Console.SetError(Errors);
    }

    internal static Task<(int Code, string Output, string Errors)> RunAsync(Uri server, params string[] arguments)
    {
        // On Windows the command replaces the writers of the console, and in a terminal it adds colours.
        if (OperatingSystem.IsWindows() || !Console.IsOutputRedirected) return ActorsProcess.RunAsync(server, arguments);

        return Task.Run(() => Run(["--server", server.AbsoluteUri, .. arguments])).WaitAsync(Eventually.DefaultTimeout, Cancel);
    }

    private static (int Code, string Output, string Errors) Run(string[] arguments)
    {
        var output = Output.Capture();
        var errors = Errors.Capture();
        var code = (int)typeof(Actors.Cli.Root).Assembly.EntryPoint!.Invoke(obj: null, [arguments])!;
        return (code, output.ToString(), errors.ToString());
    }

    /// <summary>Keeps what one asynchronous flow writes, and passes on the rest.</summary>
    private sealed class CapturingWriter(TextWriter original) : TextWriter
    {
        private readonly AsyncLocal<StringWriter> _captured = new();

        public override Encoding Encoding => original.Encoding;

        private TextWriter Target => _captured.Value ?? original;

        internal StringWriter Capture() => _captured.Value = new StringWriter();

        public override void Write(char value) => Target.Write(value);

        public override void Write(string? value) => Target.Write(value);
    }
}
