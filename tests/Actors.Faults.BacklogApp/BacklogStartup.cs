using Actors.Faults.BacklogApp;
using Microsoft.AspNetCore.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

[assembly: HostingStartup(typeof(BacklogStartup))]

namespace Actors.Faults.BacklogApp;

/// <summary>Makes a silo an application with a database of its own, and a class of jobs behind each limit.</summary>
internal sealed class BacklogStartup : IHostingStartup
{
    /// <summary>So many slots that only the other limit of a class holds its jobs back.</summary>
    private const int AmpleSlots = 100;

    public void Configure(IWebHostBuilder builder)
        => builder.ConfigureServices((host, services) => AddTo(services, host.Configuration.GetSection("Backlog").Get<BacklogOptions>()!));

    private static void AddTo(IServiceCollection services, BacklogOptions options)
    {
        // With one attempt, a job fails if a wait has used it.
        new ActorsBuilder(services)
            .AddJob<BacklogJobs, Slots>(job => job.Retry(1).ConcurrencyMax(options.Slots))
            .AddJob<BacklogJobs, Rate>(job => job.Retry(1).ConcurrencyMax(AmpleSlots).RateLimit("backlog", options.Rate))
            .AddJob<BacklogJobs, Hold>(job => job.Retry(1).ConcurrencyMax(AmpleSlots).Hold(x => x.Context["tenant"], options.Hold))
            .AddJob<BacklogJobs, Probe>(job => job.Retry(1))
            .AddJob<BacklogJobs, Sync>(job => job.Retry(1))
            .AddJob<BacklogJobs, Phased>(job => job.Retry([TimeSpan.FromDays(1)]))
            .AddJob<BacklogJobs, Mail>(job => job.Retry(1));

        services.AddSingleton(options).AddSingleton<Journal>().AddHostedService<HeapWatch>().AddActorsFilter<EmptyFilter>();
        services.AddSingleton<IStartupFilter, BacklogEndpoints>();
        services.AddDbContext<Books>(books =>
        {
            if (options.Postgres is null) books.UseSqlite($"Data Source={Path.Combine(options.Folder, "books.db")}");
            else books.UseNpgsql(options.Postgres);
        });
    }

    /// <summary>The jobs read their tenant from their context.</summary>
    private sealed class EmptyFilter : IActorsFilter
    {
        public Task InvokeAsync(ActorsCall call, Func<Task> proceed) => proceed();
    }
}
