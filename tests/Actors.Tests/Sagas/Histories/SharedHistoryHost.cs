namespace Actors.Tests.Sagas.Histories;

public sealed class SharedHistoryHost : IAsyncLifetime
{
    internal HistoryHost Host { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Host = await HistoryHost.StartAsync();

    public ValueTask DisposeAsync() => Host.DisposeAsync();
}
