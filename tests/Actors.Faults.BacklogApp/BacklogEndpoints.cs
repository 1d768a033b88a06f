using Actors.Jobs;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Faults.BacklogApp;

/// <summary>Lets the test create the books, and enqueue a batch of one tenant's jobs.</summary>
internal sealed class BacklogEndpoints : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        app.Map("/backlog/books", branch => branch.Run(CreateBooksAsync));
        app.Map("/backlog/jobs", branch => branch.Run(EnqueueAsync));
        next(app);
    };

    private static Task CreateBooksAsync(HttpContext http)
        => http.RequestServices.GetRequiredService<Books>().Database.EnsureCreatedAsync(http.RequestAborted);

    private static async Task EnqueueAsync(HttpContext http)
    {
        var batch = (await http.Request.ReadFromJsonAsync<Batch>(http.RequestAborted))!;
        object input = batch.Name switch
        {
            "slots" => new Slots(),
            "rate" => new Rate(),
            "hold" => new Hold(),
            "mail" => new Mail(),
            "phased" => new Phased(),
            _ => throw new InvalidOperationException($"Unknown job '{batch.Name}'."),
        };
        var jobs = http.RequestServices.GetRequiredService<ActorsClient>().Jobs;
        using var context = ActorsContext.Set("tenant", batch.Tenant);
        try
        {
            var options = new JobOptions { Delay = batch.Delay };
            await Task.WhenAll(batch.Ids.Select(id => jobs.EnqueueAsync(input, options with { Id = id }, http.RequestAborted)));
        }
        catch (ActorsException exception) when (exception.IsTransient)
        {
            http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        }
    }

    private sealed record Batch(string Name, string Tenant, string[] Ids, TimeSpan? Delay);
}
