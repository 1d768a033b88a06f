using System.Text.RegularExpressions;
using Actors.Tests.Support;

namespace Actors.Tests.Layout;

public sealed partial class SagaScenarioTests
{
    [Fact]
    public void Every_scenario_has_a_test_or_a_reason()
    {
        var listed = WithoutReason().Matches(File.ReadAllText(Path.Combine(Repository.Root, "tests", "Actors.Tests", "Sagas", "README.md")));
        var tested = Repository.Files("*.cs").SelectMany(path => Attribute().Matches(File.ReadAllText(path))).SelectMany(match => match.Groups[1].Value.Split(", "));
        Assert.NotEmpty(listed);
        Assert.Equal(listed.Select(row => row.Groups[1].Value).Order(), tested.Distinct().Order());
    }

    [GeneratedRegex(@"\| (\d+) \|[^|]+\| \|")]
    private static partial Regex WithoutReason();

    [GeneratedRegex(@"\[SagaScenario\(([\d, ]+)\)\]")]
    private static partial Regex Attribute();
}
