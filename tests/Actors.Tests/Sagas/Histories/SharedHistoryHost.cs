namespace Actors.Tests.Sagas.Histories;

public abstract class SharedHistoryHost(string defaults) : IAsyncLifetime
{
    internal HistoryHost Host { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Host = await HistoryHost.StartAsync(defaults);

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        GC.SuppressFinalize(this);
    }
}

public sealed class CurrentHistoryHost() : SharedHistoryHost("0.6");

public sealed class EarlierHistoryHost() : SharedHistoryHost("0.5");
