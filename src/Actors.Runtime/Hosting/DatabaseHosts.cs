using Actors.Clustering;
using Actors.Storage;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Actors.Hosting;

/// <summary>Gives a database that was added in code what one from the settings has.</summary>
internal static class DatabaseHosts
{
    internal static DatabaseHost Create(IServiceProvider services)
    {
        var clusterId = services.GetRequiredService<IOptions<ClusterOptions>>().Value.ClusterId;
        var configuration = services.GetRequiredService<IConfiguration>();
        return new DatabaseHost(
            clusterId,
            IsOn(configuration, "AllowOtherCluster"),
            connectionString => FollowPassword(connectionString, services))
        {
            AllowUnsafe = IsOn(configuration, "AllowUnsafe"),
            RenewsEmptiedStore = HostKinds.Of(services) != HostKind.Production,
        };
    }

    /// <summary>Reads a switch of the section <c>Actors:Storage</c>.</summary>
    internal static bool IsOn(IConfiguration configuration, string name)
        => bool.TryParse(configuration[$"Actors:Storage:{name}"], out var isOn) && isOn;

    private static Func<CancellationToken, ValueTask<string>>? FollowPassword(string connectionString, IServiceProvider services)
    {
        try
        {
            return PasswordFile.Follow(connectionString, services);
        }
        catch (FormatException)
        {
            // The database reads the same text next, and says what is wrong with it.
            return null;
        }
    }
}
