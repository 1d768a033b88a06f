using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Actors.Tests.Sagas.Histories;

/// <summary>Runs histories in a process of another build. A question is a line with a seed and a number of steps.</summary>
internal sealed class OtherBuild(FileInfo assembly) : IDisposable
{
    internal const string ServeOption = "--serve";

    private readonly Process _process = Process.Start(
        new ProcessStartInfo("dotnet", [assembly.FullName, HistoriesCommand.Argument, ServeOption])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;

    /// <summary>Answers questions until the input ends. An empty line ends each transcript.</summary>
    internal static int Serve(HistoryHost host)
    {
        using var output = new StreamWriter(Console.OpenStandardOutput(), bufferSize: 1 << 16);
        while (Console.ReadLine()?.Split(' ') is [var seed, var steps])
        {
            var stepsMax = int.Parse(steps, CultureInfo.InvariantCulture);
            output.WriteLine(History.Run(host, int.Parse(seed, CultureInfo.InvariantCulture), stepsMax));
            output.Flush();
        }

        return 0;
    }

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }

    internal void Ask(int seed, int stepsMax) => _process.StandardInput.WriteLine($"{seed} {stepsMax}");

    internal string ReadTranscript()
    {
        var text = new StringBuilder();
        while (true)
        {
            var line = _process.StandardOutput.ReadLine() ?? throw new IOException("The other build has ended. See its error above.");
            if (line.Length == 0) return text.ToString();
            text.Append(line).Append('\n');
        }
    }
}
