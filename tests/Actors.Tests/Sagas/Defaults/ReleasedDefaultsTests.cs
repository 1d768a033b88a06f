using Actors.Hosting;
using Actors.Sagas;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using static Actors.Tests.Sagas.ScriptedHost;
using static Actors.Tests.Sagas.Till;

namespace Actors.Tests.Sagas;

/// <summary>A program that selects no defaults keeps the released ones, and its log names the new ones.</summary>
[Collection(nameof(EarlierHost))]
public sealed class ReleasedDefaultsTests(EarlierHost host)
{
    [Fact]
    public async Task An_outage_makes_a_saga_compensate()
    {
        var saga = await host.StartAsync<Plain>("charge", (_, _) => throw new IOException("Down."));

        var found = await host.PassUntilAsync(saga, TimeSpan.FromMinutes(1), one => one.IsFinal);

        Assert.Equal(SagaStatus.Compensated, found.Status);
        Assert.Equal([.. Enumerable.Repeat("charge", 10), "refund"], host.Methods.CallsOf(saga.Id).Take(11));

        // A jump of the clock can make the undo time out, which is then repeated with its key.
        Assert.All(host.Methods.CallsOf(saga.Id).Skip(11), name => Assert.Equal("refund", name));
        Assert.Single(host.Methods.KeysOf(saga.Id, "refund").Distinct());
    }

    [Fact]
    public async Task A_bug_in_a_definition_makes_a_saga_compensate()
    {
        var saga = await host.StartAsync<Buggy>("charge", (_, _) => Task.CompletedTask);

        Assert.Equal(SagaStatus.Compensated, (await EndAsync(saga)).Status);
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData("", 1)]
    [InlineData("0.5", 0)]
    [InlineData("0.6", 0)]
    public async Task The_log_has_one_line_unless_defaults_are_selected(string? release, int lines)
    {
        using var log = new WarningLog();
        using var loggers = LoggerFactory.Create(logging => logging.AddProvider(log));
        var advice = new DefaultsAdvice(Options.Create(Read(release)), loggers.CreateLogger<DefaultsAdvice>());

        await advice.StartAsync(Cancel);

        Assert.Equal(lines, log.With("Actors:Defaults").Count);
    }

    [Theory]
    [InlineData("0.6")]
    [InlineData("0.6.0")]
    [InlineData(" v0.6 ")]
    [InlineData("0,6")]
    [InlineData("\"0.6\"")]
    public void A_release_has_several_spellings(string release) => Assert.True(Read(release).AreSafe);

    [Theory]
    [InlineData("0.7")]
    [InlineData("latest")]
    [InlineData("true")]
    public void An_unknown_release_is_refused(string release)
    {
        var refusal = Assert.Throws<OptionsValidationException>(() => Read(release));

        Assert.Contains($"Actors:Defaults is '{release}'. Use '0.6'", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_setting_and_the_code_must_select_the_same_release()
    {
        var refusal = Assert.Throws<OptionsValidationException>(() => Read("0.5", inCode: "0.6"));

        Assert.Contains("UseDefaults", refusal.Message, StringComparison.Ordinal);
        Assert.True(Read("0.6.0", inCode: "0.6").AreSafe);
    }

    private static ActorsDefaults Read(string? release, string? inCode = null)
    {
        var settings = new ConfigurationBuilder().AddInMemoryCollection([new("Actors:Defaults", release)]).Build();
        var services = new ServiceCollection().AddSingleton<IConfiguration>(settings);
        ActorsDefaults.AddTo(services);
        if (inCode is not null) new ActorsBuilder(services).UseDefaults(inCode);
        using var provider = services.BuildServiceProvider();
        return provider.GetRequiredService<IOptions<ActorsDefaults>>().Value;
    }
}
