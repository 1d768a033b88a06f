using System.Globalization;
using System.IO.Compression;

namespace Actors.Tests.Sagas.Histories;

/// <summary>The lines of some kinds from one history's transcript.</summary>
internal sealed record RecordedHistory(int Seed, int StepsMax, string[] Kinds, List<string> Lines)
{
    internal static RecordedHistory Of(int seed, int stepsMax, string[] kinds, string transcript)
    {
        var lines = transcript.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return new RecordedHistory(seed, stepsMax, kinds, [.. lines.Where(line => kinds.Contains(Transcript.KindOf(line)))]);
    }
}

/// <summary>Reads and writes a compressed file of histories. Each begins with a line that has its seed, steps and kinds.</summary>
internal static class RecordedHistories
{
    private const string Heading = "history";

    internal static TextWriter Create(string path)
        => new StreamWriter(new BrotliStream(File.Create(path), CompressionLevel.SmallestSize)) { NewLine = "\n" };

    internal static void Write(TextWriter writer, RecordedHistory history)
    {
        writer.WriteLine($"{Heading} {history.Seed} {history.StepsMax} {string.Join(' ', history.Kinds)}");
        foreach (var line in history.Lines) writer.WriteLine(line);
    }

    internal static List<RecordedHistory> Read(string path)
    {
        using var reader = new StreamReader(new BrotliStream(File.OpenRead(path), CompressionMode.Decompress));
        List<RecordedHistory> histories = [];
        while (reader.ReadLine() is { } line)
        {
            if (Transcript.KindOf(line) == Heading) histories.Add(ReadHeading(line.Split(' ')));
            else histories[^1].Lines.Add(line);
        }

        return histories;
    }

    private static RecordedHistory ReadHeading(string[] words)
        => new(int.Parse(words[1], CultureInfo.InvariantCulture), int.Parse(words[2], CultureInfo.InvariantCulture), words[3..], []);
}
