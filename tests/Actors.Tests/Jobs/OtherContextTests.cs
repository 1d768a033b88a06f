using Actors.Jobs;
using Actors.Sagas;
using static Actors.Tests.Jobs.JobHost;

namespace Actors.Tests.Jobs;

/// <summary>A start that finds the saga of another context is never taken for a repeat in silence.</summary>
[Collection(nameof(JobHost))]
public sealed class OtherContextTests(JobHost host)
{
    private SagaClient Sagas => host.Host.Client.Sagas;

    [Theory]
    [InlineData("acme", "globex", true)]
    [InlineData("acme", null, true)]
    [InlineData(null, "acme", true)]
    [InlineData("acme", "acme", false)]
    [InlineData(null, null, false)]
    public async Task A_repeated_start_finds_the_saga_and_reports_another_context(string? first, string? second, bool isOther)
    {
        var saga = Sagas.Get<Provision>(NewId());

        var created = await StartAsync(saga, first);
        var repeated = await StartAsync(saga, second);

        Assert.Equal((true, false), (created.Created, created.HasOtherContext));
        Assert.Equal((false, isOther), (repeated.Created, repeated.HasOtherContext));
        Assert.Equal(isOther ? 1 : 0, WarningsOf(saga.Id).Count);
    }

    [Theory]
    [InlineData("")]
    [InlineData("other input")]
    public async Task A_signal_that_comes_with_a_start_reports_another_context(string text)
    {
        var saga = Sagas.Get<Onboard>(NewId());
        using (ActorsContext.Set("company", "acme")) await Sagas.StartAsync<Onboard>(saga.Id, new Letter(), null, Cancel);

        using (ActorsContext.Set("company", "globex"))
        {
            await saga.SignalOrStartAsync("confirm", new Letter(), new Letter(text), null, Cancel);
        }

        var warning = Assert.Single(WarningsOf(saga.Id));
        Assert.Contains("""{"company":"acme"}""", warning, StringComparison.Ordinal);
        Assert.Contains("""{"company":"globex"}""", warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_enqueue_in_another_context_is_refused()
    {
        var options = new JobOptions { Id = NewId(), Delay = TimeSpan.FromDays(300) };
        using (ActorsContext.Set("company", "acme")) await host.Jobs.EnqueueAsync(new Letter(), options, Cancel);

        using var company = ActorsContext.Set("company", "globex");
        var refused = await Assert.ThrowsAsync<ActorsException>(() => host.Jobs.EnqueueAsync(new Letter(), options, Cancel));

        Assert.Contains("another context", refused.Message, StringComparison.Ordinal);
        Assert.Single(WarningsOf(options.Id));
    }

    private static async Task<SagaReply.Done> StartAsync(SagaHandle saga, string? company)
    {
        using var context = ActorsContext.Set("company", company);
        var start = new StartSaga { Input = "{}" };
        return await saga.InvokeAsync((grain, attempt) => grain.StartAsync(start, attempt), Cancel);
    }

    private List<string> WarningsOf(string id)
    {
        var texts = host.Log.Entries.Select(entry => entry.Text);
        return [.. texts.Where(text => text.Contains($"{id}' belongs to the context", StringComparison.Ordinal))];
    }
}
