using Actors.Calls;
using Actors.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Calls;

/// <summary>An admission on a clock of its own, whose places are taken by calls that get no answer.</summary>
internal sealed class Congestion
{
    private readonly FakeTimeProvider _time = new();
    private readonly TaskCompletionSource<int> _answer = new();

    internal Congestion() => Admission = new Admission(Options, _time);

    internal ActorsClientOptions Options { get; } = new();

    internal Admission Admission { get; }

    /// <summary>The record of all these calls. If null, each has its own.</summary>
    internal CallTarget? Hot { get; init; }

    /// <summary>Makes the next calls wait behind these.</summary>
    internal void Queue(int calls)
    {
        for (var call = 0; call < calls; call++)
        {
            _ = Admission.RunAsync(Hot ?? new CallTarget("congestion", $"{call}"), () => _answer.Task, CancellationToken.None);
        }
    }

    /// <summary>Has the next calls refused at once: the queue is long, is no burst, and is no outage.</summary>
    internal async Task OverloadAsync()
    {
        // The quick answers so far are forgotten.
        _time.Advance(TimeSpan.FromSeconds(5));
        var answer = new TaskCompletionSource<int>();
        var first = Admission.RunAsync(new CallTarget("congestion", "first"), () => answer.Task, CancellationToken.None);
        Queue(100);
        _time.Advance(TimeSpan.FromSeconds(1.5));
        Queue(1000);
        answer.SetResult(0);
        await first.WaitAsync(Eventually.DefaultTimeout);
    }

    /// <summary>The waits run out, just as some places become free.</summary>
    internal void ExpireWaits() => _time.Advance(Options.CallTimeout / 2);

    internal void Clear() => _answer.SetResult(0);
}
