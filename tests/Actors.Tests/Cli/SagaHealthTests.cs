using System.Text.Json.Nodes;
using Actors.Cli.Nouns;

namespace Actors.Tests.Cli;

/// <summary>What <c>doctor</c> says about sagas with an error.</summary>
public sealed class SagaHealthTests
{
    [Theory]
    [InlineData("forward", false)]
    [InlineData("backward", true)]
    public void An_executed_call_of_a_compensating_saga_must_be_undone_by_hand(string direction, bool saysSo)
    {
        var finding = Assert.Single(SagaHealth.FindProblems(OverviewOf("stuck", direction, since: "11:00")));

        Assert.Equal(saysSo, finding.Advice!.Contains("by hand", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("running", "11:00", 1)]
    [InlineData("waiting", "11:00", 1)]
    [InlineData("running", "11:59", 0)]
    [InlineData("stuck", "11:00", 0)]
    public void Sagas_that_get_no_further_for_long_are_a_warning(string status, string since, int warnings)
        => Assert.Equal(warnings, SagaHealth.FindDelays(OverviewOf(status, "forward", since)).Count());

    private static JsonNode OverviewOf(string status, string direction, string since) => JsonNode.Parse($$"""
        { "at": "2027-01-01T12:00:00Z", "sagaProblems": [
          { "definition": "order", "status": "{{status}}", "step": "charge", "direction": "{{direction}}", "count": 1, "id": "o-1",
            "error": { "code": "doubt-expired" }, "since": "2027-01-01T{{since}}:00Z" } ] }
        """)!;
}
