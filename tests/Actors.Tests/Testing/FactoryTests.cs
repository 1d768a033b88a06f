using Actors.Sagas;
using Actors.Tests.Observing;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.Testing;

[SecondTier]
public sealed class FactoryTests
{
    /// <summary>The example of docs/testing.md.</summary>
    [Fact]
    public async Task A_test_has_the_endpoints_of_the_application_and_the_clock()
    {
#pragma warning disable xUnit1051 // Examples leave out the test's cancellation token.
        await using var factory = new Application(kind: "default");
        await using var app = factory.WithActorsTestHost();
        using var http = app.CreateClient();
        var meal = app.GetActorsClient().Sagas.Get<Meal>("7");

        await http.PostAsync("/meals/7", content: null);
        await app.SettleAsync();
        Assert.Equal("cook", (await meal.DescribeAsync()).Step);

        await app.AdvanceAsync(TimeSpan.FromDays(31));
        await app.SettleAsync();
        Assert.Equal(SagaStatus.Compensated, (await meal.DescribeAsync()).Status);
#pragma warning restore xUnit1051
    }

    /// <summary>Has examples of docs/testing.md.</summary>
    [Fact]
    public async Task An_application_restarts_with_its_state_and_its_clock()
    {
#pragma warning disable xUnit1051 // Examples leave out the test's cancellation token.
        await using var app = new IsolatedApplication("default");
        Assert.Empty(app.GetSagaWarnings());
        await app.CreateClient().PostAsync("/meals/7", content: null);
        await app.SettleAsync();
        var held = await app.GetActorsClient().Locks.AcquireAsync("report");

        var restarted = await app.RestartAsync(crash: true);
        var meal = restarted.GetActorsClient().Sagas.Get<Meal>("7");
        Assert.Equal("cook", (await meal.DescribeAsync()).Step);

        // A handle that is collected releases its lock.
        GC.KeepAlive(held);
        Assert.Null(await restarted.GetActorsClient().Locks.TryAcquireAsync("report"));
        Assert.Contains("was restarted", Assert.Throws<InvalidOperationException>(app.GetActorsClient).Message);
        await restarted.AdvanceAsync(TimeSpan.FromDays(20));
        await restarted.GetActorsClient().Locks.AcquireAsync("report");

        var again = await restarted.RestartAsync();
        Assert.NotNull(await again.GetActorsClient().Locks.TryAcquireAsync("report"));
        Assert.True((await again.CreateClient().PostAsync("/meals/8", content: null)).IsSuccessStatusCode);
        await again.AdvanceAsync(TimeSpan.FromDays(11));
        await again.SettleAsync();
        Assert.Equal(SagaStatus.Compensated, (await again.GetActorsClient().Sagas.Get<Meal>("7").DescribeAsync()).Status);
#pragma warning restore xUnit1051
    }

    [Fact]
    public async Task Applications_that_choose_a_store_and_a_cluster_in_code_run_in_memory_beside_each_other()
    {
        await using var server = new IsolatedApplication("in-code");
        await using var ownSilo = new IsolatedApplication("own-silo");

        await Task.WhenAll(Task.Run(() => CheckAsync(server), Cancel), Task.Run(() => CheckAsync(ownSilo), Cancel));

        static async Task CheckAsync(WebApplicationFactory<FactoryTests> app)
        {
            using var http = app.CreateClient();
            foreach (var id in (string[])["1", "2", "later"]) await http.PostAsync($"/meals/{id}", content: null, Cancel);
            await app.SettleAsync(cancellationToken: Cancel);
            Assert.Equal(2, await app.GetActorsClient().Sagas.CountAsync(new ListSagas(), Cancel));

            await app.AdvanceAsync(TimeSpan.FromHours(1));
            Assert.Equal(3, await app.GetActorsClient().Sagas.CountAsync(new ListSagas(), Cancel));
        }
    }

    [Fact]
    public async Task Settings_of_the_real_store_do_not_matter_and_observers_end_when_the_application_stops()
    {
        await using var app = new IsolatedApplication("late-settings");
        await using var observer = app.GetActorsClient().Entities.Get<Basket>("open").ObserveAsync(Cancel).Follow();
        await observer.NextAsync();
        var waiting = observer.MoveAsync();

        app.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
    }

    [Fact]
    public async Task An_application_without_a_silo_is_refused()
    {
        await using var app = new IsolatedApplication("no-silo");

        Assert.Contains("has no silo with Actors", Assert.Throws<InvalidOperationException>(() => app.Services).Message);
    }

    private class Application(string kind) : WebApplicationFactory<FactoryTests>
    {
        // Unlike an application, this suite is not in a folder beside the solution.
        protected override void ConfigureWebHost(IWebHostBuilder builder)
            => builder.UseContentRoot(AppContext.BaseDirectory).UseSetting(TestApplication.Kind, kind);
    }

    private sealed class IsolatedApplication(string kind) : Application(kind)
    {
        protected override void ConfigureWebHost(IWebHostBuilder builder)
        {
            base.ConfigureWebHost(builder);
            builder.UseActorsTestHost();
        }
    }
}
