using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Testing;

/// <summary>Shortens the time that a stopping silo gives its running work, because tests leave work running on purpose.</summary>
internal static class TestShutdown
{
    /// <summary>How long jobs, steps and subscribers may go on. The suites of Actors itself shorten it before their first test.</summary>
    internal static TimeSpan WorkTime { get; set; } = TimeSpan.FromSeconds(5);

    internal static void AddTo(IServiceCollection services) => services.Configure<ShutdownLimit>(limit => limit.WorkTime ??= WorkTime);

    /// <summary>Lets the next stop wait for nothing, because the store ends with it.</summary>
    internal static void Skip(IServiceProvider node) => node.GetRequiredService<IOptions<ShutdownLimit>>().Value.WorkTime = TimeSpan.Zero;
}
