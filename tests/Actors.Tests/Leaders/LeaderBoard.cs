using Actors.Tests.Support;

namespace Actors.Tests.Leaders;

/// <summary>What the workers of a leader service did, in order.</summary>
internal sealed class LeaderBoard
{
    private readonly List<string> _lines = [];
    private long? _firstTerm;

    internal TaskCompletionSource MayEnd { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal bool Throws { get; init; }

    /// <summary>What the workers do in the place of waiting; null if they wait.</summary>
    internal Func<CancellationToken, Task>? Instead { get; init; }

    internal TimeSpan RemainingAtStop { get; set; }

    internal IReadOnlyList<string> Lines
    {
        get
        {
            lock (_lines) return [.. _lines];
        }
    }

    /// <summary>Counts from the first term that a worker has had.</summary>
    internal long NumberOf(long term)
    {
        lock (_lines) return term - (_firstTerm ??= term) + 1;
    }

    internal void Write(string line)
    {
        lock (_lines) _lines.Add(line);
    }

    internal async Task WaitAsync(string line, CancellationToken cancellationToken)
    {
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limited.CancelAfter(Eventually.DefaultTimeout);
        while (!Lines.Contains(line))
        {
            if (limited.IsCancellationRequested) Assert.Fail($"Waited 30 s for '{line}'; there is: {string.Join(", ", Lines)}.");
            await Task.Delay(10, CancellationToken.None);
        }
    }
}
