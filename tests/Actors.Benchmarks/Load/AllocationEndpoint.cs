[assembly: HostingStartup(typeof(Actors.Benchmarks.Load.AllocationEndpoint))]

namespace Actors.Benchmarks.Load;

/// <summary>Lets an application report the bytes that it has allocated. Each application compiles this folder.</summary>
internal sealed class AllocationEndpoint : IHostingStartup, IStartupFilter
{
    public void Configure(IWebHostBuilder builder) => builder.ConfigureServices(services => services.AddSingleton<IStartupFilter>(this));

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next)
        => app => next(app.Map("/allocated", branch => branch.Run(AnswerAsync)));

    private static Task AnswerAsync(HttpContext http) => http.Response.WriteAsJsonAsync(GC.GetTotalAllocatedBytes(precise: true));
}
