using Actors.Sagas;

namespace Actors.Tests.Doors.Sagas;

/// <summary>Sagas by the .NET client.</summary>
internal sealed class SagaThroughClient(IClientCaller caller) : ISagaDoor
{
    public Task<Answer<SagaSeen>> StartAsync(string definition, string id, string input) => Answer.CatchAsync(async () =>
    {
        var start = await caller.CallAsync(async actors =>
        {
            // A handle belongs to its process, so a grain returns the rest.
            var started = await actors.Sagas.StartAsync(definition, id, input, cancellationToken: Cancel);
            return (started.Saga, started.Created);
        });
        return SagaInSilo.Of(start.Saga, start.Created);
    });

    public Task<Answer<SagaSeen>> DescribeAsync(string definition, string id) => Answer.CatchAsync(async ()
        => SagaInSilo.Of(await caller.CallAsync(actors => actors.Sagas.Get(definition, id).DescribeAsync(Cancel))));

    public async Task<SagaSeen> ResultAsync(string definition, string id)
    {
        try
        {
            return SagaInSilo.Of(await caller.CallAsync(actors => actors.Sagas.Get(definition, id).ResultAsync(Cancel)));
        }
        catch (SagaFailedException failed)
        {
            return SagaInSilo.Of(failed.Saga);
        }
    }

    public Task<Answer<SagaSeen>> CancelAsync(string definition, string id, string reason) => Answer.CatchAsync(async ()
        => SagaInSilo.Of(await caller.CallAsync(actors => actors.Sagas.Get(definition, id).CancelAsync(reason, Cancel))));

    public async Task<IReadOnlyList<SagaEntry>> HistoryAsync(string definition, string id)
        => [.. (await caller.CallAsync(actors => actors.Sagas.Get(definition, id).HistoryAsync(Cancel))).Select(SagaInSilo.Of)];
}
