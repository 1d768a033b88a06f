using System.Text.RegularExpressions;

namespace Actors.Cluster.Tests.Kubernetes;

/// <summary>The chart as a dependency of another, with Helm's customary values. These tests need only Helm.</summary>
[SecondTier]
public sealed partial class ChartDependencyTests : IDisposable
{
    private const string Images = "silo: {image: 'silo:1'}, front: {image: 'web:1'}, backup: {image: 'cli:1', claim: disk}";

    private readonly Tools _tools = new();

    public void Dispose() => _tools.Dispose();

    [Theory]
    [InlineData("enabled: true", "shop-actors")]
    [InlineData("nameOverride: locks, fullnameOverride: ''", "shop-locks")]
    [InlineData("nameOverride: locks, fullnameOverride: mine", "mine")]
    public async Task A_dependency_leaves_the_name_of_the_release_to_its_parent(string values, string name)
    {
        var output = await RenderAsync("{name: actors, version: '*', condition: actors.enabled}", $"actors: {{{values}, {Images}}}");

        Assert.Contains($"kind: Service\nmetadata:\n  name: \"{name}\"", output, StringComparison.Ordinal);
        Assert.DoesNotContain("shop", output.Replace(name, "", StringComparison.Ordinal), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Aliases_share_no_object_and_no_pod_and_each_can_be_turned_off()
    {
        string[] aliases = ["east", "west", "spare"];
        var dependencies = aliases.Select(alias => $"{{name: actors, version: '*', alias: {alias}, condition: {alias}.enabled}}");
        var values = $"east: {{{Images}}}\nwest: {{enabled: true, {Images}}}\nspare: {{enabled: false}}";

        var output = await RenderAsync(string.Join(", ", dependencies), values);

        Assert.Equal(["shop-east", "shop-west"], Name().Matches(output).Select(match => match.Value).Distinct().Order());
        Assert.All(output.Split("\n---\n"), item => Assert.Single(Name().Matches(item).DistinctBy(match => match.Value)));
    }

    private async Task<string> RenderAsync(string dependencies, string values)
    {
        var parent = _tools.WriteParent(dependencies, $"global: {{team: a}}\n{values}");
        var output = await _tools.RunAsync("helm", "template", "shop", parent, "-a", "cert-manager.io/v1");
        return output.Replace("# Source: shop/", "# Source: ", StringComparison.Ordinal);
    }

    [GeneratedRegex("shop(-[a-z]+)?")]
    private static partial Regex Name();
}
