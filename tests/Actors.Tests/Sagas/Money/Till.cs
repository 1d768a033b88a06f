using Actors.Sagas;
using Actors.Tests.Outbound;
using Actors.Tests.Support;

namespace Actors.Tests.Sagas;

/// <summary>A definition with a service of its own. Its JSON has ' for ", and SERVICE for the service's address.</summary>
internal sealed class Till(MoneyHost host, Receiver service) : IAsyncDisposable
{
    internal const string Quick = "'timeoutSeconds':60,'retry':{'attempts':2,'delaySeconds':0.01},'undoRetry':{'attempts':1}";
    internal const string Once = "'timeoutSeconds':60,'retry':{'attempts':1},'undoRetry':{'attempts':1}";
    internal const string Daily =
        "'timeoutSeconds':60,'retry':{'attempts':3,'delaySeconds':86400,'delayMaxSeconds':86400,'retriedCodes':['declined']}";

    internal const string Declined = "{'code':'declined'}";
    internal const string Approval = "{'name':'approval','signal':{},'timeoutSeconds':8640000}";
    internal const string Ship = "{'name':'ship','class':'pivot','do':{'url':'SERVICE/ship'}}";

    private readonly string _name = $"s{Guid.NewGuid():N}";
    private readonly List<SagaHandle> _sagas = [];

    internal Receiver Service => service;

    internal string[] Paths => [.. service.Requests.Select(request => request.Path)];

    private string Address => $"http://{service.Address.Authority}";

    /// <summary>Later tests move the clock, and would wake these sagas.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var saga in _sagas)
        {
            var refusal = await Record.ExceptionAsync(() => saga.TerminateAsync(cancellationToken: Cancel));
            Assert.True(refusal is null or ActorsException { Code: ActorsErrorCode.SagaActionConflict }, $"{refusal}");
        }

        await service.DisposeAsync();
    }

    internal static async Task<Till> OpenAsync(MoneyHost host, string? steps = null, string more = "")
    {
        var till = new Till(host, await Receiver.StartAsync());
        if (steps is null) return till;

        var document = $"{{'input':{{'list':'array?','note':'string?'}},'steps':[{steps}]{more}}}";
        await host.Node.Client.Sagas.DefineAsync(till._name, 1, document.Replace('\'', '"').Replace("SERVICE", till.Address), Cancel);
        return till;
    }

    internal static Task<SagaDescription> ActAsync(SagaHandle saga, SagaVerb verb, string? notExecuted = null)
        => saga.ActAsync(new ActOnSaga { Verb = verb, RequestId = $"{Guid.NewGuid()}", NotExecuted = notExecuted }, Cancel);

    internal static async Task<(SagaStatus Status, string? Code)> EndAsync(SagaHandle saga)
    {
        var found = await ServiceSaga.RestAsync(saga);
        return (found.Status, found.Error?.Code);
    }

    internal static Task<SagaDescription> AsleepAsync(SagaHandle saga)
        => ServiceSaga.UntilAsync(saga, found => found.NextAttemptAt is not null);

    /// <summary>Answers the requests in turn, and all further ones with 200.</summary>
    internal void Answer(params (int Status, string Body)[] answers) => service.Answer = (_, http) =>
    {
        var (status, body) = answers.ElementAtOrDefault(service.Requests.Count - 1);
        return status == 0 ? ServiceSaga.ReplyAsync(http, 200, "{'id':'c1'}") : ServiceSaga.ReplyAsync(http, status, body);
    };

    /// <summary>Answers no request until the returned source is completed.</summary>
    internal TaskCompletionSource Hold(string header = "")
    {
        var gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        service.Answer = async (_, http) =>
        {
            await gate.Task.WaitAsync(Eventually.DefaultTimeout);
            await ServiceSaga.ReplyAsync(http, 200, "{'id':'c1'}", header);
        };
        return gate;
    }

    internal async Task<SagaHandle> StartAsync(string id = "1", string input = "{}")
        => Keep((await host.Node.Client.Sagas.StartAsync(_name, id, input.Replace('\'', '"'), null, Cancel)).Handle);

    internal async Task<SagaHandle> StartAsync<TSaga>(params string[] payees)
        where TSaga : SagaDefinition<MoneyHost.Sale>
    {
        var input = new MoneyHost.Sale(Address, payees);
        return Keep(await host.Node.Client.Sagas.StartAsync<TSaga>($"{Guid.NewGuid():N}", input, cancellationToken: Cancel));
    }

    private SagaHandle Keep(SagaHandle saga)
    {
        _sagas.Add(saga);
        return saga;
    }
}
