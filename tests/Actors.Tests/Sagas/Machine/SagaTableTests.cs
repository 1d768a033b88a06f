using System.Text.RegularExpressions;
using Actors.Records;
using Actors.Sagas;
using Actors.Tests.Support;
using static Actors.Tests.Sagas.SagaRows;

namespace Actors.Tests.Sagas;

/// <summary>Each case names the row of the README's table that it should match, and gets the move that is written there.</summary>
public sealed partial class SagaTableTests
{
    private const int LastAttempt = 2;

    private static readonly Dictionary<int, SagaMove> Drawn = ReadRows("Machine/README.md", RowOfReadme());
    private static readonly SagaRetry ForDays = new() { Attempts = 2, DelayMax = TimeSpan.FromDays(1), RetriedCodes = ["declined"] };

    [Fact]
    public void The_readme_draws_the_rows_of_the_code()
    {
        Assert.Equal(Enumerable.Range(1, 15), Drawn.Keys);
        Assert.Equal(ReadRows("Machine/SagaTable.cs", RowOfCode()), Drawn);
    }

    [Theory]
    [InlineData("NeedsBuild", 1, 3)]
    [InlineData("NeedsBuildMidway", 1, 3)]
    [InlineData("Done", 1, 4)]
    [InlineData("InProgress", LastAttempt, 8)]
    [InlineData("HeldBack", LastAttempt, 8)]
    [InlineData("Transient", 1, 9)]
    [InlineData("Unanswered", 1, 9)]
    [InlineData("NeedsOperator", 1, 11)]
    [InlineData("Transient", LastAttempt, 15)]
    [InlineData("Unanswered", LastAttempt, 15)]
    [InlineData("Refused", 1, 15)]
    [InlineData("Deadlock", 1, 15)]
    [InlineData("Invalid", 1, 10)]
    [InlineData("Undecidable", 1, 10)]
    [InlineData("Undeclared", 1, 10)]
    public void A_step_a_member_of_a_group_and_an_item_have_the_same_move(string outcome, int number, int row)
    {
        var attempt = new SagaAttempt(Hold, Undo: false, number, InDoubt: false);
        var group = Plan.With(Hold, step => step with { Group = "all" });
        var loop = Plan.With(Hold, step => step with { Parallelism = 1 });
        var inLoop = Calling(Hold).WithLoop("hold", SagaLoop.Of([new LoopItem(0, "1")], batchSize: 1).OpenBatch());

        Assert.Equal(Drawn[row], SagaTable.Decide(Calling(Hold), Plan, attempt, Outcome(outcome)));
        Assert.Equal(Drawn[row], SagaTable.Decide(Calling(Hold), group, attempt, Outcome(outcome)));
        Assert.Equal(Drawn[row], SagaTable.Decide(inLoop, loop, attempt with { Item = 0 }, Outcome(outcome)));
    }

    [Theory]
    [InlineData(SagaStatus.Waiting)]
    [InlineData(SagaStatus.Paused)]
    [InlineData(SagaStatus.Stuck)]
    [InlineData(SagaStatus.Terminated)]
    public void A_saga_that_is_not_active_ignores_a_result(SagaStatus status)
        => Assert.Equal(Drawn[2], Decide(Calling(Hold) with { Status = status }, Plan, Hold, "Done"));

    [Theory]
    [InlineData("Done", 1)]
    [InlineData("HeldBack", 1)]
    [InlineData("NeedsBuild", 1)]
    [InlineData("Unanswered", 2)]
    [InlineData("NeedsBuildMidway", 2)]
    public void A_cancelled_saga_takes_only_an_outcome_that_ends_its_doubt(string outcome, int row)
        => Assert.Equal(Drawn[row], Decide(Calling(Hold).Undoing(), Plan, Hold, outcome));

    [Theory]
    [InlineData("Transient", 14)]
    [InlineData("Refused", 15)]
    public void A_restored_saga_compensates_only_if_its_service_shows_that_it_has_not_gone_further(string outcome, int row)
    {
        var saga = Calling(Hold) with { Recovery = new SagaRecovery(Epoch: 1, Hold, Since: default, Refusals: 0) };
        var attempt = new SagaAttempt(Hold, Undo: false, LastAttempt, InDoubt: true);
        Assert.Equal(Drawn[row], SagaTable.Decide(saga, Plan, attempt, Outcome(outcome)));
    }

