using System.Text.RegularExpressions;
using Actors.Records;
using Actors.Sagas;
using Actors.Tests.Support;
using static Actors.Sagas.SagaIncident;
using static Actors.Tests.Sagas.SagaRows;

namespace Actors.Tests.Sagas;

/// <summary>Each case names a row of the README's table, and gets the error code that is written there.</summary>
public sealed partial class StuckTableTests
{
    private static readonly SagaPlan UntilPaid = Plan.With(Pay, step => step with { Until = "paid" });
    private static readonly SagaRecovery Restore = new(Epoch: 1, Hold, Since: default, Refusals: 0);
    private static readonly SagaState Restored = Calling(Hold) with { Recovery = Restore };
    private static readonly SagaState Reviewed = Calling(Hold) with { Recovery = Restore with { IsReviewed = true } };

    private static readonly SagaState Signalled =
        Calling(Pay) with { Recovery = Reviewed.Recovery, Signals = [new SagaResult("paid", new JsonText("{}"))] };

    /// <summary>For each row: an incident, a saga that it makes stuck, and a similar saga that goes on, if there is one.</summary>
    private static readonly Dictionary<int, (SagaIncident Incident, SagaState Stuck, SagaState? Spared)> Cases = new()
    {
        [16] = (new TakenOver(TakeOversMax: 2), Calling(Hold) with { TakeOvers = 2 }, Calling(Hold) with { TakeOvers = 1 }),
        [17] = (new LockBroken("stove"), Calling(Hold), Calling(Hold) with { Status = SagaStatus.Stuck }),
        [18] = (new ResultTooLarge("hold", Item: 1), Calling(Hold), null),
        [19] = (new RowTooLarge("hold", "Too large."), Calling(Hold), Calling(Hold) with { Status = SagaStatus.Paused }),
        [20] = (new KeyReplayed("hold"), Calling(Hold).Undoing(), null),
        [21] = (CancellationRefused.Instance, Restored, Reviewed),
        [22] = (RoundOpened.Instance, Signalled, Signalled with { Signals = [] }),
        [23] = (StepReached.Instance, Restored, Reviewed),
        [24] = (DeadlinePassed.Instance, Reviewed, Calling(Hold)),
    };

    public static TheoryData<int> Rows => [.. Cases.Keys];

    [Fact]
    public void The_readme_and_the_code_have_the_same_rows()
    {
        Assert.Equal(Cases.Keys, ReadRows("README.md", RowOfReadme()).Keys);
        Assert.Equal(Cases.Keys, ReadRows("SagaTable.cs", RowOfCode()).Keys);
    }

    [Theory]
    [MemberData(nameof(Rows))]
    public void A_row_makes_a_saga_stuck_only_under_its_condition(int row)
    {
        var (incident, stuck, spared) = Cases[row];

        Assert.Equal(ReadRows("README.md", RowOfReadme())[row], SagaTable.WhyStuck(stuck, UntilPaid, incident)?.Code);
        if (spared is not null) Assert.Null(SagaTable.WhyStuck(spared, UntilPaid, incident));
    }

    private static Dictionary<int, string> ReadRows(string file, Regex row)
        => row.Matches(File.ReadAllText(Path.Combine(Repository.Root, "src", "Actors.Runtime", "Sagas", "Machine", file)))
            .ToDictionary(match => int.Parse(match.Groups["number"].Value, provider: null), match => match.Groups["code"].Value);

    [GeneratedRegex(@"^\| (?<number>\d+) \|.*\| `(?<code>[a-z-]+)` \|$", RegexOptions.Multiline)]
    private static partial Regex RowOfReadme();

    [GeneratedRegex(@"=> StuckErrors\..*, // (?<number>\d+)")]
    private static partial Regex RowOfCode();
}
