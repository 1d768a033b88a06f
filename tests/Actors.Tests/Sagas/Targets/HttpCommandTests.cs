using System.Diagnostics.Metrics;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Outbound;
using Actors.Tests.Support;
using static Actors.Tests.Sagas.ServiceSaga;

namespace Actors.Tests.Sagas;

/// <summary>The options of requests in a saga class.</summary>
public sealed class HttpCommandTests : IAsyncLifetime
{
    private Receiver _service = null!;
    private ActorsTestHost _host = null!;

    public async ValueTask InitializeAsync()
    {
        _service = await Receiver.StartAsync();
        _host = await ActorsTestHost.StartAsync(
            actors => actors.AddSaga<QueueJob>(), silo => silo.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1");
    }

    public async ValueTask DisposeAsync()
    {
        await _host.DisposeAsync();
        await _service.DisposeAsync();
    }

    [Fact]
    public async Task A_class_sends_forms_names_statuses_and_reads_secret_results()
    {
        _service.Answer = (request, http) => ReplyAsync(http, request.Path == "/" ? 202 : 200, "{'grant':{'token':'canary'}}");
        var saga = await RestAsync(await StartAsync(doneStatus: 202));
        Assert.Equal([("/", "note=a+b"), ("/canary", "")], _service.Requests.Select(request => (request.Path, request.Body)));
        Assert.DoesNotContain("canary", SecretJson.Hide(saga.Result!), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_step_that_is_in_progress_for_hours_is_counted_as_overdue()
    {
        long overdue = 0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "actors.saga.overdue") self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>(
            (_, value, tags, _) => Interlocked.Add(ref overdue, tags[0].Value is "queue-job" ? value : 0));
        listener.Start();
        _service.Answer = (_, http) => ReplyAsync(http, 202, header: "Retry-After: 3600");
        await UntilAsync(await StartAsync(doneStatus: 200), saga => saga.NextAttemptAt is not null);
        Assert.Equal(0, Interlocked.Read(ref overdue));
        await _host.AdvanceAsync(TimeSpan.FromHours(2));
        await Eventually.HoldsAsync(() => Interlocked.Read(ref overdue) > 0, "the step is overdue");
    }

    private async Task<SagaHandle> StartAsync(int doneStatus) => await _host.Client.Sagas.StartAsync<QueueJob>(
        "1", new Job($"{_service.Address}", doneStatus), cancellationToken: TestContext.Current.CancellationToken);

    internal sealed record Job(string Service, int DoneStatus);

    internal sealed record Ticket(Grant Grant);

    internal sealed record Grant(string Token);

    [Saga("queue-job")]
    internal sealed class QueueJob : SagaDefinition<Job>
    {
        protected override void Build(SagaBuilder<Job> saga) => saga
            .Pivot("queue", step => step.Do(x => HttpCommand.Post(x.Input.Service, new { Note = "a b" }) with
            {
                IsForm = true,
                DoneStatuses = [x.Input.DoneStatus],
                SecretResults = ["grant"],
            }))
            .Query("look", step => step.Do(x => HttpCommand.Get($"{x.Input.Service}{x.Result<Ticket>("queue").Grant.Token}")));
    }
}
