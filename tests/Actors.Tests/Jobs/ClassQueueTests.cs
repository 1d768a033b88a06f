using Actors.Jobs;
using Actors.Storage;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Jobs;

/// <summary>The order in which the queue deals jobs, over a list that stands for the index.</summary>
public sealed class ClassQueueTests
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _time = new();
    private readonly List<QueuedRecord> _rows = [];
    private readonly Guid _silo = Guid.NewGuid();

    [Fact]
    public void The_oldest_job_with_room_goes_next_although_the_cursor_begins_again_between_pulls()
    {
        var queue = new ClassQueue("mail", Period, _time);
        for (var i = 0; i < 120; i++) _rows.Add(new QueuedRecord($"j-{i:000}", _time.GetUtcNow().AddSeconds(i - 200), $"lane-{i % 12}"));
        var first = Pull(queue, wanted: 20);
        Assert.Equal(12, first.Count);

        var dealt = Enumerable.Range(0, 108).SelectMany(_ => Pull(queue, wanted: 1)).ToList();

        Assert.Equal(Enumerable.Range(12, 108).Select(i => $"j-{i:000}"), dealt);
    }

    /// <summary>Pulls after a period, in which all earlier jobs have ended.</summary>
    private List<string> Pull(ClassQueue queue, int wanted)
    {
        _time.Advance(Period);
        var demand = new JobDemand { Name = "mail", Wanted = wanted, HoldPermits = 1 };
        queue.Report(_silo, demand);
        var cursor = queue.CursorOf(0);
        cursor.End([.. cursor.Begin(demand, queue.Lanes).Select(scan => (scan, Read(scan)))], _time.GetUtcNow(), TimeSpan.Zero);

        var ids = queue.Deal(_silo, demand, [0]).Jobs.Select(job => job.Id).ToList();
        _rows.RemoveAll(row => ids.Contains(row.Key));
        return ids;
    }

    private IReadOnlyList<QueuedRecord> Read(QueueScan scan) => [.. _rows
        .Where(row => scan.Lane is null ? !scan.SkippedLanes.Contains(row.Lane!) : row.Lane == scan.Lane)
        .Where(row => scan.After is not { } after || IsAfter(row, after))
        .Take(scan.Limit)];

    private static bool IsAfter(QueuedRecord row, QueuePosition position)
        => row.ReadyAt == position.ReadyAt ? string.CompareOrdinal(row.Key, position.Key) > 0 : row.ReadyAt > position.ReadyAt;
}
