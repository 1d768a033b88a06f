namespace Actors.Tests.Sagas;

/// <summary>What is risky about a definition in JSON is visible.</summary>
public sealed class DefinitionWarningTests
{
    [Fact]
    public async Task A_warning_is_returned_when_the_definition_is_added_and_logged_by_each_silo_that_reads_it()
    {
        const string Document = "{'input':{},'steps':[{'name':'pay','class':'pivot','do':{'url':'SERVICE/pay'}}]}";
        using var log = new WarningLog();
        await using var node = new GuardedSagaNode();
        await node.InitializeAsync(_ => { }, silo =>
        {
            silo.Configuration["Actors:Sagas:KeySecret"] = new string('s', 32);
            log.AddTo(silo);
        });

        var created = await node.OkAsync("PUT saga-definitions/short-lived/versions/1", Document);
        await node.Host.RestartAsync();
        await node.Host.Client.Sagas.ListDefinitionsAsync(Cancel);

        var warning = $"{Assert.Single(created["warnings"]!.AsArray())}";
        Assert.Contains("KeySecret", warning, StringComparison.Ordinal);
        Assert.Equal([warning, warning], log.With("'short-lived'"));
    }
}
