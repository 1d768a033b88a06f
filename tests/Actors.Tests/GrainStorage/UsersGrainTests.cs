using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Storage;

namespace Actors.Tests.GrainStorage;

/// <summary>A user's own grains in a server of Actors, without any configuration for them.</summary>
public sealed class UsersGrainTests
{
    [Fact]
    [SecondTier]
    public async Task Their_states_and_reminders_are_there_after_a_restart()
    {
        using var data = new TempFolder();
        await RunAsync(data.Path, async alarm =>
        {
            await alarm.SetAsync(20);
            await Eventually.ReadAsync(alarm.CountAsync, count => count.Rung >= 1);
            await alarm.SetAsync(2);
        });
        await RunAsync(data.Path, async alarm =>
        {
            await Eventually.ReadAsync(alarm.CountAsync, count => count.Left == 0 && count.Rung >= 3);

            // The grain has removed its reminder.
            await Task.Delay(TimeSpan.FromSeconds(2.5), TimeProvider.System, Cancel);
            Assert.Equal(0, (await alarm.CountAsync()).Left);
        });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_users_own_default_storage_and_reminder_table_are_used_in_any_order(bool first)
    {
        var builder = WebApplication.CreateBuilder();
        builder.UseOrleans(silo =>
        {
            silo.UseLocalhostClustering(LoopbackPorts.Next(), LoopbackPorts.Next());
            if (!first) silo.AddActors(actors => actors.UseMemory());
            silo.AddMemoryGrainStorageAsDefault().UseInMemoryReminderService();
            if (first) silo.AddActors(actors => actors.UseMemory());
        });
        using var app = (IDisposable)builder.Build();
        var services = ((WebApplication)app).Services;
        Assert.IsType<MemoryGrainStorage>(services.GetRequiredService<IGrainStorage>());
        Assert.IsNotType<MemoryGrainStorage>(services.GetRequiredKeyedService<IGrainStorage>("actors"));
        Assert.Equal("InMemoryReminderTable", services.GetRequiredService<IReminderTable>().GetType().Name);
    }

    private static async Task RunAsync(string data, Func<IAlarmGrain, Task> use)
    {
        var builder = WebApplication.CreateBuilder(["--Actors:Http:Urls=http://127.0.0.1:0", $"--Actors:Data={data}"]);
        builder.Logging.ClearProviders();
        builder.AddActorsServer();
        builder.Services.Configure<ReminderOptions>(options => options.MinimumReminderPeriod = TimeSpan.FromSeconds(1));
        await using var app = builder.Build();
        await app.StartAsync(Cancel);
        await use(app.Services.GetRequiredService<IGrainFactory>().GetGrain<IAlarmGrain>("ann"));
        await app.StopAsync(Cancel);
    }
}
