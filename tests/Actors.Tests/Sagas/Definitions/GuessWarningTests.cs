using Actors.Sagas;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sagas;

/// <summary>That a saga with the defaults of 0.5 may guess, or has guessed, what a 409 means is visible.</summary>
public sealed class GuessWarningTests : IDisposable
{
    private const string Setting = "Actors:Sagas:GuessRefusals";

    private const string Declared = "{'name':'pay','class':'pivot','do':{'url':'SERVICE/pay','refusedCodes':['declined']}}";

    private const string Mixed = $$$"""
        {'input':{},'steps':[
          {'name':'look','class':'query','do':{'url':'SERVICE/look','method':'GET'}},
          {'name':'hold','do':{'url':'SERVICE/hold','refusedStatuses':[409,422]},'undo':{'url':'SERVICE/free','refusedStatuses':[409]}},
          {'name':'coded','do':{'url':'SERVICE/a','refusalCodePath':'a'},'undo':{'url':'SERVICE/b','refusalCodePath':'b'}},
          {{{Declared}}},
          {'name':'mail','class':'retriable','do':{'url':'SERVICE/mail','refusedStatuses':[402]}}]}
        """;

    private readonly WarningLog _log = new();

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task A_definition_in_json_names_the_requests_that_declare_no_refusals()
    {
        await using var node = await StartAsync("0.5");

        var created = await node.OkAsync("PUT saga-definitions/mixed/versions/1", Mixed);
        var repeated = await node.OkAsync("PUT saga-definitions/mixed/versions/1", Mixed);
        var declared = await node.OkAsync("PUT saga-definitions/declared/versions/1", $"{{'input':{{}},'steps':[{Declared}]}}");

        var warning = $"{Assert.Single(created["warnings"]!.AsArray())}";
        Assert.Matches($"'mixed'.*: the undo of 'hold', 'mail'\\. .*refusedCodes.*{Setting}", warning);
        Assert.Equal(warning, $"{repeated["warnings"]![0]}");
        Assert.Equal([warning], _log.With("'mixed'"));
        Assert.Null(declared["warnings"]);
    }

    [Fact]
    public async Task A_stored_definition_is_announced_by_each_silo_that_reads_it()
    {
        await using var node = await StartAsync("0.5");
        await node.OkAsync("PUT saga-definitions/mixed/versions/1", Mixed);
        await node.Host.RestartAsync();

        await node.Host.Client.Sagas.ListDefinitionsAsync(TestContext.Current.CancellationToken);

        Assert.Equal(2, _log.With("'mixed'").Count);
    }

    [Fact]
    public async Task A_definition_that_the_secret_for_keys_does_not_apply_to_is_told()
    {
        await using var node = await StartAsync(SuiteHosts.Defaults, keySecret: new string('s', 32));

        var created = await node.OkAsync("PUT saga-definitions/mixed/versions/1", Mixed);

        Assert.Contains("KeySecret", $"{Assert.Single(created["warnings"]!.AsArray())}");
    }

    [Fact]
    public async Task Classes_with_requests_get_one_warning_in_the_log_only()
    {
        await using var node = await StartAsync("0.5");

        Assert.Matches(@": 'bill'\. .*RefusedCodes", Assert.Single(_log.With(Setting)));
        Assert.Empty(node.Host.SagaWarnings);
    }

    [Theory]
    [InlineData("0.5", "false")]
    [InlineData("0.6", null)]
    public async Task Nothing_is_announced_if_the_guess_is_off(string defaults, string? guesses)
    {
        await using var node = await StartAsync(defaults, guesses);

        Assert.Null((await node.OkAsync("PUT saga-definitions/mixed/versions/1", Mixed))["warnings"]);
        Assert.Empty(_log.With(Setting));
    }

    [Fact]
    public async Task The_overview_counts_the_sagas_that_have_guessed()
    {
        await using var node = await StartAsync(SuiteHosts.Defaults);
        await node.StartAsync("tagged", Declared);
        await node.OkAsync("PUT sagas/tagged/2", $"{{'input':{{'to':'a'}},'tags':['{SagaRules.GuessedTag}']}}");

        await Eventually.HoldsAsync(async () => (int?)(await node.OkAsync("GET overview"))["sagasWithGuessedRefusal"] == 1);
    }

    private async Task<GuardedSagaNode> StartAsync(string defaults, string? guesses = null, string? keySecret = null)
    {
        var node = new GuardedSagaNode();
        await node.InitializeAsync(actors => actors.AddSaga<DoubtNode.Bill>().AddSaga<SagaRepairTests.Deliver>(), silo =>
        {
            silo.Configuration["Actors:Defaults"] = defaults;
            if (guesses is not null) silo.Configuration[Setting] = guesses;
            if (keySecret is not null) silo.Configuration["Actors:Sagas:KeySecret"] = keySecret;
            silo.Services.AddSingleton<SagaRepairTests.Courier>();
            _log.AddTo(silo);
        });
        return node;
    }
}
