using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Storage.Sqlite;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Hosting;

/// <summary>The store of a single node. It is chosen after the host is built, when a test has added its settings and its server.</summary>
internal static class LocalStore
{
    internal static IRecordDatabase Create(IServiceProvider services, IConfiguration configuration)
    {
        var time = services.GetRequiredService<TimeProvider>();
        var folder = configuration["Actors:Data"];
        var isChosen = folder is not null || configuration["Actors:Storage:Provider"] is not null;
        if (!isChosen && IsPrivateToTest(services)) return new MemoryDatabase(time);

        var path = Path.Combine(folder ?? new StorageOptions().Data, "actors.db");
        return new SqliteDatabase(new SqliteStorageOptions { Path = path }, time);
    }

    // A TestServer listens on no network, so its node is not in production.
    private static bool IsPrivateToTest(IServiceProvider services)
    {
        for (var type = services.GetService<IServer>()?.GetType(); type is not null; type = type.BaseType)
        {
            if (type.FullName == "Microsoft.AspNetCore.TestHost.TestServer") return true;
        }

        return false;
    }
}
