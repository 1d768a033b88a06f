using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Hosting;

/// <summary>What a host is for. Only production refuses to be open, temporary or unencrypted.</summary>
internal enum HostKind
{
    /// <summary>Not set.</summary>
    Unknown = 0,

    /// <summary>A test or a build, in any environment.</summary>
    Test = 1,

    /// <summary>The environment Development.</summary>
    Development = 2,

    /// <summary>Every other environment, such as Staging.</summary>
    Production = 3,
}

/// <summary>Is registered by the hosts of Actors.Testing, which replace the application's store and cluster.</summary>
internal sealed class TestHostMark;

/// <summary>Decides what a host is for.</summary>
internal static class HostKinds
{
    // The programs in tests/ set this. They build hundreds of plain hosts, and name an environment only to test it.
    private static readonly bool IsOwnSuite = AppContext.TryGetSwitch("Actors.Hosting.IsOwnSuite", out var isSet) && isSet;

    internal static HostKind Of(IServiceProvider services)
    {
        if (services.GetService<IHostEnvironment>() is not { } environment || IsTest(services)) return HostKind.Test;
        return environment.IsDevelopment() ? HostKind.Development : HostKind.Production;
    }

    private static bool IsTest(IServiceProvider services)
    {
        if (BuildTool.IsRunning || services.GetService<TestHostMark>() is not null) return true;
        if (IsOwnSuite && services.GetService<IConfiguration>()?[HostDefaults.EnvironmentKey] is null) return true;

        // UseTestServer registers this lifetime. The server itself cannot be asked, because creating Kestrel leads here.
        return services.GetService<IHostLifetime>()?.GetType().Namespace == "Microsoft.AspNetCore.TestHost";
    }
}
