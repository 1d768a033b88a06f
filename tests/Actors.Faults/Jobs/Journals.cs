using System.Globalization;

namespace Actors.Faults.Jobs;

internal sealed record BacklogJob(string Name, string Id, string Tenant);

/// <summary>One call of a job's method. Its times are timestamps of the machine's monotonic clock.</summary>
internal sealed record Attempt(BacklogJob Job, SiloProcess Process, long Begin, long End);

internal sealed record SiloProcess(long Id, string Release);

/// <summary>What all processes of the application have recorded.</summary>
internal sealed class Journals
{
    internal List<Attempt> Attempts { get; } = [];

    /// <summary>How many attempts have not recorded their end.</summary>
    internal int CutOff { get; private set; }

    /// <summary>The most bytes that a collection has left in use in any process.</summary>
    internal long PeakHeap { get; private set; }

    /// <param name="folder">Has a file for each process.</param>
    /// <param name="kills">When processes were killed. Their open attempts end then, and those of other processes never.</param>
    internal static Journals Read(string folder, IReadOnlyDictionary<long, long> kills)
    {
        var journals = new Journals();
        foreach (var path in Directory.GetFiles(folder, "*.journal"))
        {
            var parts = Path.GetFileNameWithoutExtension(path).Split('-');
            var process = new SiloProcess(Parse(parts[0]), Release: parts[1]);
            journals.Add(path, process, kills.GetValueOrDefault(process.Id, long.MaxValue));
        }

        return journals;
    }

    private static long Parse(string number) => long.Parse(number, CultureInfo.InvariantCulture);

    private void Add(string path, SiloProcess process, long killedAt)
    {
        using var reader = new StreamReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        Dictionary<string, Attempt> open = [];

        // What follows the last line break is empty, or is still being written.
        foreach (var line in reader.ReadToEnd().Split('\n').SkipLast(1))
        {
            switch (line.Split(' '))
            {
                case ["begin", var number, var at, var name, var id, var tenant]:
                    open.Add(number, new Attempt(new BacklogJob(name, id, tenant), process, Parse(at), killedAt));
                    break;
                case ["end", var number, var at] when open.Remove(number, out var attempt):
                    Attempts.Add(attempt with { End = Parse(at) });
                    break;
                case ["heap", var bytes]:
                    PeakHeap = Math.Max(PeakHeap, Parse(bytes));
                    break;
                default:
                    throw new InvalidDataException($"Unexpected line '{line}' in {path}.");
            }
        }

        CutOff += open.Count;
        Attempts.AddRange(open.Values);
    }
}
