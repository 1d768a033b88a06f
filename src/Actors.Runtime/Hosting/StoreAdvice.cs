using Actors.Security;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Hosting;

/// <summary>Sentences that refusals of a store share. They name all settings of a choice, so that it needs no further try.</summary>
internal static class StoreAdvice
{
    internal const string Demo = "Only for a demo, set Actors:Storage:AllowTemporary (Actors__Storage__AllowTemporary) to true.";

    internal const string Cluster =
        "For several instances, set Actors:Clustering:Provider (Actors__Clustering__Provider) to Postgres, and "
        + "ConnectionStrings__actors_postgres to their database. On separate machines, each needs its IP address in "
        + "Actors__Silo__Address, and TLS or, in a private network, Actors__Silo__AllowPlain=true. On one machine, each needs its own "
        + "Actors__Silo__Port, Actors__Silo__GatewayPort and Actors__Http__Urls.";

    /// <summary>Whether the settings choose the silo's cluster, as with <c>AddActorsServer</c>.</summary>
    internal static bool IsServer(IServiceProvider services) => services.GetService<MemberNames>() is not null;
}
