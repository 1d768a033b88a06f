using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Jobs;

/// <summary>How long a stopping test silo lets its work run.</summary>
internal static class WorkTime
{
    internal static readonly TimeSpan Ample = TimeSpan.FromMinutes(1);
    internal static readonly TimeSpan Short = TimeSpan.FromMilliseconds(500);

    internal static void Set(IServiceCollection services, TimeSpan time)
        => services.Configure<ShutdownLimit>(limit => limit.WorkTime = time);
}
