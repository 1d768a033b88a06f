using Actors.Records;
using Actors.Sagas;
using static Actors.Tests.Sagas.SagaRows;

namespace Actors.Tests.Sagas;

/// <summary>Changes that no machine makes. The simulations beside this file show that the machines make none.</summary>
public sealed class SagaInvariantTests
{
    private static readonly SagaState Undoing = Calling(Pay).Undoing();
    private static readonly SagaState Compensated = Undoing with { Status = SagaStatus.Compensated, Undone = 1, Step = null };
    private static readonly SagaLoop OpenLoop = SagaLoop.Of([new LoopItem(0, "1")], batchSize: 1).OpenBatch();

    private static readonly Dictionary<string, (SagaState Before, SagaState? After)> Violations = new()
    {
        ["a saga is deleted before its end"] = (Calling(Pay), null),
        ["a saga continues after its end"] = (Compensated, Undoing),
        ["the cursor moves back"] = (Calling(Pay), Calling(Pay) with { Cursor = Hold }),
        ["the result of a step is lost or replaced"] = (Calling(Pay), Calling(Pay) with { Results = [] }),
        ["a saga goes forward after it has begun to compensate"] = (Undoing, Calling(Pay)),
        ["a request that may have been executed gets a new id"] = (Calling(Mail), Calling(Mail) with { Renewals = 1 }),
        ["a compensated saga has a request in doubt"] = (Undoing, SagaRequests.DoubtAll(Compensated)),
        ["a compensated saga has a step left to undo"] = (Undoing, Compensated with { Undone = 0 }),
        ["a compensated saga has an item left to undo"] = (Undoing, Compensated.WithLoop("hold", OpenLoop)),
        ["a saga is completed before its last step"] = (Calling(Pay), Calling(Mail) with { Status = SagaStatus.Completed }),
        ["a saga reaches its pivot with a deadline"] = (Calling(Hold), Calling(Pay) with { DeadlineAt = DateTimeOffset.MaxValue }),
        ["a saga compensates after its pivot"] = (Calling(Mail), Calling(Mail).Undoing()),
        ["a step that was done is left out of the undo"] = (Calling(Pay), Undoing with { Undo = [] }),
    };

    public static TheoryData<string> Names => [.. Violations.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_violation_is_named(string violation)
    {
        var (before, after) = Violations[violation];
        Assert.Equal(violation, SagaInvariants.FindViolation(Change(before, after), Plan));
    }

    [Fact]
    public void The_record_of_a_grain_is_checked_against_its_plan()
    {
        var registry = SuiteSagas.Register(typeof(TripSaga));
        var trip = TripSaga.Plan;
        var before = Calling(Hold) with { Definition = trip.Definition, DefinitionVersion = trip.Version, PlanHash = trip.Hash };
        var afterPivot = before with { Cursor = trip.Pivot + 1 };

        Assert.Equal("a saga compensates after its pivot", registry.RecordType.FindBreach(Change(afterPivot, afterPivot.Undoing())));
    }

    private static Transition<SagaState> Change(SagaState before, SagaState? after)
        => new(new RecordImage<SagaState>(before, 1), new RecordImage<SagaState>(after, 2), Now: default);
}
