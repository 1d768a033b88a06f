namespace Actors.Testing.Lab;

/// <summary>What has happened in a trial, for the message of its failure.</summary>
internal sealed class TrialLog
{
    private readonly List<(string Line, int Times)> _entries = [];

    internal IEnumerable<string> Lines => _entries.Select(entry => entry.Times > 1 ? $"{entry.Line} ({entry.Times} times)" : entry.Line);

    internal void Note(string line)
    {
        if (_entries is [.., var last] && last.Line == line) _entries[^1] = (line, last.Times + 1);
        else _entries.Add((line, 1));
    }
}
