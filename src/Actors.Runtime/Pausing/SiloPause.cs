using Actors.Hosting;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Pausing;

internal sealed class SiloPause(IServiceProvider services) : IStorePause
{
    public bool IsPaused => Store.AwaitsResume;

    // Not in the constructor: the outbox is created early, and a user's store may need Orleans.
    private StoreRecords Store => field ??= services.GetRequiredService<StoreRecords>();
}