    [Theory]
    [InlineData(Pay, "Refused", false, 15)]
    [InlineData(Pay, "Refused", true, 15)]
    [InlineData(Pay, "Transient", false, 15)]
    [InlineData(Pay, "Transient", true, 13)]
    [InlineData(Pay, "Unanswered", false, 13)]
    [InlineData(Mail, "Refused", false, 12)]
    public void From_the_pivot_on_only_a_pivot_without_doubt_compensates(int step, string outcome, bool wasInDoubt, int row)
    {
        var attempt = new SagaAttempt(step, Undo: false, LastAttempt, wasInDoubt);
        Assert.Equal(Drawn[row], SagaTable.Decide(Calling(step), Plan, attempt, Outcome(outcome)));
    }

    [Fact]
    public void A_refused_undo_is_stuck()
    {
        var attempt = new SagaAttempt(Hold, Undo: true, 1, InDoubt: false);
        Assert.Equal(Drawn[12], SagaTable.Decide(Calling(Pay).Undoing(), Plan, attempt, Outcome("Refused")));
    }

    [Theory]
    [InlineData("Transient", 5)]
    [InlineData("Refused", 5)]
    [InlineData("Unanswered", 9)]
    public void A_signal_ends_a_step_only_without_doubt(string outcome, int row)
    {
        var plan = Plan.With(Pay, step => step with { Until = "paid" });
        var saga = Calling(Pay) with { Signals = [new SagaResult("paid", new JsonText("{}"))] };
        Assert.Equal(Drawn[row], Decide(saga, plan, Pay, outcome));
    }

    [Theory]
    [InlineData(0, 6)]
    [InlineData(1, 7)]
    public void An_expected_refusal_gets_new_requests_and_then_the_saga_goes_on(int earlierRefusals, int row)
    {
        var plan = Plan.With(Pay, step => step with { Retry = ForDays, ContinueOn = ["declined"] });
        var saga = Calling(Pay).WithRefusals("pay", new StepRefusals(earlierRefusals, Code: null));
        Assert.Equal(Drawn[row], Decide(saga, plan, Pay, "Refused"));
    }

    [Theory]
    [InlineData(199, 9)]
    [InlineData(200, 10)]
    public void An_outage_does_not_end_a_retry_of_days(int number, int row)
    {
        var plan = Plan.With(Hold, step => step with { Retry = ForDays });
        var attempt = new SagaAttempt(Hold, Undo: false, number, InDoubt: false);
        Assert.Equal(Drawn[row], SagaTable.Decide(Calling(Hold), plan, attempt, Outcome("Transient")));
    }

    private static SagaMove Decide(SagaState saga, SagaPlan plan, int step, string outcome)
        => SagaTable.Decide(saga, plan, new SagaAttempt(step, Undo: false, 1, InDoubt: false), Outcome(outcome));

    private static CallOutcome Outcome(string name) => name switch
    {
        "Done" => new CallOutcome.Done("1"),
        "Deadlock" => new CallOutcome.Failed(FailureKind.Invalid, SagaErrorCodes.Deadlock, "No."),
        "Undeclared" => new CallOutcome.Failed(FailureKind.Refused, "http-401", "No.") { IsUndeclared = true },
        _ => new CallOutcome.Failed(Enum.Parse<FailureKind>(name), "declined", "No."),
    };

    private static Dictionary<int, SagaMove> ReadRows(string file, Regex row)
        => row.Matches(File.ReadAllText(Path.Combine(Repository.Root, "src", "Actors.Runtime", "Sagas", file))).ToDictionary(
            match => int.Parse(match.Groups["number"].Value, provider: null),
            match => Enum.Parse<SagaMove>(match.Groups["move"].Value));

    [GeneratedRegex(@"^\| (?<number>\d+) \|.*\| `(?<move>[A-Z]\w+)` \|$", RegexOptions.Multiline)]
    private static partial Regex RowOfReadme();

    [GeneratedRegex(@"=> SagaMove\.(?<move>\w+), // (?<number>\d+)")]
    private static partial Regex RowOfCode();
}
