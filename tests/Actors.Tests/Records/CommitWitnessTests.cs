using Actors.Records;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Records;

public sealed class CommitWitnessTests
{
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(15);
    private static readonly CommitNotice Commit = new(GrainId.Create("role", "r"), Epoch: 1, Version: 7, Ttl);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void Only_the_same_version_of_the_same_record_and_epoch_is_known()
    {
        var witness = new CommitWitness(_time);
        var heardAt = _time.GetTimestamp();
        witness.Hear(Commit);
        _time.Advance(Ttl);

        Assert.Equal(heardAt, witness.FindHeardAt(Commit));
        Assert.Null(witness.FindHeardAt(Commit with { Version = 8 }));
        Assert.Null(witness.FindHeardAt(Commit with { Version = 6 }));
        Assert.Null(witness.FindHeardAt(Commit with { Epoch = 2 }));
        Assert.Null(witness.FindHeardAt(Commit with { Grain = GrainId.Create("session", "r") }));
    }

    [Fact]
    public void A_full_witness_keeps_up_with_its_records_and_takes_new_ones_when_old_ones_are_over()
    {
        var witness = new CommitWitness(_time);
        for (var i = 0; i < CommitWitness.RecordsMax; i++) witness.Hear(Of(i));
        witness.Hear(Commit);
        witness.Hear(Of(0) with { Version = 8 });
        Assert.Null(witness.FindHeardAt(Commit));
        Assert.NotNull(witness.FindHeardAt(Of(0) with { Version = 8 }));

        _time.Advance(TimeSpan.FromMinutes(3));
        witness.Hear(Commit);
        Assert.NotNull(witness.FindHeardAt(Commit));

        static CommitNotice Of(int number) => Commit with { Grain = GrainId.Create("role", $"{number}") };
    }

    [Theory]
    [InlineData(-5, 0)]
    [InlineData(10, 10)]
    [InlineData(60, 15)]
    public void A_clock_goes_back_by_at_most_the_ttl_and_keeps_the_time_of_day(int heardAgo, int elapsed)
    {
        var clock = new RecordClock(_time);
        clock.Start(_time.GetUtcNow(), _time.GetTimestamp(), TimeSpan.Zero);
        clock.Backdate(_time.GetTimestamp() - (heardAgo * _time.TimestampFrequency), Ttl);
        Assert.Equal((TimeSpan.FromSeconds(elapsed), _time.GetUtcNow()), (clock.Now.Elapsed, clock.Now.Utc));
    }
}
