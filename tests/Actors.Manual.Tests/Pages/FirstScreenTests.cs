using System.Collections.Concurrent;
using Actors.Jobs;
using Actors.Manual.Tests.Sagas;
using Actors.Sagas;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Pages;

/// <summary>The first example of the README.</summary>
[SecondTier]
public sealed class FirstScreenTests
{
    [Fact]
    public async Task The_three_calls_run_a_job_hold_a_lock_and_complete_a_saga()
    {
        var services = new Services();
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.UseDefaults("0.6").AddJob<SendMail>().AddSaga<Holiday>(),
            silo => silo.Services.AddSingleton(services).AddSingleton<IHotel>(services).AddSingleton<IAirline>(services));
        var actors = host.Client;

        // A job runs in the background, and is retried until it succeeds.
        await actors.Jobs.EnqueueAsync(new Letter("ada@example.com", "Welcome!"));

        // A lock has one holder, across all your processes.
        await using var report = await actors.Locks.AcquireAsync("report", wait: TimeSpan.FromSeconds(20));

        // A saga completes its steps or undoes them, also after a crash.
        await actors.Sagas.StartAsync("h-1", new HolidayInput("Ada"));
        await host.SettleAsync();

        Assert.Equal(["Welcome!"], services.Mails);
        Assert.Null(await actors.Locks.TryAcquireAsync("report"));
        Assert.Equal(SagaStatus.Completed, (await actors.Sagas.Get<Holiday>("h-1").DescribeAsync()).Status);
    }

    [Job("first-letter")]
    public sealed record Letter(string To, string Text);

    public sealed class SendMail(Services services) : IJob<Letter>
    {
        public Task RunAsync(Letter input, JobContext job, CancellationToken cancellationToken)
        {
            services.Mails.Enqueue(input.Text);
            return Task.CompletedTask;
        }
    }

    public sealed class Services : IHotel, IAirline
    {
        internal ConcurrentQueue<string> Mails { get; } = new();

        public Task BookAsync(string bookingId, string guest, CancellationToken cancellationToken) => Task.CompletedTask;

        public Task CancelAsync(string bookingId, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
