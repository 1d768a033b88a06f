using System.Text.Json.Nodes;
using Actors.Records;
using Actors.Sagas;
using Actors.Tests.Records;
using static Actors.Tests.Sagas.SagaRows;

namespace Actors.Tests.Sagas;

public sealed class SagaRowTests
{
    /// <summary>No saga has all of this at once. Each member has another value than its default.</summary>
    internal static readonly string FullRow = """
        {"format":5,"definition":"order","definitionVersion":2,"planHash":"abc+3","start":5,"callerNonce":6,"input":{"a":1},
        "inputHash":"def","status":"stuck","direction":"backward","cursor":1,"step":"hold","results":[{"step":"a","value":1}],
        "signals":[{"step":"b","value":2}],"refusals":{"a":{"count":1,"code":"no"}},"ownKeys":true,"chain":{"hops":1,"width":2},
        "parent":{"saga":{"definition":"p","id":"1","step":"s"},"request":"r","depth":1,"width":1,"startedAt":"2027-01-01T00:00:01+00:00",
        "report":"stuck","changes":1,"notified":0},"children":{},"hasChildren":true,"holds":[],"awaitedNews":"child","hasNews":true,
        "loops":{},"undo":["hold"],"undone":1,"attempts":2,"inDoubt":true,"itemsInDoubt":[3,4],"stepsWithoutDoubt":[1],
        "newKeys":{"a":1},"fingerprints":{"a":"f"},"keyOwners":{"k":"o"},
        "recovery":{"epoch":1,"cursor":0,"since":"2027-01-01T00:00:02+00:00","refusals":0,"isReviewed":false},
        "callSince":"2027-01-01T00:00:03+00:00","waitTime":"00:00:04","inProgressSince":{"a":"2027-01-01T00:00:05+00:00"},
        "cause":{"step":"a","code":"b","detail":"c"},"lastError":{"step":"d","code":"e","detail":"f"},"driver":"silo","takeOvers":3,
        "retryAt":"2027-01-01T00:00:06+00:00","deadlineAt":"2027-01-01T00:00:07+00:00","lastAction":"x",
        "startedAt":"2027-01-01T00:00:08+00:00","updatedAt":"2027-01-01T00:00:09+00:00",
        "statusSince":"2027-01-01T00:00:12+00:00","version":10,
        "metadata":{"trace":"t","context":{"Tenant":"acme"}},"dueAt":"2027-01-01T00:00:11+00:00","tags":["vip"],
        "history":[{"at":"2027-01-01T00:00:10+00:00","op":"start","outcome":"accepted","attempt":0}]}
        """.ReplaceLineEndings("");

    [Fact]
    public void A_row_with_every_member_is_written_as_it_was_read()
    {
        // The member "trace" is only read, and no saga has "job".
        Assert.Equal(NamesOf(typeof(SagaRow)).Except(["Trace", "Job"]).Count(), JsonNode.Parse(FullRow)!.AsObject().Count);
        Assert.Equal(FullRow, StateJson.Write(StateJson.Read<SagaState>(FullRow)));
    }

    [Fact]
    public void A_new_member_of_the_saga_needs_a_member_of_the_row()
    {
        var unstored = NamesOf(typeof(SagaState)).Except(NamesOf(typeof(SagaRow)));
        Assert.Equal([nameof(SagaState.Renewals), nameof(SagaState.Round), nameof(SagaState.HasLocalDriver)], unstored);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Each_request_of_a_round_keeps_its_doubt_in_the_row(bool areItems)
    {
        var requests = Enumerable.Range(0, 3).Select(index => areItems ? new SagaRequest(0, false, index) : new SagaRequest(index, false));
        for (var doubts = 0; doubts < 8; doubts++)
        {
            var round = Round.Of(requests, request => (doubts >> (request.Item ?? request.Step) & 1) == 1);

            var read = SagaState.Type.Reload(Calling(Hold) with { Round = round }).Round;

            Assert.Equal(requests.Select(round.IsInDoubt), requests.Select(read.IsInDoubt));
        }
    }

    private static IEnumerable<string> NamesOf(Type type) => type.GetProperties().Select(property => property.Name);
}
